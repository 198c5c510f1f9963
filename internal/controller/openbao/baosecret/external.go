package baosecret

import (
	"context"
	"errors"
	"fmt"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"

	"github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/openbao"
	"github.com/ryuvia/provider-terdut/internal/clients/postgresql"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

// external is the external client for one reconcile.
type external struct {
	*connector

	cfg    *connect.OpenBaoConfig
	client *openbao.Client
	mount  string
	path   string
	// name is the external name, <mount>/<path>.
	name string
}

var upToDate = managed.ExternalObservation{ResourceExists: true, ResourceUpToDate: true}

func (e *external) Observe(ctx context.Context, mg *v1alpha1.BaoSecret) (managed.ExternalObservation, error) {
	if meta.WasDeleted(mg) {
		mustDelete, err := e.observeDeleted(ctx, mg)
		if err != nil {
			return managed.ExternalObservation{}, e.fail(mg, err)
		}
		return managed.ExternalObservation{ResourceExists: mustDelete, ResourceUpToDate: mustDelete}, nil
	}
	f, err := e.gather(ctx, mg)
	if err != nil {
		return managed.ExternalObservation{}, e.fail(mg, err)
	}
	e.reportStatus(mg, f.kvSecret)
	if setup.OnlyObserves(mg) {
		if f.kvSecret.data == nil {
			return managed.ExternalObservation{}, nil
		}
		reportStored(mg)
		return upToDate, nil
	}
	p, blocker := decide(mg, f, e.cfg, e.name)
	if blocker != nil {
		return e.reportBlocked(mg, blocker), nil
	}
	if !p.creates() && p.empty() {
		reportStored(mg)
		return upToDate, nil
	}
	switch err := e.checkRestoredCopy(ctx, mg, p); {
	case ReasonOf(err) == v1alpha1.ReasonRestoredCopy:
		return e.reportBlocked(mg, err), nil
	case err != nil:
		return managed.ExternalObservation{}, e.fail(mg, err)
	case p.creates():
		reportCreating(mg)
		return managed.ExternalObservation{ResourceUpToDate: true}, nil
	}
	return managed.ExternalObservation{ResourceExists: true}, nil // Update sets the conditions.
}

// checkRestoredCopy keeps a Kubernetes cluster that was restored from a backup from changing the
// passwords of the original cluster. It asks the PostgreSQL server of each PGDatabase and PGLogin that
// uses the KV secret, and fails with ReasonRestoredCopy if another copy of this cluster uses that server.
// While a server does not answer, a plan can create data but not replace it.
func (e *external) checkRestoredCopy(ctx context.Context, mg *v1alpha1.BaoSecret, p *plan) error {
	users, err := e.users(ctx, mg)
	if err != nil {
		return err
	}
	replacesData := !p.creates() && p.data != nil
	for _, u := range users {
		switch err := e.checkCopy(ctx, u.ModernManaged); {
		case errors.Is(err, postgresql.ErrRestoredCopy):
			return connect.WithReason(err, v1alpha1.ReasonRestoredCopy)
		case err != nil && replacesData:
			return connect.WithReason(fmt.Errorf("the KV secret is not changed until the server of %s %q answers: %w", u.kind, u.GetName(), err),
				v1alpha1.ReasonDatabaseUnreachable)
		}
	}
	return nil
}

func (e *external) Create(ctx context.Context, mg *v1alpha1.BaoSecret) (managed.ExternalCreation, error) {
	return managed.ExternalCreation{}, e.apply(ctx, mg)
}

func (e *external) Update(ctx context.Context, mg *v1alpha1.BaoSecret) (managed.ExternalUpdate, error) {
	err := e.apply(ctx, mg)
	if err == nil {
		reportStored(mg)
	}
	return managed.ExternalUpdate{}, err
}

// Disconnect does nothing, because the client is shared.
func (e *external) Disconnect(context.Context) error { return nil }

// apply gathers and decides again, because the KV secret may have changed since Observe, and then
// acts. It starts again if another client changes the KV secret in the meantime.
func (e *external) apply(ctx context.Context, mg *v1alpha1.BaoSecret) error {
	defer e.lock()()
	const maxAttempts = 3
	for attempt := 1; ; attempt++ {
		f, err := e.gather(ctx, mg)
		if err != nil {
			return e.fail(mg, err)
		}
		p, blocker := decide(mg, f, e.cfg, e.name)
		if blocker != nil {
			return blocker
		}
		secret, err := e.act(ctx, f.owner, p)
		if err == nil {
			e.reportStatus(mg, secret)
			return nil
		}
		err = e.fail(mg, err)
		if ReasonOf(err) != v1alpha1.ReasonCASMismatch || attempt == maxAttempts {
			return err
		}
	}
}

// lock keeps other reconciles from writing the KV secret, because OpenBao before 2.4 has no
// check-and-set for metadata. The key includes the address, so that an unresponsive server does not
// block the same path on other servers.
func (e *external) lock() (unlock func()) {
	key, unlocked := e.cfg.Server.Address+"/"+e.name, make(chan struct{})
	for {
		otherUnlocked, heldByOther := e.locks.LoadOrStore(key, unlocked)
		if !heldByOther {
			break
		}
		<-otherUnlocked.(chan struct{})
	}
	return func() {
		e.locks.Delete(key)
		close(unlocked)
	}
}
