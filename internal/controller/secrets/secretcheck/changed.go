package secretcheck

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
)

// A changeTracker finds out when the data of Secrets last changed. A new resource version is not
// enough: External Secrets also copies annotations of the ExternalSecret to the Secret, for example
// the one that requests a refresh.
//
// It compares the data with that of the previous evaluation. Only a keyed hash of the data is kept
// for this, only in memory. The key is random and never leaves the process.
type changeTracker struct {
	key []byte
	// seen has a dataVersion for the UID of each SecretCheck.
	seen sync.Map
}

type dataVersion struct {
	digest    string
	changedAt metav1.Time
}

func newChangeTracker() *changeTracker {
	return &changeTracker{key: []byte(rand.Text())}
}

// track remembers the current data of the Secret of a SecretCheck, and returns when it last changed.
func (t *changeTracker) track(mg *v1alpha1.SecretCheck, s *corev1.Secret, now time.Time) metav1.Time {
	digest, lastWrite := t.digest(s), writtenAt(s)
	stored, seenBefore := t.seen.Load(mg.UID)
	previous, _ := stored.(dataVersion)
	inStatus := mg.Status.AtProvider.ObservedSecret
	statusIsCurrent := inStatus != nil && inStatus.UID == string(s.UID) && inStatus.ResourceVersion == s.ResourceVersion

	var changedAt metav1.Time
	switch {
	case !seenBefore && statusIsCurrent && inStatus.DataChangedTime != nil:
		changedAt = *inStatus.DataChangedTime // The provider has restarted, and lost its memory.
	case !seenBefore:
		changedAt = lastWrite
	case digest == previous.digest:
		changedAt = previous.changedAt
	case lastWrite.After(previous.changedAt.Time):
		changedAt = lastWrite
	default:
		// The data differs, but the managed fields have no newer time, as when a key was removed.
		changedAt = metav1.NewTime(now.Truncate(time.Second))
	}
	t.seen.Store(mg.UID, dataVersion{digest: digest, changedAt: changedAt})
	return changedAt
}

func (t *changeTracker) forget(check types.UID) { t.seen.Delete(check) }

func (t *changeTracker) digest(s *corev1.Secret) string {
	h := hmac.New(sha256.New, t.key)
	for _, k := range slices.Sorted(maps.Keys(s.Data)) {
		_, _ = fmt.Fprintf(h, "%s %d ", k, len(s.Data[k]))
		_, _ = h.Write(s.Data[k])
	}
	return string(h.Sum(nil))
}

// writtenAt returns when a client last wrote data to a Secret, perhaps the same data.
func writtenAt(s *corev1.Secret) metav1.Time {
	at := s.CreationTimestamp
	for _, f := range s.ManagedFields {
		ownsData := f.FieldsV1 != nil && strings.Contains(f.FieldsV1.GetRawString(), `"f:data"`)
		if ownsData && f.Time != nil && at.Before(f.Time) {
			at = *f.Time
		}
	}
	return at
}
