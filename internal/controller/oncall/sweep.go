package oncall

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/connect/credential"
)

const sweepInterval = time.Hour

// A Sweeper deletes the Secrets with the API keys (credentials) of Teams and Bootstraps that no
// longer exist. Such a Secret remains if the management policies of its object do not include
// Delete. The key of a Bootstrap may be the only one for its server, so the Sweeper retains it for
// the next Bootstrap with the same name.
type Sweeper struct {
	Live  client.Reader
	Store *credential.Store
	Log   logging.Logger
}

// Start implements manager.Runnable. It runs on the leader only.
func (s *Sweeper) Start(ctx context.Context) error {
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		if err := s.Sweep(ctx); err != nil {
			s.Log.Info("cannot sweep credentials", "error", err.Error())
		}
	}, sweepInterval)
	return nil
}

// Sweep deletes or retains the credentials once.
func (s *Sweeper) Sweep(ctx context.Context) error {
	all, err := s.Store.All(ctx)
	if err != nil {
		return err
	}
	var errs []error
	for _, c := range all {
		if c.Owner.UID == "" {
			continue // It is retained already.
		}
		gone, err := s.ownerGone(ctx, c.Owner)
		switch {
		case err != nil:
			errs = append(errs, err)
		case gone && c.Owner.Kind == v1alpha1.BootstrapKind && c.AnyToken() != "":
			errs = append(errs, s.Store.Retain(ctx, c))
		case gone:
			errs = append(errs, s.Store.Delete(ctx, c))
		}
	}
	return errors.Join(errs...)
}

func (s *Sweeper) ownerGone(ctx context.Context, o credential.Owner) (bool, error) {
	m := &metav1.PartialObjectMetadata{}
	m.SetGroupVersionKind(v1alpha1.SchemeGroupVersion.WithKind(o.Kind))
	n := types.NamespacedName{Namespace: o.Namespace, Name: o.Name}
	if err := s.Live.Get(ctx, n, m); client.IgnoreNotFound(err) != nil {
		return false, fmt.Errorf("cannot get %s %q: %w", o.Kind, n, err)
	}
	return m.GetUID() != o.UID, nil // The UID is empty if the object was not found.
}
