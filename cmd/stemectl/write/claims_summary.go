package write

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/internal/text/series"
)

// assertSummary tells a person what became of a claim.
type assertSummary struct {
	claim *assertion.Assertion
	// source is empty for a claim from a file. isOwnWord says that the signer is the source.
	source    string
	isOwnWord bool
	// isDated says that the date was given, and is not just the present.
	isDated bool
	// corrected are the claims that --corrects has named.
	corrected []assertion.Hash
	// rivals describe the signer's claims with other values from other sources.
	rivals []rival
	where  string
}

func (s *assertSummary) say(w io.Writer, stored *v1.AssertResponse) {
	what, hash := claimText(s.claim), stored.Hash.Short()
	if s.source != "" && !s.isOwnWord {
		what += " from " + series.Quote(s.source)
	}
	dated := ""
	if s.isDated {
		dated = ", dated " + shell.Day(s.claim.Timestamp)
	}
	switch stored.Status {
	case v1.StatusQuarantined:
		shell.Say(w, "%s is in quarantine, so answers leave it out (claim %s).", what, hash)
		sayFindings(w, stored.Findings)
		shell.Say(w, "To let it count, run: stemectl claim quarantine approve %s --reason TEXT%s", hash, s.where)
		return
	case v1.StatusExists:
		if stored.WhyNot != nil && stored.WhyNot.Reason == v1.ReasonExpired {
			shell.Say(w, "Did not store %s%s.", what, dated)
			return
		}
		shell.Say(w, "%s was stored already (claim %s).", what, hash)
	case v1.StatusCosigned:
		shell.Say(w, "Added your signature to %s, which was stored already (claim %s).", what, hash)
	default:
		shell.Say(w, "Stored %s%s (claim %s).", what, dated, hash)
	}
	if stored.Hint != "" {
		shell.Say(w, "It was retracted or replaced, and does not count. To bring it back, run: stemectl retract %s --undo%s", hash, s.where)
	}
	if s.isOwnWord {
		shell.Say(w, "Its source is %q, which is you. To name another, use --source.", s.source)
	}
	sayFindings(w, stored.Findings)
	s.sayOtherClaims(w, stored)
}

func sayFindings(w io.Writer, findings []assertion.Finding) {
	if len(findings) > 0 {
		shell.Say(w, "The content defence has found: %s.", shell.FindingList(findings))
	}
}

func (s *assertSummary) sayOtherClaims(w io.Writer, stored *v1.AssertResponse) {
	for _, hash := range s.corrected {
		if !slices.Contains(stored.Kept, hash) {
			shell.Say(w, "It corrects the claim %s.", hash.Short())
		}
	}
	for _, old := range stored.Replaced {
		if !slices.Contains(s.corrected, old.Hash) {
			shell.Say(w, "It replaces %s (%s), which you gave for the same source.", shell.Value(&old.Object), shell.Day(old.Timestamp))
		}
	}
	for _, own := range stored.OwnClaims {
		shell.Say(w, "You also say %s (%s). To take that back, run: stemectl retract %s%s", shell.Value(&own.Object), shell.Day(own.Timestamp), own.Hash.Short(), s.where)
	}
	for _, other := range s.rivals {
		if !other.agrees {
			shell.Say(w, "The source %s still says %s (%s).", series.Quote(other.source), shell.Value(&other.value), other.day)
		}
	}
	if max(len(stored.Replaced), len(stored.OwnClaims)+len(s.rivals)) == v1.MaxOwnClaims {
		shell.Say(w, "There may be more such claims. To list them all, run: stemectl claim list %s %s%s", shell.Argument(s.claim.Subject), shell.Argument(s.claim.Predicate), s.where)
	}
}

// listedRetractions is how many retracted claims a summary names.
const listedRetractions = 10

// say tells a person what was retracted or restored, and who still states it.
func (r *retraction) say(w io.Writer, done *retracted, where string) {
	if len(done.Claims) == 1 {
		r.sayOne(w, &done.Claims[0], where)
	} else {
		sayRetracted(w, done.Claims, where)
	}
	for _, s := range done.StillStated {
		if s.AgentID.IsZero() {
			shell.Say(w, "A decision still says %s. To end it, use stemectl answer reopen.", statedValue(w, s))
		} else {
			shell.Say(w, "The source %s still says %s.", series.Quote(s.Source), statedValue(w, s))
		}
	}
	if done.WhyNot != nil {
		r.sayWhyNot(w, done, where)
	}
	if len(done.Texts) > 0 {
		shell.Say(w, "These stored texts still say it: %s.", strings.Join(done.Texts, ", "))
	}
}

// sayWhyNot tells why retracting or restoring one claim was not enough.
func (r *retraction) sayWhyNot(w io.Writer, done *retracted, where string) {
	if done.WhyNot.Reason != v1.ReasonStillStated {
		sayWhyNot(w, done.WhyNot)
		return
	}
	claim := &done.Claims[0]
	line := fmt.Sprintf("stemectl retract %s %s", shell.Argument(claim.Subject), shell.Argument(claim.Predicate))
	if r.keyFile != "" {
		line += " --key " + shell.Argument(r.keyFile)
	}
	shell.Say(w, "warning: %s", done.WhyNot.Detail)
	shell.Say(w, "To retract all your claims on the question, run: %s%s", line, where)
}

// sayOne takes the claim as it was before the command.
func (r *retraction) sayOne(w io.Writer, claim *v1.Assertion, where string) {
	what, hash := claimText(claim.Signed()), claim.Hash.Short()
	switch {
	case r.undo && claim.Superseded:
		shell.Say(w, "Restored %s (claim %s).", what, hash)
	case r.undo:
		shell.Say(w, "%s was not retracted, so no answer changes (claim %s).", what, hash)
	case claim.Superseded:
		shell.Say(w, "%s was retracted or replaced already, so no answer changes (claim %s).", what, hash)
	default:
		shell.Say(w, "Retracted %s. To undo that, run: stemectl retract %s --undo%s", what, hash, where)
	}
}

func sayRetracted(w io.Writer, claims []v1.Assertion, where string) {
	shell.Say(w, "Retracted %d claims. To bring one back, run: stemectl retract CLAIM --undo%s", len(claims), where)
	shell.Row(w, "CLAIM", "STATEMENT")
	for i := range min(len(claims), listedRetractions) {
		shell.Row(w, claims[i].Hash.Short(), claimText(claims[i].Signed()))
	}
	if more := len(claims) - listedRetractions; more > 0 {
		shell.Say(w, "The history lists these and the other %d.", more)
	}
}

// saySuperseded tells a person what a supersession has done. wasSuperseded is nil if the claim's earlier state is unknown.
func saySuperseded(w io.Writer, stored *v1.AssertResponse, s *assertion.Supersession, wasSuperseded *bool) {
	claim, known := s.Superseded.Short(), wasSuperseded != nil
	switch {
	case stored.Status == v1.StatusExists:
		sayUnchanged(w, "this change of the claim "+claim+" was recorded already")
	case s.Type == assertion.Refines:
		shell.Say(w, "Recorded that the claim %s refines %s, which stays valid.", s.By.Short(), claim)
	case s.Type == assertion.Replaces:
		shell.Say(w, "Replaced the claim %s by %s.", claim, s.By.Short())
	case s.Type == assertion.Restores && known && !*wasSuperseded:
		shell.Say(w, "The claim %s was not retracted, so no answer changes.", claim)
	case s.Type == assertion.Restores:
		shell.Say(w, "Restored the claim %s.", claim)
	case known && *wasSuperseded:
		shell.Say(w, "The claim %s was retracted or replaced already, so no answer changes.", claim)
	default:
		shell.Say(w, "Retracted the claim %s.", claim)
	}
}

// isSuperseded reads the state of a claim for a summary. It returns nil if there will be none, or the read fails.
func isSuperseded(a *shell.App, cmd *cobra.Command, c *client.Client, hash assertion.Hash) *bool {
	if !a.ForPeople(cmd) {
		return nil
	}
	claim, err := c.Get(cmd.Context(), hash, client.Consistency{})
	if err != nil {
		return nil
	}
	return &claim.Superseded
}

func voteSummary(v *assertion.Vote) summaryFunc {
	return either(fmt.Sprintf("Voted for the claim %s with the weight %v.", v.AssertionHash.Short(), v.Weight), "this vote was recorded already")
}

func epochSummary(e *assertion.Epoch) summaryFunc {
	declared := fmt.Sprintf("Declared the epoch %s (%s).", series.Quote(e.Name), e.Hash().Short())
	if e.Supersedes != nil {
		declared += fmt.Sprintf(" It %s the epoch %s.", strings.ToLower(e.SupersessionType.String()), e.Supersedes.Short())
	}
	return either(declared, fmt.Sprintf("the epoch %s was declared already (%s)", series.Quote(e.Name), e.Hash().Short()))
}

func sayReview(w io.Writer, got *v1.DecisionResponse) {
	switch {
	case got.Status == v1.StatusExists:
		sayUnchanged(w, fmt.Sprintf("the claim %s was %s already", got.Hash.Short(), got.Review))
	case got.Review == assertion.ReviewApproved.String():
		shell.Say(w, "Approved the claim %s, which has left quarantine.", got.Hash.Short())
	default:
		shell.Say(w, "Rejected the claim %s, so answers leave it out.", got.Hash.Short())
	}
}

// sayImportReview takes the result of the review as a past participle.
func sayImportReview(w io.Writer, result string, claims int) {
	if claims == 0 {
		sayUnchanged(w, "no claim of this import waits for a review")
		return
	}
	shell.Row(w, shell.AsSentence(result+" "+table.Count(claims, "claim")+" of this import"))
}

// quarantineSummary lists the claims in one state of review.
func quarantineSummary(w io.Writer, got *v1.QuarantineResponse, state string, names shell.AgentNames) {
	if len(got.Claims) == 0 {
		shell.Say(w, "No claim in quarantine is %s.", state)
	} else {
		shell.Headings(w, "CLAIM", shell.Text("STATEMENT"), "SIGNERS", shell.Text("FINDINGS"), "REVIEW")
	}
	for i := range got.Claims {
		c := &got.Claims[i]
		shell.Row(w, c.Hash.Short(), claimText(c.Signed()), names.Signers(c.Signatures), shell.FindingList(c.Findings), lastReview(c))
	}
	if int(got.Pending) > 0 {
		shell.Say(w, "A review is pending for %s. With --verbose, this list has the whole values.", table.Count(int(got.Pending), "claim"))
	}
	shell.More(w, got.NextCursor)
}
