package setup

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/conditions"
	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/providerconfig"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	"k8s.io/apimachinery/pkg/api/equality"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/controller/owner"
)

const (
	// configFinalizer blocks the deletion of a provider config while managed resources refer to it.
	configFinalizer = "in-use.terdut.ryuvia.com"

	probeInterval      = 5 * time.Minute
	probeRetryInterval = 30 * time.Second
	probeTimeout       = 20 * time.Second
)

// A ConfigGroup describes the ProviderConfig and the ClusterProviderConfig of an API group.
type ConfigGroup struct {
	GroupVersion schema.GroupVersion
	// Users are the kinds of managed resources that can refer to a config.
	Users []schema.GroupVersionKind
	// Secrets returns the Secrets that the config refers to.
	Secrets func(resource.ProviderConfig) []types.NamespacedName
	// Version, when set, returns a value that changes when the server has to be probed again.
	Version func(context.Context, resource.ProviderConfig) (string, error)
	// Watch, when set, enqueues ProviderConfigs for such changes.
	Watch func(*builder.Builder)
	// Probe checks the server, sets the status of the config, and reports whether it is healthy.
	Probe func(context.Context, resource.ProviderConfig) bool
	// Interval between the probes of a healthy server, five minutes by default.
	Interval time.Duration
	// Forget closes the clients of a deleted config.
	Forget func(types.UID)
}

// ProviderConfigs starts a controller for each kind of provider config of a group. The controller
// counts the managed resources that refer to a config, and blocks its deletion while there are any.
// It probes the server at regular intervals and when the config or its Secrets change.
//
// It counts managed resources instead of ProviderConfigUsages, which cannot be created in a
// namespace that is being deleted.
func ProviderConfigs(mgr ctrl.Manager, o Options, g ConfigGroup) error {
	for _, kind := range []string{connect.KindProviderConfig, connect.KindClusterProviderConfig} {
		gvk := g.GroupVersion.WithKind(kind)
		r := &configReconciler{kube: mgr.GetClient(), live: mgr.GetAPIReader(), gvk: gvk, group: g, secrets: o.Secrets}
		b := ctrl.NewControllerManagedBy(mgr).
			Named(providerconfig.ControllerName(gvk.GroupKind().String())).
			WithOptions(o.ForControllerRuntime()).
			// The API server also increments the generation when it sets the deletion timestamp.
			For(r.newObject(gvk), builder.WithPredicates(predicate.GenerationChangedPredicate{}))
		for _, user := range g.Users {
			b.Watches(r.newObject(user), batched(r.configOfUser), builder.WithPredicates(usersChanged()))
		}
		WatchSecrets(r.configsOfSecret)(b)
		if g.Watch != nil && kind == connect.KindProviderConfig {
			g.Watch(b)
		}
		if err := b.Complete(r); err != nil {
			return fmt.Errorf("cannot set up controller of %s: %w", gvk.GroupKind(), err)
		}
	}
	return nil
}

// A nextProbe says when a server is probed again: at a time, or as soon as its config no longer has
// this version.
type nextProbe struct {
	version string
	at      time.Time
}

type configReconciler struct {
	kube    client.Client
	live    client.Reader
	gvk     schema.GroupVersionKind
	group   ConfigGroup
	secrets *connect.Secrets

	// nextProbes has a nextProbe for the UID of each config.
	nextProbes sync.Map
}

func (r *configReconciler) newObject(gvk schema.GroupVersionKind) client.Object {
	return resource.MustCreateObject(gvk, r.kube.Scheme()).(client.Object)
}

func (r *configReconciler) newList(item schema.GroupVersionKind) client.ObjectList {
	return resource.MustCreateObject(item.GroupVersion().WithKind(item.Kind+"List"), r.kube.Scheme()).(client.ObjectList)
}

func (r *configReconciler) Reconcile(ctx context.Context, req reconcile.Request) (res reconcile.Result, err error) {
	defer func() { res, err = errors.SilentlyRequeueOnConflict(res, err) }()

	pc := r.newObject(r.gvk).(resource.ProviderConfig)
	if err := r.kube.Get(ctx, req.NamespacedName, pc); err != nil {
		return reconcile.Result{}, errors.Wrap(client.IgnoreNotFound(err), "cannot get provider config")
	}
	users, err := r.users(ctx, pc)
	if err != nil {
		return reconcile.Result{}, err
	}
	if !meta.WasDeleted(pc) {
		if err := PatchConfigFinalizer(ctx, r.kube, pc, controllerutil.AddFinalizer); err != nil {
			return reconcile.Result{}, errors.Wrap(err, "cannot add finalizer")
		}
	}
	original := pc.DeepCopyObject().(client.Object)
	pc.SetUsers(int64(len(users)))

	if meta.WasDeleted(pc) {
		inUse, err := r.inUse(ctx, pc, users)
		if err != nil {
			return reconcile.Result{}, err
		}
		if !inUse {
			return reconcile.Result{}, r.finalize(ctx, pc)
		}
		c := providerconfig.Terminating().WithMessage(r.inUseMessage(users))
		conditions.ObservedGenerationPropagationManager{}.For(pc).MarkConditions(c)
		// Poll, because no watch reports that the namespace is deleted too.
		return reconcile.Result{RequeueAfter: probeRetryInterval}, r.updateStatus(ctx, original, pc)
	}

	untilNextProbe, err := r.probe(ctx, pc)
	if err != nil {
		return reconcile.Result{}, err
	}
	if err := r.updateStatus(ctx, original, pc); err != nil {
		// Probe again, because the result is lost.
		r.nextProbes.Delete(pc.GetUID())
		return reconcile.Result{}, err
	}
	return reconcile.Result{RequeueAfter: untilNextProbe}, nil
}

// updateStatus writes the status if it has changed. Between probes the status comes from the
// cache. So it is written with optimistic locking: otherwise a stale cache would revert the result
// of the last probe.
func (r *configReconciler) updateStatus(ctx context.Context, original client.Object, pc resource.ProviderConfig) error {
	if equality.Semantic.DeepEqual(original, pc) {
		return nil
	}
	patch := client.MergeFromWithOptions(original, client.MergeFromWithOptimisticLock{})
	return errors.Wrap(r.kube.Status().Patch(ctx, pc, patch), "cannot update status")
}

// probe probes the server if that is due, and returns the time until the next probe.
func (r *configReconciler) probe(ctx context.Context, pc resource.ProviderConfig) (time.Duration, error) {
	v, err := r.version(ctx, pc)
	if err != nil {
		return 0, err
	}
	stored, _ := r.nextProbes.Load(pc.GetUID())
	if next, ok := stored.(nextProbe); ok && next.version == v {
		if left := time.Until(next.at); left > 0 {
			return left, nil
		}
	}
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	interval := probeRetryInterval
	if healthy := r.group.Probe(ctx, pc); healthy {
		interval = cmp.Or(r.group.Interval, probeInterval)
	}
	r.nextProbes.Store(pc.GetUID(), nextProbe{version: v, at: time.Now().Add(interval)})
	return interval, nil
}

// version returns a string that changes when the server has to be probed again.
func (r *configReconciler) version(ctx context.Context, pc resource.ProviderConfig) (string, error) {
	v, err := r.secrets.ConfigVersion(ctx, pc, r.group.Secrets(pc)...)
	if err != nil || r.group.Version == nil {
		return v, err
	}
	more, err := r.group.Version(ctx, pc)
	return v + " " + more, err
}

func (r *configReconciler) finalize(ctx context.Context, pc resource.ProviderConfig) error {
	r.group.Forget(pc.GetUID())
	r.nextProbes.Delete(pc.GetUID())
	return errors.Wrap(client.IgnoreNotFound(PatchConfigFinalizer(ctx, r.kube, pc, controllerutil.RemoveFinalizer)), "cannot remove finalizer")
}

// PatchConfigFinalizer adds or removes the finalizer of a provider config. An update would rewrite
// the spec, for example 1h as 1h0m0s, which the admission policy provider-terdut-writes refuses.
func PatchConfigFinalizer(ctx context.Context, kube client.Writer, pc client.Object, change func(client.Object, string) bool) error {
	patch := client.MergeFromWithOptions(pc.DeepCopyObject().(client.Object), client.MergeFromWithOptimisticLock{})
	if !change(pc, configFinalizer) {
		return nil
	}
	return errors.Wrap(kube.Patch(ctx, pc, patch), "cannot patch provider config")
}

func (r *configReconciler) configsOfSecret(ctx context.Context, secret client.Object) []reconcile.Request {
	l := r.newList(r.gvk)
	if err := r.kube.List(ctx, l); err != nil {
		return nil
	}
	var rs []reconcile.Request
	_ = apimeta.EachListItem(l, func(o runtime.Object) error {
		pc, ok := o.(resource.ProviderConfig)
		if ok && slices.Contains(r.group.Secrets(pc), client.ObjectKeyFromObject(secret)) {
			rs = append(rs, Keys[client.Object](pc)...)
		}
		return nil
	})
	return rs
}

// users returns the managed resources that refer to the config.
func (r *configReconciler) users(ctx context.Context, pc resource.ProviderConfig) ([]resource.Managed, error) {
	key := connect.ConfigKey(r.gvk.Kind, pc.GetNamespace(), pc.GetName())
	var users []resource.Managed
	for _, u := range r.group.Users {
		l := r.newList(u).(resource.ManagedList)
		if err := r.kube.List(ctx, l, client.MatchingFields{connect.IndexConfig: key}, client.UnsafeDisableDeepCopy); err != nil {
			return nil, errors.Wrap(err, "cannot list users of provider config")
		}
		users = append(users, l.GetItems()...)
	}
	return users, nil
}

const maxNamedUsers = 3

// inUseMessage returns a message with the number of users and the names of the first ones.
func (r *configReconciler) inUseMessage(users []resource.Managed) string {
	names := make([]string, len(users))
	for i, u := range users {
		// Items of a list have no kind.
		gvk, _ := r.kube.GroupVersionKindFor(u)
		names[i] = fmt.Sprintf("%s %s/%s", gvk.Kind, u.GetNamespace(), u.GetName())
	}
	slices.Sort(names)
	more := ""
	if n := len(names) - maxNamedUsers; n > 0 {
		names, more = names[:maxNamedUsers], fmt.Sprintf(" and %d more", n)
	}
	return fmt.Sprintf("%d managed resources refer to this config: delete them first: %s%s", len(users), strings.Join(names, ", "), more)
}

// inUse reports whether managed resources need the config. If the config's namespace is being
// deleted, users in other namespaces count only while they are being deleted themselves. Otherwise
// they would block the deletion of the namespace for ever.
func (r *configReconciler) inUse(ctx context.Context, pc resource.ProviderConfig, users []resource.Managed) (bool, error) {
	alwaysBlocks := func(u resource.Managed) bool { return u.GetNamespace() == pc.GetNamespace() || meta.WasDeleted(u) }
	switch {
	case len(users) == 0:
		return false, nil
	case pc.GetNamespace() == "" || slices.ContainsFunc(users, alwaysBlocks):
		return true, nil
	}
	terminating, err := owner.NamespaceTerminating(ctx, r.live, pc.GetNamespace())
	return !terminating, err
}

// configOfUser returns the config of this kind that a managed resource refers to.
func (r *configReconciler) configOfUser(_ context.Context, o client.Object) []reconcile.Request {
	kind, n, ok := connect.ConfigRef(o)
	if !ok || kind != r.gvk.Kind {
		return nil
	}
	return []reconcile.Request{{NamespacedName: n}}
}

// usersChanged accepts the events of managed resources that change the users of a config.
func usersChanged() predicate.Funcs {
	return predicate.Funcs{
		UpdateFunc: func(e event.UpdateEvent) bool {
			return !slices.Equal(connect.ConfigKeyOf(e.ObjectOld), connect.ConfigKeyOf(e.ObjectNew)) ||
				meta.WasDeleted(e.ObjectOld) != meta.WasDeleted(e.ObjectNew)
		},
	}
}
