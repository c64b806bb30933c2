package read

import (
	"cmp"
	"context"
	"io"
	"slices"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/frontend/presentation/eventtext"
	"github.com/stemedb/stemedb/internal/process/cli"
	"github.com/stemedb/stemedb/internal/text/citation"
	"github.com/stemedb/stemedb/internal/text/display"
	"github.com/stemedb/stemedb/internal/text/series"
	"github.com/stemedb/stemedb/internal/text/unixtime"
)

// history is what the command prints.
type history struct {
	Events     []historyEvent  `json:"events"`
	NextCursor string          `json:"next_cursor,omitempty"`
	DidYouMean []v1.Suggestion `json:"did_you_mean,omitempty"`
	// MoreDecisions says that earlier decisions are left out.
	MoreDecisions bool `json:"more_decisions,omitempty"`
	// Thinned has the questions whose expired claims are left out.
	Thinned []v1.ThinnedQuestion `json:"thinned,omitempty"`
	// Answers are the newest steps of the timeline, if one question was asked for. MoreAnswers says that there may be older ones.
	Answers     []v1.AnswerStep `json:"answers,omitempty"`
	MoreAnswers bool            `json:"more_answers,omitempty"`

	asked assertion.Question
	// words writes a value for the reader.
	words func(assertion.ObjectValue) string
}

type historyEvent struct {
	v1.Commit
	Event     string `json:"event"`
	Subject   string `json:"subject"`
	Predicate string `json:"predicate"`
	Value     string `json:"value,omitempty"`
	// Source is that of a claim, or who made a decision.
	Source string `json:"source,omitempty"`
	// Cited is as in v1.AnswerSource.
	Cited string `json:"cited,omitempty"`
	// Signers are those of a claim, or the one who has retracted, replaced, refined or restored it.
	Signers v1.Signers      `json:"signers,omitempty"`
	Claim   *assertion.Hash `json:"claim,omitempty"`
	Note    string          `json:"note,omitempty"`

	// end is that of the claim's period or of the decision. Only a person gets it.
	end string
}

func HistoryCommand(a *shell.App) *cobra.Command {
	var f shell.SelectFlags
	var onlyAnswers bool
	cmd := &cobra.Command{
		Use: "history [SUBJECT|HASH] [PREDICATE]", Short: "Show who claimed, retracted and settled what, newest first",
		Long: `Show the newest claims on a question, on a subject or on anything, or the claim that has a hash. Each
comes with what became of it, and the decisions stand among them.

For one question, a terminal and --json also get each answer that it has had, with what changed it. --answers prints only
those, also to a pipe or a file.`,
		Example: "  stemectl history Everest height\n  stemectl history Everest height --answers\n  stemectl history Everest\n  stemectl history 40b0e8ce4901",
		RunE: func(cmd *cobra.Command, _ []string) error {
			q, err := f.Query()
			if err != nil {
				return err
			}
			if onlyAnswers {
				return showTimeline(a, cmd, q)
			}

			words := assertion.ObjectValue.String
			if a.ForPeople(cmd) {
				words = display.Value
			}
			return shell.Fetch(a, cmd, func(ctx context.Context, c *client.Client) (*history, error) {
				h, err := readHistory(ctx, c, q, a.WantsAll(cmd), words)
				if err == nil && len(h.Events) == 0 {
					err = explainEmpty(a, cmd, q)
				}
				if err == nil && (a.ForPeople(cmd) || a.Output == "json") {
					err = h.addAnswers(ctx, c, q)
				}
				return h, err
			}, func(w io.Writer, h *history) { printHistory(w, h, h.shownSigners(a, cmd)) })
		},
	}
	f.AddQuestions(cmd)
	cmd.Flags().Lookup("source").Usage = "only claims from this source, given by name or URL"
	cmd.Flags().Lookup("source-hash").Usage = "only claims from the source with this hash"
	cmd.Flags().IntVar(&f.Limit, "limit", 50, "maximum number of claims, of decisions and of answers (1 to 1000)")
	cmd.Flags().BoolVar(&onlyAnswers, "answers", false, "only the answers that one question has had, with what changed them")
	return cli.FlagArguments(cmd, "subject", "predicate")
}

func readHistory(ctx context.Context, c *client.Client, q client.Query, whole bool, words func(assertion.ObjectValue) string) (*history, error) {
	claims := q
	claims.Lifecycles, claims.IncludeSuperseded, claims.IncludeRetracted = assertion.Lifecycles(), true, true
	page, err := claimPages.Read(ctx, whole, claims, c.Query)
	if err != nil {
		return nil, err
	}
	h := &history{Events: []historyEvent{}, NextCursor: page.NextCursor, DidYouMean: page.DidYouMean, Thinned: page.Thinned, words: words}
	h.asked = assertion.Question{Subject: q.Subject, Predicate: q.Predicate}
	if len(page.Assertions) == 0 && q.Predicate == "" { // a name that looks like a hash comes first
		if hash, err := c.ExpandHashAt(ctx, v1.HashOfClaim, q.Subject, q.Consistency); err == nil {
			page.Assertions, h.DidYouMean = []v1.Assertion{{Hash: hash}}, nil
		}
	}
	for i := range page.Assertions {
		claim, err := c.Get(ctx, page.Assertions[i].Hash, q.Consistency)
		if err != nil {
			return nil, err
		}
		h.addClaim(claim)
	}
	if q.Cursor == "" && q.Source == nil {
		pages := shell.PagesOf(func(p *v1.DecisionHistoryResponse) (*[]v1.PastDecision, *string) { return &p.Decisions, &p.NextCursor })
		decided, err := pages.Read(ctx, whole, q, func(ctx context.Context, page client.Query) (*v1.DecisionHistoryResponse, error) {
			return c.DecisionHistory(ctx, client.HistoryQuery{Query: page})
		})
		if err != nil {
			return nil, err
		}
		h.addDecisions(decided)
	}
	slices.SortStableFunc(h.Events, func(a, b historyEvent) int { return cmp.Compare(b.LogIndex, a.LogIndex) })
	return h, nil
}

func (h *history) addClaim(claim *v1.AssertionDetail) {
	e := historyEvent{Commit: v1.Commit{LogIndex: claim.LogIndex, CommittedAt: claim.CommittedAt}, Event: "claimed",
		Subject: claim.Subject, Predicate: claim.Predicate, Value: h.words(claim.Object), Signers: citation.SignersOf(&claim.Assertion), Claim: &claim.Hash}
	e.Source, e.Cited = citation.OfClaim(&claim.Assertion, claim.Source)

	qualifiers := claim.Signed().Qualifiers()
	if qualifiers.Denies {
		e.Value = "not " + e.Value
	}
	if until := qualifiers.Until; until != nil {
		e.end = unixtime.BoundText(uint64(*until)) // which converts back, so that a time before 1970 stays
	}

	switch {
	case claim.Void:
		e.Note = "its signing key is revoked"
	case claim.SourceRetracted:
		e.Note = "its source is retracted"
	case claim.Lifecycle != assertion.Proposed:
		e.Note = "its stage is " + claim.Lifecycle.String()
	}
	h.Events = append(h.Events, e)
	for _, s := range slices.Concat(claim.Supersessions, claim.Restorations) {
		e.Commit, e.Event, e.Note = s.Commit, eventtext.Verb(s.Type), s.Reason
		e.Signers = v1.SignersOf(s.AgentID)
		if s.ByImport {
			e.Note = cmp.Or(e.Note, "by an import")
		}
		h.Events = append(h.Events, e)
	}
}

func (h *history) addDecisions(decided *v1.DecisionHistoryResponse) {
	h.MoreDecisions = decided.NextCursor != ""
	for _, d := range decided.Decisions {
		e := historyEvent{Commit: v1.Commit{LogIndex: d.LogIndex, CommittedAt: d.At}, Event: "settled",
			Subject: d.Subject, Predicate: d.Predicate, Source: v1.Attribution(d.By, d.Authority), Note: d.Reason}
		switch {
		case d.Value != nil:
			e.Value, e.end = series.Decided(d.Values(), h.words), endCell(d.ValidUntil)
		case d.Erased:
			e.Event, e.Note = "decided", "erased"
		default:
			e.Event = "reopened"
		}
		h.Events = append(h.Events, e)
	}
}

// questionHeadings makes a detail of the subject and the predicate if they only repeat those that were asked for.
func (h *history) questionHeadings() (subject, predicate any) {
	subject, predicate = shell.Detail("SUBJECT"), shell.Detail("PREDICATE")
	for _, e := range h.Events {
		if e.Subject != h.asked.Subject {
			subject = "SUBJECT"
		}
		if e.Predicate != h.asked.Predicate {
			predicate = "PREDICATE"
		}
	}
	return subject, predicate
}

// shownSigners returns the names of the signers if a person is to see them, because they differ or by --verbose. Otherwise it is nil.
func (h *history) shownSigners(a *shell.App, cmd *cobra.Command) *shell.AgentNames {
	var all []v1.Signers
	var agents []assertion.AgentID
	for _, e := range h.Events {
		if e.Signers != "" {
			all = append(all, e.Signers)
			agents = append(agents, e.Signers.List()...)
		}
	}

	differ := len(slices.Compact(all)) > 1
	if !a.ForPeople(cmd) || !differ && !a.Verbose {
		return nil
	}
	return new(a.AgentNames(cmd, agents...))
}

// withCitation adds what only a person gets to a row of the history: the end after its value, and the rest before its last two cells.
func withCitation(w io.Writer, end string, cited, signers any, cells ...any) []any {
	if !shell.OnScreen(w) {
		return cells
	}

	cells = withEnd(w, len(cells)-3, end, cells...)
	return slices.Insert(cells, len(cells)-2, cited, signers)
}

func printHistory(w io.Writer, h *history, signers *shell.AgentNames) {
	if len(h.Events) == 0 {
		shell.Remark(w, "there is no such claim or decision", "There is no such claim or decision.")
	} else {
		subject, predicate := h.questionHeadings()
		shell.Headings(w, withCitation(w, endHeading, shell.Text("CITED AS"), shell.Text("SIGNED BY"),
			"STORED", "EVENT", subject, predicate, shell.Text("VALUE"), shell.Text("SOURCE"), "CLAIM", shell.Text("NOTE"))...)
	}
	for _, e := range h.Events {
		hash := ""
		if e.Claim != nil {
			hash = e.Claim.Short()
		}
		signedBy := ""
		if signers != nil {
			signedBy = signers.FirstOf(e.Signers.List())
		}
		shell.Row(w, withCitation(w, e.end, shell.Shorten(e.Cited, 40), signedBy,
			shell.Moment(e.CommittedAt), e.Event, shell.Shorten(e.Subject, 40), shell.Shorten(e.Predicate, 40),
			shell.Shorten(e.Value, 60), shell.Shorten(e.Source, 40), hash, shell.Shorten(e.Note, 60))...)
	}
	if h.MoreDecisions {
		shell.Remark(w, "there are earlier decisions; stemectl answer decisions --history lists them all",
			"To list the earlier decisions too, run: "+shell.Command(w, "answer decisions --history"))
	}
	sayThinned(w, h.Thinned)
	didYouMean(w, h.DidYouMean)
	shell.More(w, h.NextCursor)

	if len(h.Answers) > 0 {
		shell.Row(w)
		printSteps(w, h.Answers)
	}
	if h.MoreAnswers {
		shell.Row(w, "For its earlier answers, add --answers.")
	}
}
