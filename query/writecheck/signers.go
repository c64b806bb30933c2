package writecheck

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/query"
)

// A claim replaces only what its own signer has said. So a signer that has no value for a source on a question may not
// begin to set one where another signer has set or imported one, since the source would then contradict itself.
// A signer that has a value may always change it, and a plain claim stops nobody, so nobody can be locked out.

// maxCountedClaims bounds the claims that one request reads to say how many values other signers have.
const maxCountedClaims = 2000

// Access says whether a signer may replace the values of a source on a question.
type Access struct {
	// First says that the signer has no value there.
	First bool
	// Refusal is nil if it may.
	Refusal *v1.WhyNot
	// UnsetAt is the highest log index at which another signer has unset its value, if First is set, or 0.
	UnsetAt uint64
}

// SignerCheck finds the Access for the claims of one request, before they are stored.
type SignerCheck struct {
	Reader query.Reader
	// Imported says that the claims are the cells of a table, and Staged that they belong to an edition.
	Imported, Staged bool

	// unused says of the sources so far whether they have no claims.
	unused map[assertion.Hash]bool
	// schemas has those of the predicates so far, or nil for one that has none.
	schemas map[string]*assertion.Schema
	// keepers has the results of readKeeper, and counted is how many claims those took.
	keepers map[signerOnSource]keeperRecords
	counted int
}

// keeperRecords is what a signer whose values are in the way has stored for a source.
type keeperRecords struct {
	// amount is as in "3 values".
	amount string
	// latestImport is zero if none of the source's latest imports is the signer's.
	latestImport assertion.Hash
}

type signerOnSource struct {
	agent  assertion.AgentID
	source assertion.Hash
}

// Access judges a claim that is meant to replace a value. For an update it reads no claim.
func (s *SignerCheck) Access(a *assertion.Assertion) (Access, error) {
	r := s.Reader
	if a.ParentHash != nil || assertion.IsReserved(a.Predicate) || !r.Sees(a.Subject) {
		return Access{}, nil
	}

	if s.Imported {
		free, err := s.isFree(a)
		if err != nil || free {
			return Access{First: true}, err
		}
	}

	updates, err := r.View.GivesValue(questionOf(a), a.SourceHash, a.Signatures[0].AgentID)
	if err != nil || updates {
		return Access{}, err
	}

	claims, err := readSource(r, a)
	if err != nil {
		return Access{}, err
	}
	values, unsetAt := standingValues(claims, a)
	if slices.ContainsFunc(values, func(v voice) bool { return r.View.Keys().Signed(a, v.agent) }) {
		return Access{}, nil
	}

	refusal, err := s.refusal(a, values)
	if err != nil || refusal == nil {
		return Access{First: true, UnsetAt: unsetAt}, err
	}

	repeats, err := repeatsStored(r, a)
	if err != nil || repeats {
		return Access{}, err
	}
	return Access{First: true, Refusal: refusal}, nil
}

// isFree reports whether the source says nothing on the question of a claim, and no rule prefers it. That holds for
// most cells of a table, and usually takes one read. If it is false, the claim may still be allowed.
func (s *SignerCheck) isFree(a *assertion.Assertion) (bool, error) {
	if s.Staged {
		unused, err := s.isUnused(a.SourceHash)
		if err != nil || unused {
			return unused, err
		}
	}

	schema, err := s.schemaOf(a.Predicate)
	if err != nil || schema != nil && slices.Contains(schema.Preferred(), a.NamedSource()) {
		return false, err
	}

	subjects, _, err := s.Reader.View.Aliases(a.Subject)
	if err != nil {
		return false, err
	}

	for _, subject := range subjects {
		for _, predicate := range assertion.PredicateNames(a.Predicate, schema) {
			statements, _, err := s.Reader.View.SourceOutline(assertion.Question{Subject: subject, Predicate: predicate}, a.SourceHash, false)
			if err != nil || statements > 0 {
				return false, err
			}
		}
	}
	return true, nil
}

// schemaOf reads the schema of a predicate once.
func (s *SignerCheck) schemaOf(predicate string) (*assertion.Schema, error) {
	if schema, known := s.schemas[predicate]; known {
		return schema, nil
	}

	_, schema, err := s.Reader.PredicateNames(predicate)
	if err != nil {
		return nil, err
	}

	if s.schemas == nil {
		s.schemas = map[string]*assertion.Schema{}
	}
	s.schemas[predicate] = schema
	return schema, nil
}

// isUnused reports whether a source has no claims. One read then answers for a whole batch of its first edition.
func (s *SignerCheck) isUnused(source assertion.Hash) (bool, error) {
	if unused, known := s.unused[source]; known {
		return unused, nil
	}

	unused, err := s.Reader.Walk(assertion.Filter{Source: &source, Retracted: true}, 1, func(*assertion.Claim) bool { return false })
	if err != nil {
		return false, err
	}

	if s.unused == nil {
		s.unused = map[assertion.Hash]bool{}
	}
	s.unused[source] = unused
	return unused, nil
}

// readSource returns the newest visible claims of each signer for the source of a claim, under all names of its question.
func readSource(r query.Reader, a *assertion.Assertion) (claims []*claim, _ error) {
	_, names, err := r.EveryName(questionOf(a))
	if err != nil {
		return nil, err
	}

	var agents []assertion.AgentID
	for _, key := range assertion.Signers(a) {
		agents = append(agents, r.View.Keys().Voice(key))
	}

	keep := func(c *assertion.Claim) bool {
		if c.SourceHash == a.SourceHash && c.Visible() && !c.Qualifiers().Denies {
			claims = append(claims, parse(c))
		}
		return true
	}
	for _, name := range names {
		if err := walkSource(r.View, name, a.SourceHash, agents, keep); err != nil {
			return nil, err
		}
	}

	slices.SortFunc(claims, func(a, b *claim) int { return assertion.NewestFirst(a.Claim, b.Claim) })
	return slices.CompactFunc(claims, func(a, b *claim) bool { return a.Hash == b.Hash }), nil
}

// walkSource is readSource for one pair of names. It may visit the claims of other sources too, and one several times.
func walkSource(view query.View, name assertion.Filter, source assertion.Hash, agents []assertion.AgentID, visit func(*assertion.Claim) bool) error {
	q := assertion.Question{Subject: name.Subject, Predicate: name.Predicate}
	statements, _, err := view.SourceOutline(q, source, false)
	if err != nil || statements == 0 {
		return err
	}

	qualified := 0
	hasSums, err := view.WalkQualified(q, func(c *assertion.Claim) bool {
		qualified++
		return visit(c) && qualified < maxOlder
	})
	if err != nil {
		return err
	}
	if !hasSums { // as during a publication
		name.Retracted = true
		_, err := view.Walk(name, 4*maxRead, visit)
		return err
	}

	read := map[assertion.AgentID]int{}
	return view.WalkStatements(q, source, agents, maxOtherSigners, func(v assertion.Voice) (more, repetitions bool) {
		read[v.Agent]++
		return visit(v.Claim) && read[v.Agent] < v1.MaxOwnClaims && !v.Claim.Unsets(), true
	})
}

// standingValues returns those of some claims, which are sorted newest first, that give a value which their signer has
// not unset. unsetAt is as in Access, for the signers of a.
func standingValues(claims []*claim, a *assertion.Assertion) (values []voice, unsetAt uint64) {
	unsets := map[assertion.AgentID][]*claim{}
	for _, c := range claims {
		for _, agent := range c.agents {
			switch {
			case c.Unsets():
				unsets[agent] = append(unsets[agent], c)
				if !c.Keys.Signed(a, agent) {
					unsetAt = max(unsetAt, c.Commit.Index)
				}
			case c.Object != assertion.Unknown() && !slices.ContainsFunc(unsets[agent], c.isEndedBy):
				values = append(values, voice{c, agent})
			}
		}
	}
	return values, unsetAt
}

// isEndedBy reports whether a newer claim that unsets does away with the value. It leaves one that is only announced,
// and if it has a period itself, then all values of other periods.
func (c *claim) isEndedBy(unset *claim) bool {
	if unset.qualifiers.Timed() {
		return period(unset.qualifiers) == period(c.qualifiers)
	}
	return period(c.qualifiers)[0] <= int64(unset.Timestamp)
}

// refusal returns why a signer's first value may not join the values of others, or nil.
func (s *SignerCheck) refusal(a *assertion.Assertion, values []voice) (*v1.WhyNot, error) {
	inTheWay, err := setOrImported(s.Reader.View, values)
	if err != nil {
		return nil, err
	}
	if len(inTheWay) > 0 {
		return s.reportKeeper(a, inTheWay)
	}

	if s.Staged { // its own edition may come to speak for the source
		return nil, nil
	}

	ignored, err := s.Reader.RuleIgnoresSigner(a)
	if err != nil || !ignored || a.Unsets() {
		return nil, err
	}
	return &v1.WhyNot{Reason: v1.ReasonOtherSigner,
		Detail: fmt.Sprintf("%.80q prefers this source, but would ignore the value, because another signing key signs the source's editions", a.Predicate),
		Fix:    "give these writes a source of their own, and list both in prefer"}, nil
}

// setOrImported returns the values that a signer which can still write has set or imported.
func setOrImported(view query.View, values []voice) (kept []voice, _ error) {
	keys := view.Keys()
	for _, v := range values {
		if !keys.MayWrite(v.agent) {
			continue
		}

		keeps := v.complete && keys.Voice(v.Signatures[0].AgentID) == v.agent // who co-signs only agrees
		if !keeps {
			var err error
			keeps, err = view.IsImported(v.Claim)
			if err != nil {
				return nil, err
			}
		}
		if keeps {
			kept = append(kept, v)
		}
		if len(kept) == v1.MaxOwnClaims {
			break
		}
	}
	return kept, nil
}

// reportKeeper words the refusal for values that another signer has set or imported.
func (s *SignerCheck) reportKeeper(a *assertion.Assertion, inTheWay []voice) (*v1.WhyNot, error) {
	why := &v1.WhyNot{Reason: v1.ReasonOtherSigner, Claims: standingClaims(inTheWay)}
	keeper := why.Claims[0].AgentID
	why.Detail = fmt.Sprintf("the signing key %.12s has set or imported %s for this source, which another key cannot replace", keeper.String(), valuesOf(why.Claims))
	why.Fix = adviceOnOtherSigner(why.Claims)
	if s.Imported { // an importer advises once for all its cells
		return why, nil
	}

	more, err := s.adviceOnKeeper(a, inTheWay[0])
	why.Fix += more
	return why, err
}

// adviceOnKeeper names the ways to get all values of the signer that is in a claim's way.
func (s *SignerCheck) adviceOnKeeper(a *assertion.Assertion, keeper voice) (string, error) {
	who := signerOnSource{keeper.agent, a.SourceHash}
	found, known := s.keepers[who]
	if !known {
		var err error
		found, err = s.readKeeper(who)
		if err != nil {
			return "", err
		}
	}

	advice := ""
	if !found.latestImport.IsZero() {
		advice = "; to update all sources of that key's import, sign with the keys of its keyring, or run stemectl source imports undo " + found.latestImport.Short() +
			", and repeat that stemectl import with your key in STEMEDB_SIGNING_KEY, without --edition, and with --timestamp now " +
			"(or, if its rows have dates, with another --confidence, such as 0.99)"
	}
	return advice + fmt.Sprintf("; only if that key is lost, an administrator can name yours as its successor: stemectl keys signing-keys succeed %.12s %s; "+
		"your key then speaks for that key's %s", keeper.agent.String(), a.Signatures[0].AgentID, found.amount), nil
}

// readKeeper reads what a signer has stored for a source, and keeps it for the request's other claims.
func (s *SignerCheck) readKeeper(who signerOnSource) (found keeperRecords, err error) {
	const searchedImports = 5
	page, err := s.Reader.Imports(query.ImportsRequest{Source: &who.source, Limit: searchedImports})
	if err != nil {
		return found, err
	}

	keys := s.Reader.View.Keys()
	for _, made := range page.Imports {
		if made.State != v1.ImportUndone && len(made.Sources) > 0 && keys.Voice(made.Sources[0].AgentID) == who.agent {
			found.latestImport = made.ID
			break
		}
	}

	found.amount, err = s.amountOf(who)
	if err != nil {
		return found, err
	}

	if s.keepers == nil {
		s.keepers = map[signerOnSource]keeperRecords{}
	}
	s.keepers[who] = found
	return found, nil
}

// adviceOnOtherSigner is the remedy for claims of another signer that are in the way.
func adviceOnOtherSigner(claims []v1.StandingClaim) string {
	advice := "write to a source of your own"
	if len(claims) == 0 {
		return advice
	}

	var commands []string
	for _, c := range claims {
		commands = append(commands, "stemectl retract "+c.Hash.Short())
	}
	return advice + ", or have that key or an administrator retract its claims: " + strings.Join(commands, " && ")
}

// amountOf says on how many questions a signer has a claim for a source, as in "3 values".
func (s *SignerCheck) amountOf(who signerOnSource) (string, error) {
	questions := map[assertion.Question]bool{}
	filter := assertion.Filter{Source: &who.source, Agent: &who.agent, Retracted: true}
	complete, err := s.Reader.Walk(filter, max(maxCountedClaims-s.counted, 1), func(c *assertion.Claim) bool {
		s.counted++
		if s.Reader.Sees(c.Subject) {
			questions[questionOf(&c.Assertion)] = true
		}
		return true
	})
	if err != nil {
		return "", err
	}

	amount := fmt.Sprintf("%d values", len(questions))
	if len(questions) <= 1 {
		amount = "1 value"
	}
	if !complete {
		amount += " or more"
	}
	return amount, nil
}

// repeatsStored reports whether a claim is a retry, or co-signs an event. Neither is a new value.
func repeatsStored(r query.Reader, a *assertion.Assertion) (bool, error) {
	stored, err := r.View.Get(a.ContentHash())
	if errors.Is(err, cluster.ErrNotFound) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	return a.Event() != "" || stored.HasVoice(a.Signatures[0].AgentID), nil
}
