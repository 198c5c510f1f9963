package tenant

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/structpb"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/utils/ptr"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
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

// maxConnectionLimit is the limit of PostgreSQL (MAX_BACKENDS).
const maxConnectionLimit = 262143

// specOf returns the spec of a Tenant with defaults.
func specOf(xr *structpb.Struct, subject composite.Subject) (v1alpha1.TenantSpec, error) {
	own := composite.OwnSpec(xr)
	if own == nil {
		return v1alpha1.TenantSpec{}, errors.New("spec: required, and must be an object")
	}
	var spec v1alpha1.TenantSpec
	if err := composite.DecodeStrict(own, &spec); err != nil {
		return spec, fmt.Errorf("spec.%w", err)
	}
	if spec.Owner == nil && spec.Database != nil && reservedRole(*spec.Database) {
		return spec, errors.New("spec.owner: required, because the database name is a role name that PostgreSQL reserves")
	}
	setDefaults(&spec, subject)
	return spec, validate(spec)
}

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

// validate rejects values for which the API server would reject a composed resource.
func validate(spec v1alpha1.TenantSpec) error {
	v := &validator{}
	v.identifier("database", *spec.Database)
	v.identifier("owner", *spec.Owner)
	v.name("secretName", validation.IsDNS1123Subdomain(*spec.SecretName))
	v.connectionLimit("connectionLimit", *spec.ConnectionLimit)
	policy, kind := spec.DeletionPolicy, spec.SecretStoreRef.Kind
	v.require("deletionPolicy", policy == commonv1alpha1.DeletionRetain || policy == commonv1alpha1.DeletionDelete, "must be Retain or Delete")
	v.require("secretStoreRef.kind", kind == delivery.ClusterStoreKind || kind == delivery.StoreKind, "must be ClusterSecretStore or SecretStore")
	if a := spec.Access; a != nil {
		both, neither := a.Kubernetes != nil && a.Shared != nil, a.Kubernetes == nil && a.Shared == nil
		v.require("access", !both && !neither, "set exactly one of kubernetes and shared")
		if k := a.Kubernetes; k != nil && k.ServiceAccountName != nil {
			v.name("access.kubernetes.serviceAccountName", validation.IsDNS1123Subdomain(*k.ServiceAccountName))
		}
	}
	if spec.SecretTemplate != nil {
		v.secretTemplate(spec.SecretTemplate)
	}
	v.window("", spec.Rotation)
	seen := map[string]bool{}
	for i, e := range spec.Extensions {
		path := fmt.Sprintf("extensions[%d].name", i)
		v.require(path, e.Name != "", "required")
		v.require(path, !seen[e.Name], "must not repeat")
		seen[e.Name] = true
	}
	for i, name := range spec.Schemas {
		path := fmt.Sprintf("schemas[%d]", i)
		v.identifier(path, name)
		v.require(path, slices.Index(spec.Schemas, name) == i, "must not repeat")
	}
	v.logins(spec.Logins)
	return v.err
}

// A validator keeps the error of the first invalid field. Paths are relative to the spec.
type validator struct{ err error }

func (v *validator) require(path string, valid bool, rule string) {
	if !valid && v.err == nil {
		v.err = fmt.Errorf("spec.%s: %s", path, rule)
	}
}

func (v *validator) name(path string, violations []string) {
	v.require(path, len(violations) == 0, strings.Join(violations, "; "))
}

func (v *validator) identifier(path, name string) {
	v.require(path, name != "" && len(name) <= dbname.MaxLength, fmt.Sprintf("must be from 1 to %d bytes", dbname.MaxLength))
	v.require(path, !strings.ContainsRune(name, 0), "must not contain NUL")
}

func (v *validator) connectionLimit(path string, n int32) {
	v.require(path, n >= -1 && n <= maxConnectionLimit, fmt.Sprintf("must be from -1 to %d", maxConnectionLimit))
}

func (v *validator) logins(logins []v1alpha1.TenantLogin) {
	levels := []postgresqlv1alpha1.LoginAccess{postgresqlv1alpha1.AccessReadOnly, postgresqlv1alpha1.AccessReadWrite, postgresqlv1alpha1.AccessOwner}
	seen := map[string]bool{}
	for i, l := range logins {
		path := fmt.Sprintf("logins[%d].", i)
		v.name(path+"name", validation.IsDNS1123Label(l.Name))
		v.require(path+"name", !seen[l.Name], "must not repeat")
		seen[l.Name] = true
		v.require(path+"access", slices.Contains(levels, l.Access), "must be ReadOnly, ReadWrite or Owner")
		v.window(path, l.Rotation)
		v.connectionLimit(path+"connectionLimit", *l.ConnectionLimit)
		v.name(path+"secretName", validation.IsDNS1123Subdomain(*l.SecretName))
	}
}

func (v *validator) window(path string, r *v1alpha1.TenantRotation) {
	if r == nil || r.Window == nil {
		return
	}
	w := r.Window
	_, err := time.Parse("15:04", w.Start)
	v.require(path+"rotation.window.start", err == nil, "must be a time like 02:30")
	d := w.Duration
	v.require(path+"rotation.window.duration", d == nil || d.Duration >= time.Hour && d.Duration <= 24*time.Hour, "must be from 1h to 24h")
	for i, day := range w.Days {
		v.require(fmt.Sprintf("%srotation.window.days[%d]", path, i), slices.Contains(weekdays, day), "must be a day of the week like Monday")
	}
}

// reservedRole reports whether PostgreSQL reserves a role name, see CREATE ROLE in its
// documentation.
func reservedRole(name string) bool {
	return strings.HasPrefix(name, "pg_") || name == "public" || name == "none"
}
