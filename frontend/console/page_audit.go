package console

import (
	"cmp"
	"slices"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/presentation"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/text/spelling"
)

// actsPerPage is how many acts one page lists.
const actsPerPage = 50

type auditView struct {
	Kinds    []actKind
	Acts     []actRow
	Waiting  int
	Filtered bool
	Next     string
	// Reads is nil unless the filter asks for them. OnlyReads leaves out the events.
	Reads     *v1.AuditResponse
	OnlyReads bool
	NextReads string
	// NoSuchKey says that nothing matches, and that no API key has the name in the filter. Similar are those that contain it.
	NoSuchKey bool
	Similar   []string
}

// Request and Gap put a record of a read into words.
func (*auditView) Request(read v1.AuditRecord) string { return presentation.Request(read) }

func (*auditView) Gap(gap *v1.AuditGap) string { return presentation.AuditGap(gap, moment) }

// Unsearched counts the nodes whose reads are missing.
func (view *auditView) Unsearched() (n int) {
	for _, node := range view.Reads.Nodes {
		if node.Problem != "" {
			n++
		}
	}
	return n
}

type actKind struct{ Name, Label string }

type actRow struct {
	assertion.AuditEvent
	// What is the act in words, and Link the page of its target, if it has one.
	What, Link string
	// Shown is the target, with a hash shortened.
	Shown      string
	Waits      bool
	RestoredBy string
}

var actKindLabels = map[string]string{
	assertion.ActAPIKey: "API keys", assertion.ActSigningKey: "Signing keys", assertion.ActMember: "Members", assertion.ActLeadership: "Leadership",
	assertion.ActCluster: "The whole cluster", assertion.ActNode: "Single nodes", assertion.ActPredicate: "Predicates", assertion.ActSource: "Sources",
	assertion.ActAlias: "Aliases", assertion.ActLabel: "Gold labels", assertion.ActSeeds: "Seeds of trust", assertion.ActDecision: "Decisions",
	assertion.ActReview: "Quarantine reviews", assertion.ActOverruling: "Overruled agents", assertion.ActBreaker: "Circuit breakers",
	assertion.ActExport: "Exports", assertion.ActBackup: "Backups", assertion.ActRestore: "Restores", assertion.ActErasure: "Erasures",
	assertion.ActSignIn: "Sign-ins",
}

// actTexts say acts in words, by kind and action, or by kind alone.
var actTexts = map[string]string{
	"api_key create": "Created an API key", "api_key update": "Changed an API key", "api_key rotate": "Gave an API key a new secret", "api_key revoke": "Revoked an API key",
	"signing_key revoke": "Revoked a signing key", "signing_key succeed": "Named the successor of a signing key",
	"member join": "Added a node", "member remove": "Removed a node", "member promote": "Made a node a voter", "member demote": "Made a node a non-voter",
	"leadership": "Handed over the leadership", "cluster raise_format": "Raised the cluster version", "cluster purge": "Asked for a purge",
	"cluster recover": "Recovered the cluster", "node snapshot": "Took a snapshot", "node log_level": "Changed the log level",
	"predicate describe": "Set a predicate's schema", "predicate remove": "Removed a predicate's schema",
	"source describe": "Described a source", "source replace": "Replaced a source's description", "source retract": "Retracted a source", "source reinstate": "Reinstated a source",
	"alias add": "Joined two names", "alias remove": "Separated two names", "label set": "Set a gold label", "label remove": "Removed a gold label",
	"seeds": "Chose the seeds of trust", "decision settle": "Settled a question", "decision reopen": "Reopened a question",
	"review approve": "Approved a quarantined claim", "review reject": "Rejected a quarantined claim", "overruling": "Overruled an agent",
	"breaker": "Reset a circuit breaker", "export": "Exported data", "export log_records": "Read all records of the history",
	"backup full": "Took a full backup", "backup log": "Took a log backup",
	"restore add": "Restored records", "restore new_cluster": "Restored the cluster", "erasure": "Erased data",
	"sign_in sign_in": "Signed in", "sign_in sign_out": "Signed out", "sign_in end_all": "Ended all sign-ins of a person",
	"sign_in settings_changed": "Ended everybody's sign-ins on a node",
}

// auditPage takes a part of a key's name too, if nothing matches it as it is.
func auditPage(v *visit) (*page, error) {
	view, err := v.readAudit()
	if err != nil {
		return nil, err
	}

	by := strings.TrimSpace(v.Param("by"))
	if by != "" && v.Param("cursor") == "" && len(view.Acts) == 0 && (view.Reads == nil || len(view.Reads.Queries) == 0) {
		view.NoSuchKey, view.Similar = v.keysLike(by)
	}

	if len(view.Similar) == 1 {
		v.params.Set("by", view.Similar[0])
		v.filterNote = "No API key is called “" + clip(60, by) + "”, so this page shows “" + clip(60, view.Similar[0]) + "”."
		view, err = v.readAudit()
	}
	return &page{Template: "audit", Title: "Audit log", Data: view}, err
}

// keysLike reports whether no API key has a name or an id, and then returns the names that contain it.
func (v *visit) keysLike(typed string) (unknown bool, names []string) {
	listed, err := v.api.APIKeys(v.ctx)
	if err != nil { // as without a leader, of which the page tells
		return false, nil
	}

	for _, key := range listed.Keys {
		name := key.Name
		if name == "" || key.ID == auth.RootID {
			name = key.ID
		}

		if strings.EqualFold(name, typed) || strings.EqualFold(key.ID, typed) {
			return false, nil
		}
		if strings.Contains(spelling.Loose(name), spelling.Loose(strings.TrimSuffix(typed, "*"))) {
			names = append(names, name)
		}
	}

	slices.Sort(names)
	return true, first(completions, slices.Compact(names))
}

func (v *visit) readAudit() (*auditView, error) {
	since, until, err := v.period()
	if err != nil {
		return nil, err
	}

	query := client.ActsQuery{By: strings.TrimSpace(v.Param("by")), Kind: v.Param("kind"), Subject: strings.TrimSpace(v.Param("subject")), Since: since, Until: until}
	view := &auditView{Filtered: query != client.ActsQuery{} || v.Param("until") != "", OnlyReads: query.Kind == presentation.ReadKind}
	view.Kinds = []actKind{{presentation.ReadKind, "Reads"}}
	for _, kind := range assertion.ActTopics() {
		view.Kinds = append(view.Kinds, actKind{kind, cmp.Or(actKindLabels[kind], kind)})
	}

	query.Cursor, query.Limit, query.Consistency = v.Param("cursor"), actsPerPage, v.consistency()
	if !view.OnlyReads {
		if err := view.addActs(v, query); err != nil {
			return nil, err
		}
	}

	// The first page of a filter has both lists, and each goes on by itself.
	if view.OnlyReads || query.Kind == "" && query.Cursor == "" && query.By+query.Subject != "" {
		view.Reads, err = v.api.Reads(v.ctx, query)
		if err != nil {
			return nil, err
		}
		if view.Reads.NextCursor != "" {
			view.NextReads = v.With("kind", presentation.ReadKind, "cursor", view.Reads.NextCursor)
		}
	}
	return view, nil
}

func (view *auditView) addActs(v *visit, query client.ActsQuery) error {
	got, err := v.api.Acts(v.ctx, query)
	if err != nil {
		return err
	}

	view.Waiting, view.Next = len(got.Waiting), v.next(got.NextCursor)
	for _, act := range got.Waiting {
		row := v.actRow(act)
		row.Waits = true
		view.Acts = append(view.Acts, row)
	}
	for _, act := range got.Acts {
		row := v.actRow(act.AuditEvent)
		row.RestoredBy = act.RestoredBy
		view.Acts = append(view.Acts, row)
	}
	return nil
}

func (v *visit) actRow(act assertion.AuditEvent) actRow {
	name := act.Topic + " " + act.Action
	row := actRow{AuditEvent: act, What: cmp.Or(actTexts[name], actTexts[act.Topic], words(name)), Shown: act.Target}
	if hash, err := assertion.ParseHash(act.Target); err == nil {
		row.Shown = hash.Short()
	}
	erased := act.Subject == assertion.ErasedText || act.Predicate == assertion.ErasedText
	switch {
	case erased:
	case act.Topic == assertion.ActDecision, act.Topic == assertion.ActLabel:
		row.Link = address("/console/question", "subject", act.Subject, "predicate", act.Predicate)
	case act.Topic == assertion.ActAlias:
		row.Link = address("/console/entity", "name", act.Subject)
	case act.Topic == assertion.ActPredicate:
		row.Link = address("/console/predicate", "name", act.Predicate)
	case act.Topic == assertion.ActSource:
		row.Link = "/console/source/" + act.Target
	case act.Topic == assertion.ActSigningKey:
		row.Link = "/console/agent/" + act.Target
	case act.Topic == assertion.ActReview, name == "overruling supersede", name == "overruling transition", name == "overruling correct":
		v.nameClaim(&row)
	}
	return row
}

// nameClaim adds the question of the claim that an act is on. An erased claim keeps only its hash.
func (v *visit) nameClaim(row *actRow) {
	hash, err := assertion.ParseHash(row.Target)
	if err != nil {
		return
	}

	claim, err := v.api.Get(v.scanning(), hash, v.consistency())
	if err != nil || v.isInternal(&claim.Assertion) {
		return
	}

	row.Link, row.Subject, row.Predicate = "/console/claim/"+row.Target, claim.Subject, claim.Predicate
	if passage := (question{claim.Subject, claim.Predicate}).Passage(); passage != "" {
		row.Subject, row.Predicate = passage, ""
	}
}
