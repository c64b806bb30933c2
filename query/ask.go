package query

import (
	"math"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
)

// Ask is a question, or a selection of claims, and how it is to be read.
type Ask struct {
	Filter assertion.Filter
	// Aliases reads the question under every name of its subject.
	Aliases bool
	// Grouping counts values as one if they differ only in a way that the reader does not mind.
	Grouping lens.Grouping
	// AgentVoices counts every signer on a source as a voice, instead of the source as one.
	AgentVoices bool
	// Decay, if not nil, is how evidence ages.
	Decay *assertion.Decay
	// Explain lists the voices behind the answer.
	Explain bool
	// Receipt asks for the node's signed statement of the answer.
	Receipt bool
	// OmitPrevious leaves the values that held before and the suggestions out of an answer, and spares reading them.
	OmitPrevious bool

	// Scan is how many claims are read at most where sums do not answer; 0 is v1.MaxScannedClaims.
	Scan int
	// WithSources asks for the claims that name the sources of an answer.
	WithSources bool
	// Terse is lens.Input.Terse. It also leaves the parameters out of the explanation.
	Terse bool
	// EverySource asks for those of every source, and not only of the strongest.
	EverySource bool

	// lens is that of the request, or nil if the question is read for none.
	lens lens.Lens
	// skippedWays lets tests compare the ways of reading a question, by leaving out the first few.
	skippedWays int
}

// About returns the Ask for another question, read in the same way.
func (a Ask) About(subject, predicate string) Ask {
	a.Filter.Subject, a.Filter.SubjectPrefix, a.Filter.Predicate = subject, false, predicate
	return a
}

// Narrowed reports whether f selects less than all visible claims on its
// question, so that aggregates cannot answer for it.
func Narrowed(f assertion.Filter) bool {
	return f.Lifecycles != nil || f.Epoch != nil || f.SourceClass != nil || f.Agent != nil || f.Source != nil || f.MinConfidence > 0 ||
		f.AsOf != nil || f.Superseded || f.Retracted || f.Quarantined
}

// decisionsApply reports whether decisions and preferred sources override the lens. They do unless the
// reader asks what somebody said: a source, a class of sources or an agent.
func (a Ask) decisionsApply() bool {
	return a.Filter.Source == nil && a.Filter.SourceClass == nil && a.Filter.Agent == nil
}

// Forever is the bound on time that leaves nothing out.
const Forever = math.MaxUint64

// Until is the last second that counts for an as_of, which may be nil.
func Until(asOf *uint64) uint64 {
	if asOf == nil {
		return Forever
	}
	return *asOf
}

// Under selects the visible claims on a predicate ("" for any) of subjects with a prefix.
func Under(prefix, predicate string) assertion.Filter {
	return assertion.Filter{Subject: prefix, SubjectPrefix: prefix != "", Predicate: predicate}
}

// parameters are what was asked for besides the question, for the explanation.
func parameters(a Ask, r Reader) map[string]any {
	if a.Terse {
		return nil
	}
	f, p := a.Filter, map[string]any{}
	set := func(name string, given bool, value any) {
		if given {
			p[name] = value
		}
	}
	set("lifecycle", f.Lifecycles != nil, f.Lifecycles)
	set("epoch", f.Epoch != nil, f.Epoch)
	set("source_class", f.SourceClass != nil, f.SourceClass)
	set("agent_id", f.Agent != nil, f.Agent)
	set("source_hash", f.Source != nil, f.Source)
	set("min_confidence", f.MinConfidence > 0, f.MinConfidence)
	set("as_of", f.AsOf != nil, f.AsOf)
	set("known_at", r.KnownAt != nil, r.KnownAt)
	set("include_superseded", f.Superseded, true)
	set("include_retracted", f.Retracted, true)
	set("include_quarantined", f.Quarantined, true)
	set("tolerance", a.Grouping.Tolerance != lens.Tolerance{}, a.Grouping.Tolerance.String())
	set("hierarchy", a.Grouping.Hierarchy, true)
	set("voices", a.AgentVoices, "agents")
	if a.Decay != nil {
		set("decay", true, a.Decay.String())
	}
	return p
}
