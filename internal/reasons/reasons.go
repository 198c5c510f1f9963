// Package reasons is the catalogue of condition reasons: what each one means, and what to do about
// it. kubectl terdut explain prints its entries. "make generate" derives the Go constants,
// docs/reference/reasons.md and the health checks in examples/gitops from it.
package reasons

import (
	"maps"
	"slices"
	"strings"
)

// Tables are all tables, in the order of the documentation.
var Tables = []*Table{
	Common, Composite, Tenant, TerdutServer, TerdutTeam, SecretContract, Delivery, SecretCheck, Restarts, Injection,
	PGDatabase, PGLogin, PostgreSQL, BaoSecret, BaoAccess, OpenBao, Bootstrap, Team, TeamResources, OnCall,
}

// Packages that get a constant for each reason of their tables.
const (
	pkgComposites = "apis/v1alpha1"
	pkgPostgreSQL = "apis/postgresql/v1alpha1"
	pkgOpenBao    = "apis/openbao/v1alpha1"
	pkgOnCall     = "apis/oncall/v1alpha1"
	pkgContract   = "internal/contract"
)

// A Class says what a reason means for the health of an object.
type Class int

// Classes of reasons.
const (
	Failing     Class = iota // A problem that can end without help. This is the default.
	Terminal                 // A problem that a person must resolve. GitOps controllers stop waiting.
	Pending                  // Another object is missing or not ready. GitOps controllers wait for it.
	Progressing              // A step that is not complete yet.
	Healthy                  // The condition is True.
)

// An Entry explains one or more reasons. Its texts mark code with backticks.
type Entry struct {
	Names names
	// Condition limits the entry to one condition type.
	Condition string
	Class     Class
	Meaning   string
	Action    string
	// Command helps with the action. Words in capitals are placeholders, see generate/reasons.md.tmpl.
	Command string
	// Link is a page with details, relative to docs/.
	Link string
}

// A Table has the reasons of a kind, or those that several kinds share.
type Table struct {
	Title, Intro string
	// Kinds are the kinds whose API reference links to this table.
	Kinds names
	// Package is the folder of the generated constants.
	Package string
	// Includes has, by condition type, the tables whose reasons that condition can also have.
	Includes includes
	Entries  []Entry
}

type (
	names    = []string
	includes = map[string][]*Table
)

const anyCondition = ""

// Find returns the entry for the reason of a condition. It prefers the entries for this condition
// type to those for any type, and both to those of Common.
func (t *Table) Find(condition, reason string) (Entry, bool) {
	for _, e := range slices.Concat(t.entries(condition), t.entries(anyCondition), Common.Entries) {
		if slices.Contains(e.Names, reason) && (e.Condition == anyCondition || e.Condition == condition) {
			return e, true
		}
	}
	return Entry{}, false
}

// entries returns the table's own entries whose Condition is exactly this one, and then all entries of
// the tables in Includes[condition]. Those can be for any condition type, so Find checks it again.
func (t *Table) entries(condition string) []Entry {
	out := slices.DeleteFunc(slices.Clone(t.Entries), func(e Entry) bool { return e.Condition != condition })
	for _, included := range t.Includes[condition] {
		out = append(out, included.all()...)
	}
	return out
}

// all returns the entries of the table and of all tables that it includes.
func (t *Table) all() []Entry {
	out := slices.Clone(t.Entries)
	for _, condition := range slices.Sorted(maps.Keys(t.Includes)) {
		for _, included := range t.Includes[condition] {
			out = append(out, included.all()...)
		}
	}
	return out
}

// Of returns the sorted reasons of a class in some tables and in those that they include.
func Of(class Class, tables ...*Table) []string {
	var out []string
	for _, t := range tables {
		for _, e := range t.all() {
			if e.Class == class {
				out = append(out, e.Names...)
			}
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// Anchor returns the anchor of the table in docs/reference/reasons.md.
func (t *Table) Anchor() string {
	return strings.NewReplacer(",", "", " ", "-").Replace(strings.ToLower(t.Title))
}

// Page returns the URL of a page or section of the documentation.
func Page(name string) string {
	return "https://github.com/ryuvia/provider-terdut/blob/main/docs/" + name
}
