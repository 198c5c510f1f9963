package tenant

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/utils/ptr"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/functions/internal/composite"
	"github.com/ryuvia/provider-terdut/functions/internal/delivery"
	"github.com/ryuvia/provider-terdut/functions/internal/names"
	"github.com/ryuvia/provider-terdut/internal/dbname"
)

// Defaults of a Tenant's spec. The API server also sets them, but not for crossplane render.
const (
	defaultConfig          = "default"
	defaultSchema          = "public"
	defaultConnectionLimit = 50
	defaultWindow          = 4 * time.Hour
)

var weekdays = []string{"Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday", "Sunday"}

func setDefaults(spec *v1alpha1.TenantSpec, subject composite.Subject) {
	spec.Database = cmp.Or(spec.Database, ptr.To(dbname.Default(subject.Namespace, subject.Name)))
	spec.Owner = cmp.Or(spec.Owner, spec.Database)
	spec.SecretName = cmp.Or(spec.SecretName, ptr.To(names.Secret(subject.Name)))
	spec.ConnectionLimit = cmp.Or(spec.ConnectionLimit, ptr.To[int32](defaultConnectionLimit))
	spec.DeletionPolicy = cmp.Or(spec.DeletionPolicy, commonv1alpha1.DeletionRetain)
	spec.InstanceRef.Name = cmp.Or(spec.InstanceRef.Name, defaultConfig)
	spec.BaoRef.Name = cmp.Or(spec.BaoRef.Name, defaultConfig)
	spec.SecretStoreRef.Kind = cmp.Or(spec.SecretStoreRef.Kind, delivery.SharedStore.Kind)
	spec.SecretStoreRef.Name = cmp.Or(spec.SecretStoreRef.Name, delivery.SharedStore.Name)
	for i, e := range spec.Extensions {
		spec.Extensions[i].Schema = cmp.Or(e.Schema, defaultSchema)
	}
	for i, l := range spec.Logins {
		spec.Logins[i].ConnectionLimit = cmp.Or(l.ConnectionLimit, ptr.To[int32](defaultConnectionLimit))
		spec.Logins[i].SecretName = cmp.Or(l.SecretName, ptr.To(names.LoginSecret(subject.Name, l.Name)))
	}
}

// validate repeats the rules of the schema that the function itself depends on: those that protect
// secrets, and those of the rotation window. The API server checks all others.
func validate(spec v1alpha1.TenantSpec) error {
	errs := []error{validateSecretTemplate(spec.SecretTemplate), validateWindow("spec", spec.Rotation)}
	if a := spec.Access; a != nil && a.Kubernetes != nil && a.Kubernetes.ServiceAccountName != nil {
		if len(validation.IsDNS1123Subdomain(*a.Kubernetes.ServiceAccountName)) > 0 { // In OpenBao, * means all ServiceAccounts.
			return errors.New("spec.access.kubernetes.serviceAccountName: must be a DNS subdomain")
		}
	}
	for i, l := range spec.Logins {
		path := fmt.Sprintf("spec.logins[%d]", i)
		if len(validation.IsDNS1123Label(l.Name)) > 0 { // The name is part of a path in OpenBao.
			return fmt.Errorf("%s.name: must be a DNS label", path)
		}
		errs = append(errs, validateWindow(path, l.Rotation))
	}
	return errors.Join(errs...)
}

func validateWindow(path string, r *v1alpha1.TenantRotation) error {
	if r == nil || r.Window == nil {
		return nil
	}
	w := r.Window
	if _, err := time.Parse("15:04", w.Start); err != nil {
		return fmt.Errorf("%s.rotation.window.start: must be a time like 02:30", path)
	}
	if d := w.Duration; d != nil && (d.Duration < time.Hour || d.Duration > 24*time.Hour) {
		return fmt.Errorf("%s.rotation.window.duration: must be from 1h to 24h", path)
	}
	if slices.ContainsFunc(w.Days, func(day string) bool { return !slices.Contains(weekdays, day) }) {
		return fmt.Errorf("%s.rotation.window.days: must be days of the week like Monday", path)
	}
	return nil
}
