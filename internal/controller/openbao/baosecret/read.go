package baosecret

import (
	"context"
	"errors"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/util/retry"

	"github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/openbao"
	"github.com/ryuvia/provider-terdut/internal/connect"
)

// A standby node of OpenBao can answer with the state before the last write. This file recognises
// such answers, which would look like lost data or a return to the previous password.

// maxStandbyLag is how long an answer without the last version counts as stale. After that, the KV
// secret was deleted or restored from a snapshot.
const maxStandbyLag = 30 * time.Second

var errStale = connect.WithReason(errors.New("OpenBao does not show the last write yet: waiting for its standby nodes"), v1alpha1.ReasonUnreachable)

// retryStale repeats a stale read for about a second.
func retryStale(read func() error) error {
	backoff := wait.Backoff{Duration: 20 * time.Millisecond, Factor: 2, Steps: 7}
	return retry.OnError(backoff, func(err error) bool { return errors.Is(err, errStale) }, read)
}

// recentVersion returns the version that was written within maxStandbyLag, or 0 if there is none.
// Right after Create, the status has no version yet, but version 1 exists.
func recentVersion(mg *v1alpha1.BaoSecret) int {
	written := meta.GetExternalCreateSucceeded(mg)
	if t := mg.Status.AtProvider.CreatedTime; t != nil {
		written = t.Time
	}
	if time.Since(written).Abs() > maxStandbyLag {
		return 0
	}
	return max(int(mg.Status.AtProvider.Version), 1)
}

// read returns the KV secret, which is known to have at least the given version.
func (e *external) read(ctx context.Context, minVersion int) (secret kvSecret, err error) {
	err = retryStale(func() (err error) {
		if secret, err = e.readOnce(ctx); err == nil && secret.version() < minVersion {
			return errStale
		}
		return err
	})
	return secret, err
}

func (e *external) readOnce(ctx context.Context) (kvSecret, error) {
	m, err := e.client.ReadMetadata(ctx, e.mount, e.path)
	if openbao.IsNotFound(err) {
		return kvSecret{}, nil
	}
	if err != nil {
		return kvSecret{}, err
	}
	if _, ok := m.Current(); !ok {
		return kvSecret{metadata: m}, nil
	}
	switch d, err := e.client.ReadData(ctx, e.mount, e.path, m.CurrentVersion); {
	case openbao.IsDeleted(err):
		return kvSecret{metadata: m}, nil
	case openbao.IsNotFound(err): // The metadata lists this version, so a standby node has answered.
		return kvSecret{}, errStale
	case err != nil:
		return kvSecret{}, err
	default:
		return kvSecret{metadata: m, data: d.Values}, nil
	}
}
