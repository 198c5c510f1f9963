package child

import (
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/report"
)

// checked are Items with a given result of Check.
type checked struct {
	Items

	replace bool
	err     error
}

func (c checked) Check(*Item) (bool, error) { return c.replace, c.err }

// String returns a plan as the name of the own item and the actions.
func (p plan) String() string {
	var s []string
	if p.own != nil {
		s = append(s, p.own.Name)
	}
	for action, needed := range map[string]bool{"create": p.create, "update": p.update, "save": p.saveBinding, "forget": p.leaveTeam || p.dropStaleBinding} {
		if needed {
			s = append(s, action)
		}
	}
	return strings.Join(s, " ")
}

// TestDecide verifies the plan, or the reason for none, for each state of an object and its item.
func TestDecide(t *testing.T) {
	item := func(id int64, name string) Item {
		return Item{ID: id, Name: name, Detail: "critical", Values: []string{name}}
	}
	own := &binding{Child: "uid", Team: "team", Incarnation: "now", Name: "watchdog", Detail: "critical"}
	earlier := &binding{Child: "uid", Team: "team", Incarnation: "earlier", Name: "watchdog", Detail: "critical"}
	upperCase := &binding{Child: "uid", Team: "team", Incarnation: "now", Name: "Watchdog", Detail: "critical"}
	copied := &binding{Child: "other", Team: "team", Incarnation: "now", Name: "watchdog", Detail: "critical"}
	lost := report.Blocked(v1alpha1.ReasonWebhookSecretLost, "lost")
	cases := map[string]struct {
		id      string
		binding *binding
		items   []Item
		others  []sibling
		check   checked
		single  bool
		deleted bool
		leaving bool
		gone    bool
		want    string
		reason  xpv2.ConditionReason
	}{
		"New":                {want: "create"},
		"UpToDate":           {id: "7", binding: own, items: []Item{item(7, "watchdog")}, want: "watchdog"},
		"Created":            {binding: own, items: []Item{item(7, "watchdog")}, want: "watchdog save"},
		"CreateLost":         {binding: own, want: "create"},
		"CreatedAmongOthers": {binding: own, items: []Item{item(3, "x"), item(4, "watchdog")}, want: "watchdog save"},
		"CreatedElse":        {binding: own, items: []Item{{ID: 4, Name: "watchdog", Detail: "info"}}, reason: v1alpha1.ReasonConflict},
		"CreatedBySibling":   {binding: own, items: []Item{item(4, "watchdog")}, others: []sibling{{id: 4}}, reason: v1alpha1.ReasonConflict},
		"CreatedInLowerCase": {binding: upperCase, items: []Item{item(4, "watchdog")}, want: "watchdog save"},
		"OtherID":            {id: "7", binding: own, items: []Item{item(8, "x")}, want: "create"},
		"OtherTeamSameName":  {id: "7", binding: earlier, items: []Item{item(7, "watchdog")}, want: "watchdog save"},
		"ChangedByHand":      {id: "7", binding: own, items: []Item{item(7, "x")}, want: "x update save"},
		"DeletedByHand":      {id: "7", binding: own, want: "create"},
		"HandedOver":         {id: "7", items: []Item{item(7, "watchdog")}, want: "watchdog save"},
		"Replaced":           {id: "7", binding: own, items: []Item{item(7, "watchdog")}, check: checked{replace: true}, want: "watchdog create"},
		"CheckFails":         {id: "7", binding: own, items: []Item{item(7, "watchdog")}, check: checked{err: lost}, reason: v1alpha1.ReasonWebhookSecretLost},
		"NameTaken":          {items: []Item{item(7, "watchdog")}, reason: v1alpha1.ReasonConflict},
		"NotAnID":            {id: "x", reason: v1alpha1.ReasonExternalNameInvalid},
		"Ambiguous":          {binding: own, items: []Item{item(7, "watchdog"), item(8, "watchdog")}, reason: v1alpha1.ReasonConflict},
		"Copied":             {id: "7", items: []Item{item(7, "watchdog")}, others: []sibling{{id: 7, older: true}}, reason: v1alpha1.ReasonConflict},
		"OtherTeam":          {id: "7", binding: earlier, items: []Item{item(7, "x")}, want: "create"},
		"OtherTeamTaken":     {id: "7", binding: earlier, items: []Item{item(7, "x"), item(8, "watchdog")}, want: "forget"},
		"CopiedBinding":      {binding: copied, items: []Item{item(7, "watchdog")}, reason: v1alpha1.ReasonConflict},
		"OtherTeamCreate":    {binding: earlier, items: []Item{item(7, "watchdog")}, want: "forget"},
		"TeamGone":           {id: "7", binding: own, gone: true, reason: v1alpha1.ReasonWaitingForTeam},
		"Leaving":            {id: "7", binding: own, items: []Item{item(7, "watchdog")}, leaving: true, want: "watchdog forget"},
		"Deleted":            {id: "7", binding: own, items: []Item{item(7, "watchdog")}, deleted: true, want: "watchdog"},
		"DeletedCopy":        {id: "7", items: []Item{item(7, "watchdog")}, others: []sibling{{id: 7, older: true}}, deleted: true},
		"DeletedOther":       {id: "7", binding: earlier, items: []Item{item(7, "x")}, deleted: true},
		"DeletedOthers":      {id: "7", binding: earlier, items: []Item{item(7, "watchdog")}, others: []sibling{{id: 7}}, deleted: true},
		"OtherTeamOthers":    {id: "7", binding: earlier, items: []Item{item(7, "watchdog")}, others: []sibling{{id: 7}}, want: "forget"},
		"SingleTaken":        {single: true, items: []Item{item(1, "x")}, reason: v1alpha1.ReasonConflict},
		"SingleEqual":        {single: true, items: []Item{item(1, "watchdog")}, want: "watchdog save"},
		"SingleOfYounger":    {single: true, items: []Item{item(1, "x")}, others: []sibling{{id: 1}}, want: "create"},
		"SingleOfOlder":      {single: true, others: []sibling{{older: true}}, reason: v1alpha1.ReasonConflict},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			mg := &v1alpha1.DeadmanSwitch{ObjectMeta: metav1.ObjectMeta{UID: "uid"}}
			meta.SetExternalName(mg, tc.id)
			if tc.deleted {
				now := metav1.Now()
				mg.DeletionTimestamp = &now
			}
			if tc.binding != nil {
				b, err := json.Marshal(tc.binding)
				if err != nil {
					t.Fatal(err)
				}
				meta.AddAnnotations(mg, map[string]string{annotationBinding: string(b)})
			}
			e := &external[*v1alpha1.DeadmanSwitch]{
				Connector: &Connector[*v1alpha1.DeadmanSwitch]{kind: Kind[*v1alpha1.DeadmanSwitch]{Noun: "switch", Single: tc.single}},
				team:      &Team{Object: &v1alpha1.Team{ObjectMeta: metav1.ObjectMeta{UID: "team"}}, incarnation: "now", leaving: tc.leaving},
				items:     tc.check,
			}
			f := facts{items: tc.items, siblings: tc.others, teamGone: tc.gone}
			if !tc.deleted && !tc.leaving {
				f.want = item(0, "watchdog")
			}
			p, err := e.decide(mg, f)
			reason := xpv2.ConditionReason("")
			if s := (*report.BlockedError)(nil); errors.As(err, &s) {
				reason = s.Reason
			}
			if diff := cmp.Diff(words(tc.want), words(p.String())) + cmp.Diff(tc.reason, reason); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

// words of a text, in any order.
func words(s string) map[string]bool {
	set := map[string]bool{}
	for _, w := range strings.Fields(s) {
		set[w] = true
	}
	return set
}
