package delivery

import (
	"fmt"
	"maps"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/functions/internal/composite"
)

// APIVersion is the API version of ExternalSecrets and SecretStores.
const APIVersion = "external-secrets.io/v1"

// annotationCreated is the annotation of an ExternalSecret with the time when the version of the
// KV secret was written.
const annotationCreated = "terdut.ryuvia.com/kv-version-created"

// refreshInterval is in canonical form, because External Secrets would rewrite "1h".
const refreshInterval = "1h0m0s"

// Messages of External Secrets 0.16 to 1.3. All failures have the same reason, so only the message
// distinguishes them. A failure with another message is reported as SyncFailed with that message.
const (
	// messageReadFailed has many causes: the store is not ready, the server is sealed or
	// unreachable, the role cannot read the KV secret, or the KV secret does not exist. Only events
	// have the cause.
	messageReadFailed = "could not get secret data from provider"
	messageNotOwner   = "failed to take ownership of target secret"
	messageOwned      = "target is owned by another ExternalSecret"
	messageImmutable  = "could not update secret, target is immutable"
	// messageRetained has the status True and means that the KV secret is empty. External Secrets
	// then keeps an existing Secret.
	messageRetained = "secret retained due to DeletionPolicy=Retain"
)

// A Spec has the fields of an ExternalSecret's spec that the functions own. It includes the
// defaults of External Secrets, so that applying it again changes nothing.
type Spec struct {
	SecretStoreRef  v1alpha1.SecretStoreReference `json:"secretStoreRef"`
	RefreshInterval string                        `json:"refreshInterval"`
	Target          struct {
		Name           string    `json:"name"`
		CreationPolicy string    `json:"creationPolicy"`
		DeletionPolicy string    `json:"deletionPolicy"`
		Template       *Template `json:"template,omitempty"`
	} `json:"target"`
	DataFrom [1]struct {
		Extract struct {
			Key                string `json:"key"`
			Version            string `json:"version,omitempty"`
			ConversionStrategy string `json:"conversionStrategy"`
			DecodingStrategy   string `json:"decodingStrategy"`
			MetadataPolicy     string `json:"metadataPolicy"`
		} `json:"extract"`
	} `json:"dataFrom"`
}

// A Template adds labels, annotations and keys to the Secret. With the merge policy Merge, the Secret
// keeps the keys of the KV secret.
type Template struct {
	EngineVersion string            `json:"engineVersion"`
	MergePolicy   string            `json:"mergePolicy"`
	Metadata      TemplateMetadata  `json:"metadata"`
	Data          map[string]string `json:"data,omitempty"`
}

// TemplateMetadata has the labels and annotations of the Secret.
type TemplateMetadata struct {
	Labels      map[string]string `json:"labels,omitempty"`
	Annotations map[string]string `json:"annotations,omitempty"`
}

// withoutAdditions removes what users have added to the template, so that it does not count as drift.
func withoutAdditions(observed, desired Spec) Spec {
	have, want := observed.Target.Template, desired.Target.Template
	observed.Target.Template = nil
	if have == nil || want == nil {
		return observed
	}
	onlyWanted := func(entries, wanted map[string]string) map[string]string {
		kept := maps.Clone(entries)
		maps.DeleteFunc(kept, func(k, _ string) bool { _, ok := wanted[k]; return !ok })
		return kept
	}
	t := *have
	t.Data = onlyWanted(t.Data, want.Data)
	t.Metadata.Labels = onlyWanted(t.Metadata.Labels, want.Metadata.Labels)
	t.Metadata.Annotations = onlyWanted(t.Metadata.Annotations, want.Metadata.Annotations)
	observed.Target.Template = &t
	return observed
}

// A Status has the fields of an ExternalSecret's status that the functions read.
type Status struct {
	// RefreshTime is the time of the last successful synchronisation. It is also set if the KV secret
	// was empty and no Secret was written.
	RefreshTime string `json:"refreshTime"`
	// SyncedResourceVersion starts with the generation that was last synchronised, followed by a
	// dash.
	SyncedResourceVersion string `json:"syncedResourceVersion"`
	// Binding names the Secret after External Secrets has created it or tried to update it.
	Binding corev1.LocalObjectReference `json:"binding"`
}

// ComposeExternalSecret composes the ExternalSecret for a version of the KV secret. With the zero
// version, it keeps its current one. The template can be nil.
//
// The number of the version is in the spec and its time in an annotation. External Secrets reads
// the KV secret at once when either changes.
func (d *Delivery) ComposeExternalSecret(store v1alpha1.SecretStoreReference, version commonv1alpha1.KVVersion, template *Template) {
	es, spec := d.ExternalSecret, Spec{SecretStoreRef: store, RefreshInterval: refreshInterval}
	spec.Target.Name, spec.Target.Template = d.Secret, template
	spec.Target.CreationPolicy, spec.Target.DeletionPolicy = "Owner", "Retain"
	extract := &spec.DataFrom[0].Extract
	extract.ConversionStrategy, extract.DecodingStrategy, extract.MetadataPolicy = "Default", "None", "None"
	extract.Key = d.Path
	if version.Version > 0 {
		extract.Version = strconv.FormatInt(version.Version, 10)
	} else {
		extract.Version = d.PinnedVersion()
	}
	if !version.CreatedTime.IsZero() {
		es.DesiredAnnotations[annotationCreated] = version.CreatedTime.UTC().Format(time.RFC3339)
	} else if observed := es.Metadata.Annotations[annotationCreated]; observed != "" {
		es.DesiredAnnotations[annotationCreated] = observed
	}
	d.store = store // For the messages of DeliveredCondition.
	es.Normalize = withoutAdditions
	es.Compose(spec)
	es.SetReady(d.Synced())
}

// PinnedVersion returns the version that the observed ExternalSecret reads, or an empty string.
func (d *Delivery) PinnedVersion() string { return d.ExternalSecret.Spec.DataFrom[0].Extract.Version }

// Written reports whether External Secrets has written the Secret at least once.
func (d *Delivery) Written() bool {
	es := d.ExternalSecret
	return es.Status.RefreshTime != "" && es.Status.Binding.Name == es.Spec.Target.Name
}

// Synced reports whether External Secrets has written the Secret for the observed spec. Its condition
// Ready has no generation, so WasTrue reads only the status, and processed checks the generation.
func (d *Delivery) Synced() bool {
	return d.ExternalSecret.Conditions.WasTrue(xpv2.TypeReady) && d.processed() && !d.foundNoData()
}

// processed reports whether the last synchronisation was for the current generation.
func (d *Delivery) processed() bool {
	generation := d.ExternalSecret.Metadata.Generation
	return generation > 0 && strings.HasPrefix(d.ExternalSecret.Status.SyncedResourceVersion, strconv.FormatInt(generation, 10)+"-")
}

// foundNoData reports whether the KV secret was empty, which External Secrets reports as a success.
func (d *Delivery) foundNoData() bool {
	ready, _ := d.ExternalSecret.Conditions.Get(xpv2.TypeReady)
	keptOldSecret := ready.Message == messageRetained
	wroteNoSecret := d.processed() && !d.Written()
	return ready.Status == corev1.ConditionTrue && (keptOldSecret || wroteNoSecret)
}

// DeliveredCondition is True when the Secret has the desired version of the KV secret. It has the
// waitingMessage until External Secrets reports a result.
func (d *Delivery) DeliveredCondition(ct, waitingMessage string) composite.Condition {
	es := d.ExternalSecret
	store := fmt.Sprintf("%s %q", d.store.Kind, d.store.Name)
	advice := fmt.Sprintf("External Secrets retries. The cause is in the events of %s. The store must be Ready, have the server, namespace and "+
		"mount of %s %q, and a role that can read this path.", es, composite.ClusterProviderConfig, d.Config)
	switch ready, _ := es.Conditions.Get(xpv2.TypeReady); {
	case es.Ready(): // Up to date and Synced.
		return composite.Available(ct)
	case ready.Status == "":
		return composite.Waiting(ct, "%s", waitingMessage)
	case d.foundNoData():
		return composite.False(ct, v1alpha1.ReasonSyncFailed, "%s: the KV secret %q is empty. %s", store, d.Path, advice)
	case ready.Status != corev1.ConditionFalse: // All later cases are failures.
		return composite.Waiting(ct, "External Secrets has not processed the current spec of %s yet.", es)
	case ready.Message == messageNotOwner || ready.Message == messageOwned:
		return composite.False(ct, v1alpha1.ReasonConflict, "Secret %q belongs to another owner: %s", d.Secret, d.ConflictAdvice)
	case ready.Message == messageImmutable:
		return composite.False(ct, v1alpha1.ReasonSecretImmutable, "Secret %q is immutable: delete it, so that External Secrets can create it again.", d.Secret)
	case ready.Message == messageReadFailed:
		return composite.False(ct, v1alpha1.ReasonSyncFailed, "%s cannot read the KV secret %q now. %s", store, d.Path, advice)
	default:
		return composite.False(ct, v1alpha1.ReasonSyncFailed, "%s: %s. External Secrets retries. The cause is in the events of the ExternalSecret.",
			es, ready.Message)
	}
}
