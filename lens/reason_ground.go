package lens

import (
	"fmt"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/text/series"
)

// The two sides of a contest, as a sentence about a value calls them.
const (
	forIt     = "for it"
	againstIt = "against it"
)

// whyWinnerLeads says what puts a winner before a loser under the lens, in words that complete a sentence such
// as `"x" wins`. whose is forIt or againstIt, as the winner stands to that sentence's subject.
func (j *judge) whyWinnerLeads(in *Input, winner, loser *Candidate, whose string) string {
	byScore, byClass := compareSums(winner.Score, loser.Score) > 0, winner.Tiers[0].Class < loser.Tiers[0].Class
	if in.guesses[loser.Object] && !in.guesses[winner.Object] {
		return "because a claim " + whose + " is more than twice as sure, which age does not make up for"
	}
	switch j.lens.(type) {
	case recency:
		if byScore {
			return "because the claim " + whose + " is newer"
		}
		if winner.Claim != nil {
			return "because the claim " + whose + " is just as recent and was stored later"
		}
	case authority, confidence:
		if _, classFirst := j.lens.(authority); classFirst && byClass {
			return j.outranks(winner.Tiers[:1], loser.Tiers)
		}
		if byScore && in.confidenceOf(winner) > in.confidenceOf(loser) {
			return "because the best claim " + whose + " is more confident"
		}
		if byScore {
			return "because the best claim " + whose + " has faded less with age"
		}
	case layered:
		if byClass && (byScore || compareSums(winner.Support, loser.Support) <= 0) {
			return j.outranks(winner.Tiers[:1], loser.Tiers)
		}
		tier := candidates(in.Tally.OfClass(winner.Tiers[0].Class))
		at := positionsOf(tier)
		if byScore && winner.Tiers[0].Class == loser.Tiers[0].Class {
			return "among the " + winner.Tiers[0].Class.String() + " sources " + j.bySupport(&tier[at[winner.Object]], &tier[at[loser.Object]], whose)
		}
	case skeptic:
		if compareSums(winner.Support, loser.Support) > 0 {
			return j.bySupport(winner, loser, whose)
		}
	}
	switch {
	case byScore:
		return j.byScore(in, winner, loser, whose)
	case compareSums(winner.Support, loser.Support) > 0:
		return j.bySupport(winner, loser, whose) + "; the " + j.lens.Name() + " lens itself favours neither side"
	}
	return "by the tie rule"
}

// byScore is the reason under a lens that does not rank by support or by single claims.
func (j *judge) byScore(in *Input, winner, loser *Candidate, whose string) string {
	switch j.lens.(type) {
	case votes:
		return "because the votes " + whose + " weigh more"
	case truth:
		return "because the sources " + whose + " weigh more, given how reliable each has been"
	case trust:
		if !in.trustedAlike() {
			return "because the claims " + whose + " weigh more, given the trust in their agents"
		}
		if winner.Voices <= loser.Voices {
			return "because the claims " + whose + " are more confident"
		}
	}
	return j.outnumbers(winner.Voices, loser.Voices, whose)
}

// bySupport names what gives a winner more support. Support is built from the number of sources,
// their classes, their confidence and their age, and the last of these that the winner needs has decided.
func (j *judge) bySupport(winner, loser *Candidate, whose string) string {
	byClass := func(c *Candidate) (weight float64) {
		for _, tier := range c.Tiers {
			weight += float64(tier.Voices) * tier.Class.Weight()
		}
		return weight
	}
	switch aged := compareSums(winner.Stated, loser.Stated) <= 0; {
	case aged && winner.Newest > loser.Newest:
		return "because the evidence " + whose + " is newer"
	case aged:
		return "because the evidence " + whose + " has faded less with age"
	case compareSums(byClass(winner), byClass(loser)) <= 0:
		return "because the claims " + whose + " are more confident"
	case winner.Voices <= loser.Voices:
		return j.outranks(winner.Tiers, loser.Tiers)
	}
	return j.outnumbers(winner.Voices, loser.Voices, whose)
}

func (j *judge) outnumbers(more, fewer uint64, whose string) string {
	return fmt.Sprintf("because more %ss are %s (%d to %d)", j.voice(), whose, more, fewer)
}

func (j *judge) outranks(winner, loser []TierSupport) string {
	verb := " outrank "
	if len(winner) == 1 && winner[0].Voices == 1 {
		verb = " outranks "
	}
	return "because " + j.classes(winner) + verb + j.classes(loser)
}

// classes counts voices, as in "a Regulatory source and 2 Clinical sources".
func (j *judge) classes(tiers []TierSupport) string {
	words := make([]string, len(tiers))
	for i, tier := range tiers {
		switch noun := tier.Class.String() + " " + j.voice(); {
		case tier.Voices != 1:
			words[i] = plural(tier.Voices, noun)
		case strings.ContainsAny(noun[:1], "AEIOU"):
			words[i] = "an " + noun
		default:
			words[i] = "a " + noun
		}
	}
	return series.Join(words, "and")
}

// confidenceOf is the stated confidence of the claim that a lens has picked for a candidate.
func (in *Input) confidenceOf(c *Candidate) float64 {
	if i := slices.IndexFunc(in.Claims, func(claim *assertion.Claim) bool { return c.Claim != nil && claim.Hash == *c.Claim }); i >= 0 {
		return in.Claims[i].Confidence
	}
	return 0
}

// whyContestEnded is the reason, with a space in front, why a value wins or loses against some statements.
// It is empty if the contest does not end as expected.
func (j *judge) whyContestEnded(value assertion.ObjectValue, against []statement, expected contestResult) string {
	switch result, in, r := j.rankAgainst(value, against); {
	case r == nil, result != expected:
		return ""
	case result == won:
		return " " + j.whyWinnerLeads(in, r.Winner, &r.RunnersUp[0], forIt)
	default:
		return " " + j.whyWinnerLeads(in, r.Winner, &r.RunnersUp[0], againstIt)
	}
}
