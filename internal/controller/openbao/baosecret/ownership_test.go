package baosecret

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/openbao"
	"github.com/ryuvia/provider-terdut/internal/controller/openbao/ownership"
)

// Short names of the tags of a mark.
const (
	tagManagedBy    = openbao.TagManagedBy
	tagControlPlane = openbao.TagControlPlane
	tagOwnerUID     = openbao.TagOwnerUID
	tagOwner        = openbao.TagOwner
	tagHolder       = openbao.TagHolder
	tagRetained     = openbao.TagRetained
)

// self is the mark of newBaoSecret.
var self = &ownership.Mark{ControlPlane: "here", UID: "uid", Namespace: "shop", Name: "orders", Holder: "uid"}

func TestCanChange(t *testing.T) {
	type result struct{ owns, canChange bool }
	absent, owned, adoptable, conflicting := result{canChange: true}, result{owns: true, canChange: true}, result{canChange: true}, result{}
	kvSecret := func(changes map[string]string) *openbao.Metadata {
		return &openbao.Metadata{CustomMetadata: tags(changes)}
	}
	unmanaged := &openbao.Metadata{CustomMetadata: map[string]string{"team": "payments"}}
	adopt := func(path, from, to string) v1alpha1.ServerSpec {
		return v1alpha1.ServerSpec{Adoptions: []v1alpha1.Adoption{{Path: path, AdoptionTarget: commonv1alpha1.AdoptionTarget{From: from, To: to}}}}
	}
	move := func(from string) v1alpha1.ServerSpec {
		return v1alpha1.ServerSpec{Adoptions: []v1alpha1.Adoption{{AdoptionTarget: commonv1alpha1.AdoptionTarget{From: "ControlPlane/" + from}}}}
	}
	const unregistered = commonv1alpha1.AdoptionFromUnregistered
	for name, tc := range map[string]struct {
		metadata *openbao.Metadata
		server   v1alpha1.ServerSpec
		want     result
	}{
		"no KV secret":                       {nil, v1alpha1.ServerSpec{}, absent},
		"no KV secret, adoption":             {nil, adopt("kv/orders", unregistered, "shop/orders"), absent},
		"own KV secret":                      {kvSecret(nil), v1alpha1.ServerSpec{}, owned},
		"own KV secret, other metadata":      {kvSecret(map[string]string{"team": "payments"}), v1alpha1.ServerSpec{}, owned},
		"own KV secret, previous BaoSecret":  {kvSecret(map[string]string{tagHolder: "earlier"}), v1alpha1.ServerSpec{}, owned},
		"own KV secret, retained":            {kvSecret(map[string]string{tagRetained: "true"}), v1alpha1.ServerSpec{}, owned},
		"another owner of the same name":     {kvSecret(map[string]string{tagOwnerUID: "other"}), v1alpha1.ServerSpec{}, conflicting},
		"another control plane":              {kvSecret(map[string]string{tagControlPlane: "there"}), v1alpha1.ServerSpec{}, conflicting},
		"no metadata":                        {&openbao.Metadata{}, v1alpha1.ServerSpec{}, conflicting},
		"unmanaged":                          {unmanaged, v1alpha1.ServerSpec{}, conflicting},
		"another manager":                    {kvSecret(map[string]string{tagManagedBy: "terraform"}), v1alpha1.ServerSpec{}, conflicting},
		"no manager":                         {kvSecret(map[string]string{tagManagedBy: ""}), v1alpha1.ServerSpec{}, conflicting},
		"adoption":                           {kvSecret(map[string]string{tagOwnerUID: "other"}), adopt("kv/orders", "other", "shop/orders"), adoptable},
		"adoption from another owner":        {kvSecret(map[string]string{tagOwnerUID: "other"}), adopt("kv/orders", "another", "shop/orders"), conflicting},
		"adoption of an unmanaged KV secret": {unmanaged, adopt("kv/orders", unregistered, "shop/orders"), adoptable},
		"adoption by another owner":          {unmanaged, adopt("kv/orders", unregistered, "shop/billing"), conflicting},
		"adoption of another path":           {unmanaged, adopt("kv/other", unregistered, "shop/orders"), conflicting},
		"adoption as unmanaged":              {kvSecret(map[string]string{tagOwnerUID: "other"}), adopt("kv/orders", unregistered, "shop/orders"), conflicting},
		"adoption from an invalid owner": {kvSecret(map[string]string{tagManagedBy: "", tagOwnerUID: "other"}), adopt("kv/orders", "other", "shop/orders"),
			conflicting},
		"moved control plane":                {kvSecret(map[string]string{tagControlPlane: "there", tagOwnerUID: "other"}), move("there"), adoptable},
		"moved control plane, another name":  {kvSecret(map[string]string{tagControlPlane: "there", tagOwner: "shop/billing"}), move("there"), conflicting},
		"another moved control plane":        {kvSecret(map[string]string{tagControlPlane: "there", tagOwnerUID: "other"}), move("elsewhere"), conflicting},
		"moved control plane, no manager":    {kvSecret(map[string]string{tagControlPlane: "there", tagManagedBy: ""}), move("there"), conflicting},
		"moved control plane without a name": {unmanaged, move(""), conflicting},
	} {
		t.Run(name, func(t *testing.T) {
			e := newExternal(t, nil)
			e.cfg.Server = tc.server
			canChange, err := e.canChange(t.Context(), self, tc.metadata)
			if got := (result{self.SameOwner(recordedMark(tc.metadata)), canChange}); got != tc.want || err != nil {
				t.Errorf("want %+v, got %+v and error %v", tc.want, got, err)
			}
		})
	}
}

// TestAdoptRetained verifies which retained KV secret a new object can take over when an
// administrator allows it in advance: only that of its predecessor, with the values as they are.
func TestAdoptRetained(t *testing.T) {
	created, err := time.Parse(time.RFC3339, kvTime)
	if err != nil {
		t.Fatal(err)
	}
	predecessor := map[string]string{tagOwnerUID: "earlier", tagHolder: "earlier", tagRetained: "true", tagGenerated: keyHash("pass")}
	for name, tc := range map[string]struct {
		forbidden bool
		// younger is how much later than the KV secret the namespace was created.
		younger time.Duration
		tags    map[string]string
		want    xpv2.ConditionReason
	}{
		"the predecessor":                          {want: xpv2.ReasonAvailable},
		"no permission":                            {forbidden: true, want: v1alpha1.ReasonConflict},
		"a previous namespace of the same name":    {younger: time.Second, want: v1alpha1.ReasonConflict},
		"another namespace":                        {tags: map[string]string{tagOwner: "bank/orders"}, want: v1alpha1.ReasonConflict},
		"another object":                           {tags: map[string]string{tagOwner: "shop/billing"}, want: v1alpha1.ReasonConflict},
		"another control plane":                    {tags: map[string]string{tagControlPlane: "there"}, want: v1alpha1.ReasonConflict},
		"a composite of the same name":             {tags: map[string]string{tagHolder: "composed"}, want: v1alpha1.ReasonConflict},
		"a predecessor that did not retain it yet": {tags: map[string]string{tagRetained: ""}, want: v1alpha1.ReasonConflict},
		"another manager":                          {tags: map[string]string{tagManagedBy: "terraform"}, want: v1alpha1.ReasonConflict},
	} {
		t.Run(name, func(t *testing.T) {
			k, c := newKV(t)
			k.put("orders", merge(tags(predecessor), tc.tags), raw("user", `"shop"`, "pass", `"secret"`))
			before := k.snapshot()
			e := newExternal(t, c, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "shop", CreationTimestamp: metav1.NewTime(created.Add(tc.younger))}})
			if !tc.forbidden {
				e.cfg.Server.Adoptions = []v1alpha1.Adoption{{AdoptionTarget: commonv1alpha1.AdoptionTarget{From: "Retained"}}}
			}

			mg := newBaoSecret()
			o, err := e.Observe(t.Context(), mg)
			if err == nil && !o.ResourceUpToDate {
				_, err = e.Update(t.Context(), mg)
			}
			if r := mg.GetCondition(xpv2.TypeReady).Reason; err != nil || r != tc.want {
				t.Fatalf("want reason %s, got %s and error %v", tc.want, r, err)
			}
			if tc.want == v1alpha1.ReasonConflict {
				if diff := cmp.Diff(before, k.snapshot()); diff != "" {
					t.Errorf("the KV secret of another owner was changed: %s", diff)
				}
				return
			}
			r := k.kvSecrets["orders"]
			if len(r.versions) != 1 || r.custom[tagOwnerUID] != self.UID || r.custom[tagRetained] != "" {
				t.Errorf("the KV secret has %d versions and the metadata %v", len(r.versions), r.custom)
			}
		})
	}
}

// TestConflict verifies that the message has the owner and the entry for the provider config, unless
// the KV secret is not managed by this provider.
func TestConflict(t *testing.T) {
	message := func(tags map[string]string) string {
		return conflict(recordedMark(&openbao.Metadata{CustomMetadata: tags}), self, "kv/orders").Error()
	}
	got := message(tags(map[string]string{tagOwnerUID: "other", tagOwner: "bank/ledger"}))
	if !strings.Contains(got, "bank/ledger (other)") || !strings.Contains(got, `- {"path":"kv/orders","from":"other","to":"shop/orders"}`) {
		t.Errorf("the message has no owner or no entry: %s", got)
	}
	got = message(map[string]string{tagOwner: "shop/forged", tagOwnerUID: "forged"})
	if strings.Contains(got, "forged") || !strings.Contains(got, commonv1alpha1.AdoptionFromUnregistered) || !strings.Contains(got, `"kv/orders"`) {
		t.Errorf("unexpected message for an unmanaged KV secret: %s", got)
	}
}
