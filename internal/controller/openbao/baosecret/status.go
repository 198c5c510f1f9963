package baosecret

import (
	"net/url"
	"slices"
	"strings"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/openbao"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

// reportStatus sets the status. If the KV secret does not exist, it keeps the version, which shows
// that the KV secret existed. It reports the content of the KV secret only if the custom metadata
// names this BaoSecret, or if the BaoSecret only observes.
func (e *external) reportStatus(mg *v1alpha1.BaoSecret, secret kvSecret) {
	o := v1alpha1.BaoSecretObservation{
		KVVersion:      commonv1alpha1.KVVersion{Version: mg.Status.AtProvider.Version},
		Mount:          e.mount,
		Path:           e.path,
		URL:            dataURL(e.cfg.ExternalAddress(), e.mount, e.path),
		DeletionPolicy: mg.Spec.ForProvider.DeletionPolicy,
		Access: &v1alpha1.AccessObservation{
			Access: e.cfg.Server.Access, Server: e.cfg.ExternalAddress(), Namespace: ptr.Deref(e.cfg.Server.Namespace, ""), CABundle: e.client.CABundle(),
		},
	}
	recorded := recordedMark(secret.metadata)
	if recorded != nil {
		o.RecordedOwner = commonv1alpha1.RecordedOwner{
			Namespace: recorded.Namespace, Name: recorded.Name, UID: recorded.UID, OtherCluster: recorded.ControlPlane != e.controlPlane,
		}
	}
	isHolder := recorded != nil && recorded.Holder == string(mg.GetUID())
	if secret.metadata != nil && (isHolder || setup.OnlyObserves(mg)) {
		reportContent(&o, mg.Status.AtProvider, mg.Spec.ForProvider.Data, secret)
	}
	mg.Status.AtProvider = o
}

func reportContent(o *v1alpha1.BaoSecretObservation, previous v1alpha1.BaoSecretObservation, items []v1alpha1.DataItem, secret kvSecret) {
	if secret.data != nil {
		o.Version = int64(secret.version())
		for _, i := range items {
			if _, ok := secret.data[i.Key]; ok {
				o.Keys = append(o.Keys, i.Key)
			}
		}
		slices.Sort(o.Keys)
	}
	if v, ok := secret.metadata.Current(); ok {
		o.CreatedTime = ptr.To(metav1.Unix(v.Created.Unix(), 0))
	}
	last, ok := rotationOf(secret.metadata, tagRotated)
	if !ok || secret.version() < last.Version { // A new KV secret gets the tag before its first version.
		return
	}
	o.RotationTrigger, o.RotationScheduledTime, o.RotationLeakedAt = last.Trigger, last.ScheduledTime, last.LeakedAt
	rotatedVersion, exists := secret.metadata.Versions[last.Version]
	alreadyReported := previous.RotationTrigger == last.Trigger && previous.RotationScheduledTime.Equal(last.ScheduledTime)
	if exists && last.Version > 1 { // Version 1 has the initial values, so it is not a rotation.
		o.RotatedTime = ptr.To(metav1.Unix(rotatedVersion.Created.Unix(), 0))
	} else if alreadyReported { // The server prunes old versions, so keep the time in the status.
		o.RotatedTime = previous.RotatedTime
	}
}

func dataURL(address, mount, path string) string {
	segments := strings.Split(mount+"/data/"+path, "/")
	for i := range segments {
		segments[i] = url.PathEscape(segments[i])
	}
	return strings.TrimSuffix(address, "/") + "/v1/" + strings.Join(segments, "/")
}

// reportBlocked sets the conditions for an error that blocks all writes. It returns an observation
// that keeps the runtime from calling Create or Update.
func (e *external) reportBlocked(mg *v1alpha1.BaoSecret, blocker error) managed.ExternalObservation {
	reason := ReasonOf(blocker)
	setup.Report(mg, e.recorder, setup.Condition(v1alpha1.TypeKVSecretReady, corev1.ConditionFalse, reason, blocker.Error()))
	setup.Mark(mg, setup.NotReady(reason, blocker.Error()))
	return upToDate
}

func reportCreating(mg *v1alpha1.BaoSecret) {
	// After a failed create, fail has set Unknown with a reason. That stays until a create succeeds.
	c := mg.GetCondition(v1alpha1.TypeKVSecretReady)
	createFailed := c.Status == corev1.ConditionUnknown && c.Reason != ""
	if !createFailed {
		setup.Mark(mg, setup.Condition(v1alpha1.TypeKVSecretReady, corev1.ConditionFalse, xpv2.ReasonCreating, ""))
	}
	setup.Mark(mg, xpv2.Creating())
}

func reportStored(mg *v1alpha1.BaoSecret) {
	setup.Mark(mg, setup.Condition(v1alpha1.TypeKVSecretReady, corev1.ConditionTrue, v1alpha1.ReasonStored, ""), xpv2.Available())
}

// fail reports an error, and returns it with a reason.
func (e *external) fail(mg *v1alpha1.BaoSecret, err error) error {
	r := ReasonOf(err)
	if meta.WasDeleted(mg) && (r == v1alpha1.ReasonUnreachable || r == v1alpha1.ReasonSealed) {
		r = v1alpha1.ReasonDegraded
	}
	setup.Mark(mg, setup.Condition(v1alpha1.TypeKVSecretReady, corev1.ConditionUnknown, r, err.Error()))
	return connect.WithReason(err, r)
}

// ReasonOf returns the condition reason for an error of the OpenBao client.
func ReasonOf(err error) xpv2.ConditionReason {
	switch openbao.ReasonOf(err) {
	case openbao.ReasonMountNotFound:
		return v1alpha1.ReasonMountNotFound
	case openbao.ReasonPermissionDenied:
		return v1alpha1.ReasonPermissionDenied
	case openbao.ReasonSealed:
		return v1alpha1.ReasonSealed
	case openbao.ReasonUnreachable:
		return v1alpha1.ReasonUnreachable
	case openbao.ReasonCASMismatch:
		return v1alpha1.ReasonCASMismatch
	}
	return connect.ReasonOf(err, v1alpha1.ReasonFailed)
}
