package pglogin

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
)

// TestDroppedWith verifies that a login waits for its database if their composite is deleted, and not if
// only the login is.
func TestDroppedWith(t *testing.T) {
	of := func(uid types.UID) []metav1.OwnerReference {
		return []metav1.OwnerReference{{UID: uid, Controller: ptr.To(true)}}
	}
	removed := map[string]string{commonv1alpha1.AnnotationRemoved: "true"}
	now := metav1.Now()
	for name, tc := range map[string]struct {
		login, database metav1.ObjectMeta
		retain          bool
		want            bool
	}{
		"no composite":         {},
		"deleted PGDatabase":   {database: metav1.ObjectMeta{DeletionTimestamp: &now}, want: true},
		"deleted, with Retain": {database: metav1.ObjectMeta{DeletionTimestamp: &now}, retain: true},
		"same composite":       {login: metav1.ObjectMeta{OwnerReferences: of("a")}, database: metav1.ObjectMeta{OwnerReferences: of("a")}, want: true},
		"other composite":      {login: metav1.ObjectMeta{OwnerReferences: of("a")}, database: metav1.ObjectMeta{OwnerReferences: of("b")}},
		"removed from the composite": {
			login: metav1.ObjectMeta{OwnerReferences: of("a"), Annotations: removed}, database: metav1.ObjectMeta{OwnerReferences: of("a")},
		},
	} {
		t.Run(name, func(t *testing.T) {
			db := &v1alpha1.PGDatabase{ObjectMeta: tc.database}
			db.Spec.ForProvider.DeletionPolicy = commonv1alpha1.DeletionDelete
			if tc.retain {
				db.Spec.ForProvider.DeletionPolicy = commonv1alpha1.DeletionRetain
			}
			if got := droppedWith(&v1alpha1.PGLogin{ObjectMeta: tc.login}, db); got != tc.want {
				t.Errorf("droppedWith(...): want %t, got %t", tc.want, got)
			}
		})
	}
}
