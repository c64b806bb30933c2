package kindtest

import (
	"fmt"
	"math/rand/v2"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

const (
	// The first example is dated Start, and each further one Tick seconds later.
	Start, Tick uint64 = 1_800_000_000, 10
	// Team is the prefix of all subjects but one.
	Team = "team/"
	// Mentioned is the subject that most texts of the examples name.
	Mentioned = "team/loft"
)

// Subjects are all that the examples are about, sorted. Callers must not change them.
var Subjects = []string{"other/barn", "team/attic", "team/cellar", "team/garret", "team/loft", "team/shed"}

// Predicates are all that the examples use, sorted. Callers must not change them.
var Predicates = []string{"area", "city", "floor", "rent", "size"}

// Example is one entry of the log.
type Example struct {
	// Name is unique.
	Name  string
	Entry assertion.Entry
	// Kind is that of the entry, except that new signatures of a claim are a cosignature.
	Kind assertion.Kind
}

// Source is the hash of one of the sources: lease, advert, survey, register, blog, mirror or rumour.
func Source(name string) assertion.Hash { return blake3.Sum256([]byte(name)) }

// story collects the examples.
type story []Example

func (s *story) now() uint64 { return Start + Tick*uint64(len(*s)) }

func (s *story) add(name string, e assertion.Entry) { *s = append(*s, Example{name, e, e.Kind()}) }

// signed adds an entry that one key signs.
func (s *story) signed(name, signer string, e interface {
	assertion.Entry
	Sign(assertion.PrivateKey)
	Hash() assertion.Hash
}) assertion.Hash {
	e.Sign(claimtest.Key(signer))
	s.add(name, e)
	return e.Hash()
}

// claim is signed by a key that is named like its source, unless it is edited to have a signature.
func (s *story) claim(subject, predicate string, value assertion.ObjectValue, source string, edits ...func(*assertion.Assertion)) *assertion.Assertion {
	a := &assertion.Assertion{Subject: subject, Predicate: predicate, Object: value, Confidence: 0.9,
		SourceClass: assertion.Expert, SourceHash: Source(source), Timestamp: s.now()}
	for _, edit := range edits {
		edit(a)
	}
	if a.Signatures == nil {
		a.Sign(claimtest.Key(source), s.now())
	}
	return a
}

// says adds a claim.
func (s *story) says(source, subject, predicate string, value assertion.ObjectValue, edits ...func(*assertion.Assertion)) *assertion.Assertion {
	a := s.claim(subject, predicate, value, source, edits...)
	s.add(fmt.Sprintf("the %s says %s %s %s", source, subject, predicate, value), a)
	return a
}

func (s *story) supersession(of *assertion.Assertion, how assertion.SupersessionType) *assertion.Supersession {
	return &assertion.Supersession{Superseded: of.ContentHash(), Type: how, Reason: "unlike " + Mentioned, Timestamp: s.now()}
}

// step adds a step of an import of the register.
func (s *story) step(name, id string, action assertion.ImportAction, hashes ...assertion.Hash) assertion.Hash {
	return s.signed(name, "register", &assertion.ImportStep{Import: Source(id), Source: Source("register"), Action: action, Hashes: hashes,
		File: Mentioned + " rents.csv", Timestamp: s.now()})
}

func byAdmin(e assertion.Entry) assertion.Entry {
	return &assertion.Admitted{Entry: e, Admission: assertion.Admission{Authority: "admin"}}
}

// Examples returns new examples, in an order in which an empty index stores every one.
func Examples() []Example {
	s, number, text := new(story), assertion.Number, assertion.Text
	by := func(signer string) func(*assertion.Assertion) {
		return func(a *assertion.Assertion) { a.Sign(claimtest.Key(signer), a.Timestamp) }
	}
	spring := s.signed("an epoch", "advert", &assertion.Epoch{Name: "spring", Timestamp: s.now()})
	lease := s.says("lease", "team/loft", "rent", number(700))
	advert := s.says("advert", "team/loft", "rent", number(800), func(a *assertion.Assertion) { a.Epoch = &spring })
	s.says("lease", "other/barn", "rent", number(300))
	barn := s.says("advert", "other/barn", "rent", number(350))
	s.says("survey", "team/attic", "rent", number(900))
	floor := s.says("survey", "team/attic", "floor", number(3))
	s.says("lease", "team/loft", "area", number(40))
	s.says("advert", "team/loft", "size", number(45))
	cellar := s.says("advert", "team/cellar", "size", number(12))
	s.says("lease", "team/loft", "city", text("Ghent"))
	gand := s.says("advert", "team/loft", "city", text("Gand"))
	shed := s.says("register", "team/shed", "rent", number(100))
	s.says("advert", "team/shed", "rent", number(120))
	s.says("register", "team/shed", "floor", number(0), func(a *assertion.Assertion) { a.Timestamp -= 10 * 365 * 24 * 60 * 60 })
	s.says("advert", "team/shed", "floor", number(1))
	s.says("survey", "team/attic", "floor", number(2), by("heir"))
	s.says("rumour", "other/barn", "floor", number(9))
	original := s.claim("team/cellar", "rent", number(50), "survey")
	for _, source := range []string{"blog", "mirror"} {
		s.says(source, "team/cellar", "rent", number(50), func(a *assertion.Assertion) { a.DerivedFrom = []assertion.Hash{original.ContentHash()} })
	}

	cosigned := *lease
	cosigned.Signatures = nil
	by("survey")(&cosigned)
	*s = append(*s, Example{"a cosignature", &cosigned, assertion.KindCosignature})
	s.signed("a vote", "survey", &assertion.Vote{AssertionHash: lease.ContentHash(), Weight: 1, Timestamp: s.now()})
	s.signed("a vote of a thief", "rumour", &assertion.Vote{AssertionHash: barn.ContentHash(), Weight: 1, Timestamp: s.now()})
	s.signed("an epoch that replaces one", "advert", &assertion.Epoch{Name: "summer in " + Mentioned, Supersedes: &spring, SupersessionType: assertion.Replaces, Timestamp: s.now()})
	s.signed("a retraction", "advert", s.supersession(advert, assertion.Retracts))
	s.signed("a restoration", "advert", s.supersession(advert, assertion.Restores))
	s.add("a transition", s.claim(barn.Subject, barn.Predicate, barn.Object, "advert", func(a *assertion.Assertion) {
		a.ParentHash, a.Lifecycle = new(barn.ContentHash()), assertion.Rejected
	}))
	corrected, replaced := s.claim("team/cellar", "size", number(14), "advert"), s.supersession(cellar, assertion.Replaces)
	replaced.By = new(corrected.ContentHash())
	replaced.Sign(claimtest.Key("advert"))
	s.add("a correction", &assertion.Correction{Claim: corrected, Supersessions: []*assertion.Supersession{replaced}})
	s.add("a transaction", &assertion.Transaction{Claims: []*assertion.Assertion{s.claim("team/cellar", "rent", number(90), "blog")},
		Admissions: make([]assertion.Admission, 1), Checked: 1 << 40}) // so that it holds at any place in a log
	suspect := s.claim("team/attic", "rent", number(1), "blog")
	s.add("a quarantined claim", &assertion.Admitted{Entry: suspect, Admission: assertion.Admission{Quarantine: true, Findings: []assertion.Finding{{Code: "pattern"}}}})
	s.add("a review", &assertion.QuarantineReview{Claim: suspect.ContentHash(), Approved: true, Reviewer: "admin", Reason: "as cheap as " + Mentioned})

	s.add("a source", &assertion.Source{Hash: Source("lease"), Title: "The lease of " + Mentioned, Content: "lease"})
	s.add("a retracted source", &assertion.SourceStatus{Source: Source("lease"), Retracted: true, Reason: "not about " + Mentioned})
	s.add("a reinstated source", &assertion.SourceStatus{Source: Source("lease"), Reason: "genuine"})

	s.add("a decision", &assertion.Settlement{Subject: "team/loft", Predicate: "rent", Value: new(number(700)), Reason: "the lease"})
	s.add("a decision without claims", &assertion.Settlements{Reason: "smaller than " + Mentioned,
		Decisions: []assertion.ConditionalSettlement{{Subject: "team/garret", Predicate: "size", Value: new(number(8))}}})
	s.add("a decision with an end", &assertion.Settlement{Subject: "team/garret", Predicate: "size", Value: new(number(9)), ValidUntil: 4_000_000_000, Reason: "until it is measured"})
	s.add("a reopening", &assertion.Settlement{Subject: "team/loft", Predicate: "rent", Reason: "in doubt"})

	s.add("an alias", &assertion.Alias{Name: "team/attic", Canonical: "team/loft"})
	s.add("an alias of an alias", &assertion.Alias{Name: "team/garret", Canonical: "team/attic"})
	s.add("an alias is removed", &assertion.Alias{Name: "team/attic", Canonical: "team/loft", Removed: true})
	s.add("the other alias is removed", &assertion.Alias{Name: "team/garret", Canonical: "team/attic", Removed: true})
	s.add("an alias of a value", &assertion.Alias{Name: "Gand", Canonical: "Ghent"})
	s.add("the alias of a value is removed", &assertion.Alias{Name: "Gand", Canonical: "Ghent", Removed: true})
	s.add("an alias for one predicate", &assertion.Alias{Name: "Gand", Canonical: "Ghent", Predicate: "city"})
	s.add("the alias for one predicate is removed", &assertion.Alias{Name: "Gand", Canonical: "Ghent", Predicate: "city", Removed: true})
	s.add("a predicate with an alias", &assertion.Schema{Name: "area", Aliases: []string{"size"}, Values: assertion.ValuesOne, Type: assertion.TypeNumber, Unit: "m2"})
	s.add("a predicate loses its alias", &assertion.Schema{Name: "area", Description: "as of " + Mentioned, Values: assertion.ValuesOne})

	added := s.step("an import", "first", assertion.ImportAdded, shed.ContentHash())
	s.step("an import is undone", "first", assertion.ImportUndo, added)
	s.step("an import restores a claim", "second", assertion.ImportRestored, shed.ContentHash())
	gone := s.step("an import misses a claim", "third", assertion.ImportGone, shed.ContentHash())
	edition := s.step("an edition", "third", assertion.ImportEdition, gone)
	s.step("an edition is undone", "third", assertion.ImportUndo, edition)

	succession := &assertion.Succession{Timestamp: s.now()}
	succession.Sign(claimtest.Key("survey"), claimtest.Key("heir"))
	s.add("a succession", succession)
	s.add("a revocation", byAdmin(&assertion.Revocation{AgentID: claimtest.Agent("rumour"), Timestamp: s.now(), After: new(assertion.LogPoint)}))
	s.signed("a key revokes itself", "mirror", &assertion.Revocation{Timestamp: s.now()})

	s.signed("an endorsement", "lease", &assertion.Endorsement{Endorsed: claimtest.Agent("advert"), Weight: 1, Timestamp: s.now()})
	s.add("a label", &assertion.Label{Subject: "team/loft", Predicate: "rent", Object: number(700)})
	s.add("seeds", &assertion.Seeds{Agents: []assertion.AgentID{claimtest.Agent("lease")}})
	s.add("trust", &assertion.Computed{Of: assertion.KindTrust, Index: 1, Data: []byte("scores")})
	s.add("truth", &assertion.Computed{Of: assertion.KindTruth, Index: 1, Data: []byte("a model")})

	s.add("a node's key", &assertion.NodeKey{NodeID: "node1", Key: claimtest.Agent("node")})
	s.add("a clock", new(assertion.Clock))
	s.add("an API key", &assertion.APIKey{ID: "reader", Revision: 1, Name: "for " + Mentioned, Role: assertion.RoleReadOnly, Secret: Source("secret"), CreatedAt: s.now()})
	s.add("a sign-out", &assertion.SignOut{Identity: "reader", Through: s.now()})
	s.add("a setting of expiry", &assertion.Expiry{Seconds: 1 << 30, Prefixes: []string{"other/"}})
	s.add("a horizon", &assertion.Horizon{Index: 1, Time: Start - 1})
	s.add("the basis of a stage", &assertion.Publication{Stage: Source("stage"), Bases: []assertion.Basis{{Source: Source("register")}}})
	s.add("an act", &assertion.AuditEvent{ID: "act", At: s.now(), By: assertion.Actor{Type: assertion.ActorOperator, ID: "operator"},
		Node: "node1", Topic: assertion.ActLabel, Action: "create", Subject: Mentioned})

	retraction := s.supersession(gand, assertion.Retracts)
	retraction.Sign(claimtest.Key("advert"))
	s.add("the tombstone of a retraction", assertion.TombstoneOf(retraction))
	s.add("the tombstone of an original", &assertion.Tombstone{Of: "assertion", Hash: original.ContentHash(), Timestamp: original.Timestamp, Signatures: original.Signatures})
	s.add("an erasure", &assertion.Erasure{ID: "erasure", Reason: "on request", Claims: []assertion.Hash{floor.ContentHash()}})
	return *s
}

// Shuffled returns the Examples for the seed 0. For another seed, the claims at their beginning are
// followed by a random choice of examples, some of which an index refuses or has already.
func Shuffled(seed uint64) []Example {
	examples := Examples()
	if seed == 0 {
		return examples
	}
	claims := 0
	for examples[claims].Kind != assertion.KindCosignature {
		claims++
	}
	random, history := rand.New(rand.NewPCG(seed, 0)), examples[:claims:claims]
	for range len(examples) {
		history = append(history, examples[claims+random.IntN(len(examples)-claims)])
	}
	return history
}

// Record returns the kind of the first record that an example leaves in an index. It differs from Kind
// for the kinds that exist in commands only.
func (e Example) Record() assertion.Kind {
	switch entry := e.Entry.(type) {
	case *assertion.Admitted:
		return entry.Entry.Kind()
	case *assertion.Correction, *assertion.Transaction:
		return assertion.KindAssertion
	case *assertion.Settlements:
		return assertion.KindSettlement
	}
	return e.Kind
}
