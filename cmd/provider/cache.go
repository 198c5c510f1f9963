package main

import (
	"maps"
	"slices"
	"strings"

	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/customresourcesgate"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	secretsv1alpha1 "github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/connect/credential"
)

// cacheOptions returns the options of the cache. If it watches only some namespaces, it also
// watches the provider's own, which has the credentials of cluster provider configs.
func cacheOptions(own string, watched ...string) cache.Options {
	o := cache.Options{
		DefaultTransform: strip,
		ByObject:         map[client.Object]cache.ByObject{&apiextensionsv1.CustomResourceDefinition{}: {Transform: customresourcesgate.TransformStripCRDSchema}},
	}
	if len(watched) > 0 {
		o.DefaultNamespaces = map[string]cache.Config{own: {}}
	}
	for _, n := range watched {
		o.DefaultNamespaces[n] = cache.Config{}
	}
	return o
}

// workloadAnnotations are those with which a workload approves a SecretContract and controls restarts.
var workloadAnnotations = []string{
	secretsv1alpha1.AnnotationApprovedContract, secretsv1alpha1.AnnotationApprovedContractName, secretsv1alpha1.AnnotationApprovedVariables,
	secretsv1alpha1.AnnotationAllowRecreate,
}

// strip removes the parts of an object that the provider does not read. Of Secrets and workloads, the
// cache has only the metadata. strip removes their annotations, because kubectl apply copies the data
// of a Secret into one. It keeps only workloadAnnotations and those that name a credential's owner.
func strip(in any) (any, error) {
	if m, ok := in.(*metav1.PartialObjectMetadata); ok {
		maps.DeleteFunc(m.Annotations, func(name, _ string) bool {
			return !strings.HasPrefix(name, credential.OwnerAnnotations) && !slices.Contains(workloadAnnotations, name)
		})
	}
	return cache.TransformStripManagedFields()(in)
}
