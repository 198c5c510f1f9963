package team

import (
	"errors"
	"testing"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/terdut"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/connect/credential"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/report"
)

// TestDecide verifies the steps, or the reason for none, for each state of a team and its account.
func TestDecide(t *testing.T) {
	const endpoint = "https://terdut.example"
	server := credential.ServerInfo{Endpoint: endpoint, ServerID: "first", Config: credential.Owner{Kind: "ProviderConfig", Namespace: "ops", Name: "terdut"}}
	stored := credential.Credential{
		ServerInfo: server, TeamID: 7, TeamName: "platform", TeamNameOnServer: "platform", Incarnation: "made",
		ServiceAccountID: 3, KeyID: 5, Token: "key",
	}
	team := terdut.Team{ID: 7, Name: "platform"}
	ready := facts{
		teams: []terdut.Team{team}, account: &terdut.ServiceAccount{ID: 3, TeamID: 7}, keys: []int64{5}, keyWorks: true,
	}
	group := "owners"
	pending := func(c *credential.Credential) {
		*c = credential.Credential{ServerInfo: server, PendingTeamName: "Platform"}
	}
	// hidden returns a spec with groups that were set for a team.
	hidden := func(made string) func(*v1alpha1.Team) {
		return func(mg *v1alpha1.Team) {
			o := &v1alpha1.OIDCGroups{OwnerGroup: &group}
			mg.Spec.ForProvider.OIDC = o
			meta.AddAnnotations(mg, map[string]string{annotationGroups: encodeGroups(&credential.Credential{Incarnation: made}, o)})
		}
	}
	cases := map[string]struct {
		spec   func(*v1alpha1.Team)
		cred   func(*credential.Credential)
		server func(*connect.Server)
		facts  func(*facts)
		want   []step
		reason xpv2.ConditionReason
	}{
		"UpToDate": {},
		"New": {
			cred: func(c *credential.Credential) { *c = credential.Credential{} }, facts: func(f *facts) { *f = facts{} },
			want: []step{createTeam, createAccount},
		},
		"NameTaken": {
			cred: func(c *credential.Credential) { *c = credential.Credential{} }, facts: func(f *facts) { *f = facts{teams: f.teams} },
			reason: v1alpha1.ReasonConflict,
		},
		"CreateInterrupted": {
			cred:  pending,
			facts: func(f *facts) { *f = facts{teams: f.teams} }, want: []step{takeOverTeam, createAccount},
		},
		"CreateInterruptedAndTaken": {
			cred:   pending,
			facts:  func(f *facts) { *f = facts{teams: f.teams, managedBy: map[int64]string{7: "ops/other"}} },
			reason: v1alpha1.ReasonConflict,
		},
		"CreateInterruptedAndAmbiguous": {
			cred:   pending,
			facts:  func(f *facts) { *f = facts{teams: []terdut.Team{team, {ID: 8, Name: "Platform"}}} },
			reason: v1alpha1.ReasonConflict,
		},
		"HandedOver": {
			spec: func(mg *v1alpha1.Team) { meta.SetExternalName(mg, "7") },
			cred: func(c *credential.Credential) { *c = credential.Credential{} }, facts: func(f *facts) { *f = facts{teams: f.teams} },
			want: []step{takeOverTeam, createAccount},
		},
		"ManagedByAnother": {
			spec: func(mg *v1alpha1.Team) { meta.SetExternalName(mg, "7") },
			cred: func(c *credential.Credential) { *c = credential.Credential{} },
			facts: func(f *facts) {
				*f = facts{teams: f.teams, managedBy: map[int64]string{7: "ops/other"}}
			},
			reason: v1alpha1.ReasonConflict,
		},
		"Deleted": {facts: func(f *facts) { *f = facts{} }, want: []step{createTeam, createAccount}},
		"Reset": {
			server: func(s *connect.Server) { s.ServerID = "second" }, facts: func(f *facts) { *f = facts{teams: []terdut.Team{{ID: 7, Name: "theirs"}}} },
			want: []step{createTeam, createAccount},
		},
		"Restored": {
			facts: func(f *facts) { *f = facts{teams: []terdut.Team{{ID: 7, Name: "theirs"}}} }, reason: v1alpha1.ReasonConflict,
		},
		"RestoredWithAccountOfOtherTeam": {
			facts: func(f *facts) {
				*f = facts{teams: []terdut.Team{{ID: 7, Name: "theirs"}}, account: &terdut.ServiceAccount{ID: 3, TeamID: 6}}
			},
			reason: v1alpha1.ReasonConflict,
		},
		"RetiredKeyNotListed": {
			cred: func(c *credential.Credential) { c.RetiredKeyID = 4 }, facts: func(f *facts) { f.keys = nil }, want: []step{revokeKeys},
		},
		"HiddenKeyRevoked": {facts: func(f *facts) { f.keys, f.keyWorks = nil, false }, want: []step{createKey, revokeKeys}},
		"HiddenKeyLost": {
			cred: (*credential.Credential).ClearAccount, facts: func(f *facts) { f.keys, f.keyWorks = nil, false },
			want: []step{createKey, revokeKeys},
		},
		"HiddenKeyOfPreviousEndpoint": {
			server: func(s *connect.Server) { s.Endpoint = "https://other.example" }, facts: func(f *facts) { f.keys, f.keyWorks = nil, false },
			want: []step{storeTeam, createKey, revokeKeys},
		},
		"OtherServer": {
			server: func(s *connect.Server) { s.Endpoint = "https://other.example" }, facts: func(f *facts) { f.account = nil },
			reason: v1alpha1.ReasonServerChanged,
		},
		"RenamedByHand": {facts: func(f *facts) { f.teams = []terdut.Team{{ID: 7, Name: "x"}} }, want: []step{renameTeam}},
		"RenamedInSpec": {spec: func(mg *v1alpha1.Team) { mg.Name = "infra" }, want: []step{renameTeam}},
		"NewNameTaken": {
			spec: func(mg *v1alpha1.Team) { mg.Name = "infra" }, facts: func(f *facts) { f.teams = append(f.teams, terdut.Team{ID: 8, Name: "infra"}) },
			reason: v1alpha1.ReasonConflict,
		},
		"ConfigChanged":  {server: func(s *connect.Server) { s.CABundle = "new" }, want: []step{storeTeam}},
		"NoAccount":      {facts: func(f *facts) { f.account, f.keys, f.keyWorks = nil, nil, false }, want: []step{createAccount}},
		"AccountOfOther": {facts: func(f *facts) { f.account = &terdut.ServiceAccount{ID: 3, TeamID: 6} }, want: []step{deleteAccount, createAccount}},
		"KeyRefused":     {facts: func(f *facts) { f.keyWorks = false }, want: []step{createKey, revokeKeys}},
		"Rotation": {
			spec: func(mg *v1alpha1.Team) { mg.Spec.ForProvider.KeyRotation = &v1alpha1.KeyRotation{Trigger: "2"} }, want: []step{createKey, revokeKeys},
		},
		"SecondKey":    {facts: func(f *facts) { f.keys = append(f.keys, 6) }, want: []step{revokeKeys}},
		"GroupsInSpec": {spec: func(mg *v1alpha1.Team) { mg.Spec.ForProvider.OIDC = &v1alpha1.OIDCGroups{OwnerGroup: &group} }, want: []step{setGroups}},
		"GroupsHidden": {
			spec: hidden("made"), facts: func(f *facts) { f.teams = []terdut.Team{{ID: 7, Name: "platform", HidesGroups: true}} },
		},
		"GroupsOfEarlierTeam": {
			spec: hidden("earlier"), facts: func(f *facts) { f.teams = []terdut.Team{{ID: 7, Name: "platform", HidesGroups: true}} }, want: []step{setGroups},
		},
		"GroupsNotInSpec": {facts: func(f *facts) { f.teams = []terdut.Team{{ID: 7, Name: "platform", OwnerGroup: "by hand"}} }},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			mg, c, f := &v1alpha1.Team{ObjectMeta: metav1.ObjectMeta{Namespace: "ops", Name: "platform"}}, stored, ready
			s := &connect.Server{ServerInfo: server}
			if tc.spec != nil {
				tc.spec(mg)
			}
			if tc.cred != nil {
				tc.cred(&c)
			}
			if tc.server != nil {
				tc.server(s)
			}
			if tc.facts != nil {
				tc.facts(&f)
			}
			p, err := decide(mg, &c, s, f)
			reason := xpv2.ConditionReason("")
			if b := (*report.BlockedError)(nil); errors.As(err, &b) {
				reason = b.Reason
			} else if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(tc.want, p.steps) + cmp.Diff(tc.reason, reason); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}
