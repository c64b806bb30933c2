package corrections

import (
	"errors"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/query"
)

const (
	// maxRead bounds the claims that are read under each name of the question, newest first.
	maxRead = 10_000
	// maxOlder bounds those among them that are older than all claims that a request names by hash.
	maxOlder = 100
)

// planner is one call of Prepare.
type planner struct {
	query.Reader
	v1.CorrectRequest
	judge
	out *v1.CorrectResponse

	// own are the agent's claims on the question that are not withdrawn, newest first.
	own []*assertion.Claim
	// withdrawn are the others, the last in the log first.
	withdrawn []*assertion.Claim
	// lastOnSource is its newest claim from the source of the correction, even if that is withdrawn, or nil.
	lastOnSource *assertion.Claim
	// named are the claims that the request singles out, and targets all that go.
	named, targets []*assertion.Claim
	// staying are those of own that are no targets.
	staying []*assertion.Claim
	// missing are the named hashes without a claim.
	missing []assertion.Hash
}

// Prepare plans a correction. The claims of the request must be valid, and there must be one.
func Prepare(r query.Reader, req v1.CorrectRequest) (*v1.CorrectResponse, error) {
	out := &v1.CorrectResponse{Claims: []v1.PlannedClaim{}, Withdrawn: []v1.CorrectedClaim{}, Index: r.Index()}
	p := planner{Reader: r, CorrectRequest: req, out: out}
	if err := p.readNamed(); err != nil {
		return nil, err
	}
	if err := p.readOwn(); err != nil {
		return nil, err
	}

	current := p.chooseTargets()
	if len(req.Replaces) > 0 && len(p.named) == 0 {
		out.Current = describe(current)
		return out, nil
	}

	if err := p.planClaims(); err != nil {
		return nil, err
	}

	out.Withdrawn = append(out.Withdrawn, describe(p.targets)...)
	for _, hash := range p.missing {
		out.Withdrawn = append(out.Withdrawn, v1.CorrectedClaim{Hash: hash})
	}
	return out, nil
}

func (p *planner) planClaims() error {
	repeated, err := p.earlierResult()
	if err != nil {
		return err
	}
	if repeated != nil {
		p.out.Claims = []v1.PlannedClaim{*repeated}
		return nil
	}

	p.out.Claims, err = p.place()
	if err != nil {
		return err
	}
	if len(p.Replaces) > 0 {
		if err := p.withdrawReturning(); err != nil {
			return err
		}
	}

	for i := range p.out.Claims {
		if err := p.makeItCount(&p.out.Claims[i]); err != nil {
			return err
		}
	}
	return nil
}

// given is the first of the new claims. The others have its subject, predicate and source.
func (p *planner) given() *assertion.Assertion { return &p.Claims[0] }

// asStored returns a planned claim as it will be stored, after all others.
func (p *planner) asStored(planned *v1.PlannedClaim) (*assertion.Claim, error) {
	claim, err := planned.Apply(&p.Claims[planned.Of])
	if err != nil {
		return nil, err
	}
	return &assertion.Claim{Assertion: *claim, Hash: claim.ContentHash(), Commit: assertion.Commit{Position: assertion.EndOfLog()}}, nil
}

// isDated reports whether the author has chosen the timestamp.
func (p *planner) isDated() bool {
	if p.Dated != nil {
		return *p.Dated
	}
	return p.given().Timestamp+assertion.MaxFutureSeconds < p.At
}

// find returns a claim, or nil if it is unknown, erased or not for the reader to see.
func (p *planner) find(hash assertion.Hash) (*assertion.Claim, error) {
	c, err := p.View.Get(hash)
	if errors.Is(err, cluster.ErrNotFound) || errors.Is(err, cluster.ErrErased) {
		return nil, nil
	}
	if err != nil || !p.Sees(c.Subject) || !p.ShowsClaim(&c.Assertion) {
		return nil, err
	}
	return c, nil
}

func (p *planner) readNamed() error {
	for i, hash := range p.Corrects {
		if slices.Contains(p.Corrects[:i], hash) {
			continue
		}

		c, err := p.find(hash)
		if err != nil {
			return err
		}
		if c == nil {
			p.missing = append(p.missing, hash)
			continue
		}
		p.named = append(p.named, c)
	}
	slices.SortFunc(p.named, assertion.NewestFirst)
	return nil
}

// readOwn reads the agent's claims under all names of the question.
func (p *planner) readOwn() error {
	rules, filters, err := p.EveryName(assertion.Question{Subject: p.given().Subject, Predicate: p.given().Predicate})
	if err != nil {
		return err
	}
	p.out.Many = assertion.ManyValued(p.given().Predicate, rules.Description)
	p.judge = judge{predicate: p.given().Predicate, rules: rules, agent: p.AgentID, now: p.At}

	for _, f := range filters {
		f.Agent, f.Superseded = &p.AgentID, true
		older := 0
		complete, err := p.Walk(f, maxRead, func(c *assertion.Claim) bool {
			p.take(c)
			if len(p.named) > 0 && !p.Overrule && !c.Superseded && c.Timestamp < p.named[len(p.named)-1].Timestamp {
				older++
			}
			return older < maxOlder
		})
		if err == nil && !complete && older < maxOlder {
			err = p.readAroundNamed(f)
		}
		if err != nil {
			return err
		}
	}
	slices.SortFunc(p.own, assertion.NewestFirst)
	slices.SortFunc(p.withdrawn, func(a, b *assertion.Claim) int { return b.Commit.Compare(a.Commit.Position) })
	return nil
}

// readAroundNamed is for a history that is too long to read. It adds the claims within a second of each named one,
// among which a correction must keep its place.
func (p *planner) readAroundNamed(f assertion.Filter) error {
	taken := map[assertion.Hash]bool{}
	for _, c := range slices.Concat(p.own, p.withdrawn) {
		taken[c.Hash] = true
	}

	for _, named := range p.named {
		f.AsOf, f.Current = new(named.Timestamp+1), true
		_, err := p.Walk(f, maxRead, func(c *assertion.Claim) bool {
			if !taken[c.Hash] {
				taken[c.Hash] = true
				p.take(c)
			}
			return c.Timestamp+1 >= named.Timestamp
		})
		if err != nil {
			return err
		}
	}
	return nil
}

func (p *planner) take(c *assertion.Claim) {
	// An administrator names the key that has signed one claim, and means its successors too.
	inLine := p.Overrule && c.Keys.Voice(c.Signatures[0].AgentID) == c.Keys.Voice(p.AgentID)
	if !inLine && !c.Owner(p.AgentID) || !p.ShowsClaim(&c.Assertion) {
		return
	}

	if c.SourceHash == p.given().SourceHash && (p.lastOnSource == nil || assertion.NewerClaim(c, p.lastOnSource)) {
		p.lastOnSource = c
	}
	if c.Superseded {
		p.withdrawn = append(p.withdrawn, c)
	} else {
		p.own = append(p.own, c)
	}
}

func describe(claims []*assertion.Claim) (described []v1.CorrectedClaim) {
	for _, c := range claims {
		content := c.Assertion
		content.Signatures = []assertion.Signature{}
		described = append(described, v1.CorrectedClaim{Hash: c.Hash, Claim: &content, Hidden: !c.Visible()})
	}
	return described
}

func hasClaim(claims []*assertion.Claim, hash assertion.Hash) bool {
	return slices.ContainsFunc(claims, func(c *assertion.Claim) bool { return c.Hash == hash })
}

func keep(claims []*assertion.Claim, test func(*assertion.Claim) bool) []*assertion.Claim {
	return slices.DeleteFunc(slices.Clone(claims), func(c *assertion.Claim) bool { return !test(c) })
}
