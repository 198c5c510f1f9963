package baosecret

import (
	"fmt"
	"maps"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/openbao"
)

// TestRotate verifies when a trigger rotates the generated values, and the custom metadata before
// and after that. The versions are compared on the server, because that decides whether an
// interrupted rotation is repeated.
func TestRotate(t *testing.T) {
	one, two := raw("pass", `"one"`, "user", `"shop"`), raw("pass", `"two"`, "user", `"shop"`)
	otherKey, removed := raw("pass", `"one"`, "user", `"shop"`, "other", `1`), raw("other", `1`)
	rotation := func(rotating, rotated string) map[string]string {
		return tags(map[string]string{tagRotating: rotating, tagRotated: rotated})
	}
	type want struct {
		Values        bool
		Before, After map[string]string
	}
	rotates := func(to string) want {
		return want{Values: true, Before: map[string]string{tagRotating: to}, After: map[string]string{tagRotating: "", tagRotated: to}}
	}
	completes := func(to string) want { return want{After: map[string]string{tagRotating: "", tagRotated: to}} }
	starts := func(at string) want { return want{Before: map[string]string{tagRotating: "", tagRotated: at}} }
	nothing := want{Before: map[string]string{tagRotating: ""}}

	for name, tc := range map[string]struct {
		trigger  string
		custom   map[string]string
		versions []data
		want     want
	}{
		"no trigger":           {"", rotation("", tagValue("a", 1)), []data{one}, want{}},
		"a new KV secret":      {"b", nil, nil, starts(tagValue("b", 1))},
		"a marked KV secret":   {"b", rotation("", tagValue("b", 1)), []data{}, nothing},
		"the first trigger":    {"b", tags(nil), []data{one, two}, rotates(tagValue("b", 3))},
		"a new trigger":        {"b", rotation("", tagValue("a", 1)), []data{one, one}, rotates(tagValue("b", 3))},
		"a previous trigger":   {"a", rotation("", tagValue("b", 2)), []data{one, two}, rotates(tagValue("a", 3))},
		"a completed rotation": {"b", rotation("", tagValue("b", 2)), []data{one, two, otherKey}, nothing},
		"a later automatic rotation": {"b", rotation("", `{"trigger":"b","scheduledTime":"2026-01-02T03:04:05Z","version":2}`), []data{one, two},
			nothing},
		"interrupted before the data":               {"b", rotation(tagValue("b", 2), tagValue("a", 1)), []data{one}, rotates(tagValue("b", 2))},
		"interrupted after the data":                {"b", rotation(tagValue("b", 2), tagValue("a", 1)), []data{one, two}, completes(tagValue("b", 2))},
		"interrupted, with later versions":          {"b", rotation(tagValue("b", 2), tagValue("a", 1)), []data{one, two, two}, completes(tagValue("b", 2))},
		"interrupted, version of another client":    {"b", rotation(tagValue("b", 2), tagValue("a", 1)), []data{one, otherKey}, rotates(tagValue("b", 3))},
		"interrupted, another client removed a key": {"b", rotation(tagValue("b", 2), tagValue("a", 1)), []data{one, removed}, rotates(tagValue("b", 3))},
		"interrupted, previous version deleted":     {"b", rotation(tagValue("b", 2), tagValue("a", 1)), []data{nil, one}, completes(tagValue("b", 2))},
		"interrupted, first version":                {"b", rotation(tagValue("b", 1), ""), []data{one, otherKey}, completes(tagValue("b", 1))},
		"invalid metadata":                          {"b", rotation("b", "b@two"), []data{one}, rotates(tagValue("b", 2))},
		"an adopted KV secret without an owner":     {"b", map[string]string{"team": "x"}, []data{one, two}, starts(tagValue("b", 2))},
		"an adopted KV secret of another owner": {"b", tags(map[string]string{tagOwner: "shop/other", tagOwnerUID: "other",
			tagRotated: tagValue("z", 1)}), []data{one, two}, starts(tagValue("b", 2))},
		"an adopted KV secret of the previous owner": {"b", tags(map[string]string{tagOwnerUID: "earlier", tagRotated: tagValue("a", 1)}), []data{one},
			rotates(tagValue("b", 2))},
	} {
		t.Run(name, func(t *testing.T) {
			k, c := newKV(t)
			if tc.versions != nil {
				k.put("orders", tc.custom, tc.versions...)
			}
			e := newExternal(t, c)
			p := newBaoSecret().Spec.ForProvider
			p.Rotation = &v1alpha1.Rotation{Trigger: tc.trigger}
			r, err := e.readOnce(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			rotated, err := e.rotationWritten(t.Context(), p, r)
			if err != nil {
				t.Fatal(err)
			}
			got := planRotation(p, r, self, rotated)
			if diff := cmp.Diff(tc.want, want{got.due, got.tagsBeforeData, got.tagsAfterData}, cmpopts.EquateEmpty()); diff != "" {
				t.Errorf("planRotation(...): -want, +got:\n%s", diff)
			}
		})
	}
}

func TestMetadataWrite(t *testing.T) {
	three, five, seven := int32(3), int32(5), int32(7)
	current := &openbao.Metadata{CustomMetadata: map[string]string{"team": "payments", "a": "1"}, MetadataVersion: 2, MaxVersions: int(five)}
	for name, tc := range map[string]struct {
		metadata *openbao.Metadata
		changes  map[string]string
		max      *int32
		want     *openbao.MetadataWrite
	}{
		"new KV secret": {nil, map[string]string{"a": "1", "b": ""}, nil, &openbao.MetadataWrite{CustomMetadata: map[string]string{"a": "1"}}},
		"new KV secret with limit": {nil, map[string]string{"a": "1"}, &three,
			&openbao.MetadataWrite{CustomMetadata: map[string]string{"a": "1"}, MaxVersions: &three}},
		"added, changed, removed": {
			current, map[string]string{"a": "2", "b": "3", "c": ""}, nil,
			&openbao.MetadataWrite{CustomMetadata: map[string]string{"team": "payments", "a": "2", "b": "3"}, MetadataVersion: 2},
		},
		"new limit": {
			current, nil, &seven,
			&openbao.MetadataWrite{CustomMetadata: map[string]string{"team": "payments", "a": "1"}, MetadataVersion: 2, MaxVersions: &seven},
		},
		"no change": {current, map[string]string{"a": "1", "b": ""}, &five, nil},
		"no limit":  {current, nil, nil, nil},
	} {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(tc.want, metadataWrite(tc.metadata, tc.changes, tc.max)); diff != "" {
				t.Errorf("metadataWrite(...): -want, +got:\n%s", diff)
			}
		})
	}
}

// tagValue returns the stored form of a manual rotation.
func tagValue(trigger string, version int) string {
	return fmt.Sprintf(`{"trigger":%q,"version":%d}`, trigger, version)
}

// TestScheduledRotation verifies that each scheduled time replaces the values exactly once.
func TestScheduledRotation(t *testing.T) {
	for _, trigger := range []string{"", "manual"} {
		r := kvSecret{metadata: &openbao.Metadata{CurrentVersion: 1, CustomMetadata: tags(map[string]string{tagRotated: tagValue(trigger, 1)})}}
		first, second := ptr.To(metav1.Unix(1000, 0)), ptr.To(metav1.Unix(2000, 0))
		for i, step := range []struct {
			at   *metav1.Time
			want bool
		}{{nil, false}, {first, true}, {first, false}, {nil, false}, {second, true}, {second, false}} {
			got := planRotation(v1alpha1.BaoSecretParameters{Rotation: &v1alpha1.Rotation{Trigger: trigger, ScheduledTime: step.at}}, r, self, false)
			if got.due != step.want {
				t.Errorf("trigger %q, step %d: new values: got %t, want %t", trigger, i, got.due, step.want)
			}
			maps.Copy(r.metadata.CustomMetadata, got.tagsAfterData)
		}
	}
}
