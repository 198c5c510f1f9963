//go:build generate

package apis

// Delete generated files first, so that files of removed kinds do not remain.

//go:generate sh -c "rm -rf ../package/crds ../package/configuration/definitions ../docs/reference ../_output/composites"
//go:generate sh -c "rm -rf ../package/configuration-claims/definitions ../package/configuration-claims/compositions"
//go:generate sh -c "find . -name 'zz_*' -delete"

// Constants, documentation and GitOps health checks for condition reasons.
//go:generate go run ../internal/reasons/generate ..

// Go types for the Terraform provider. upjet runs goimports from the PATH.
//go:generate sh -c "PATH=\"$(dirname \"$(go tool -modfile=../cluster/tools/generate/go.mod -n goimports)\"):$PATH\" go run ./internal/upjetgen --output=openbao/access --hack=../hack"

// List types and the registration of kinds. upjet has generated those of openbao/access.
//go:generate go run ./internal/kindgen register v1alpha1 oncall/v1alpha1 openbao/v1alpha1 postgresql/v1alpha1 secrets/v1alpha1

// Accessors of managed resources and provider configs.
//go:generate go run ./internal/kindgen accessors oncall/v1alpha1 openbao/v1alpha1 openbao/access/v1alpha1 postgresql/v1alpha1 secrets/v1alpha1

// Deep copies of all kinds.
//go:generate go tool -modfile=../cluster/tools/generate/go.mod controller-gen object:headerFile=../hack/boilerplate.go.txt paths=./...

// CustomResourceDefinitions of managed resources and provider configs.
//go:generate go tool -modfile=../cluster/tools/generate/go.mod controller-gen crd paths=./oncall/...;./openbao/...;./postgresql/...;./secrets/... output:crd:dir=../package/crds

// CompositeResourceDefinitions. The CustomResourceDefinitions in _output are only an intermediate
// step.
//go:generate go tool -modfile=../cluster/tools/generate/go.mod controller-gen crd paths=./v1alpha1 output:crd:dir=../_output/composites
//go:generate go run ./internal/xrdgen --crds=../_output/composites --output=../package/configuration

// The package for claims, with cluster-scoped composite resources.
//go:generate go run ./internal/xrdgen --crds=../_output/composites --output=../package/configuration-claims --claims --compositions=../package/configuration/compositions
//go:generate cp ../package/configuration/activation-policy.yaml ../package/configuration/activation-policy-oncall.yaml ../package/configuration-claims/

// The API reference.
//go:generate go run ./internal/refgen --output=../docs/reference ../package/crds ../package/configuration/definitions
