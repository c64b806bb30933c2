package httpapi

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/text/unicode15"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
)

// ask reads a question and everything that it may be asked with.
func (q *queryString) ask() query.Ask { return q.askOf(q.question()) }

// askForReceipt reads a question to whose answer a receipt may be asked.
func (q *queryString) askForReceipt() query.Ask {
	a := q.ask()
	a.Receipt = q.flag("receipt", false)
	return a
}

// askOf reads how the claims that f selects are to be read.
func (q *queryString) askOf(f assertion.Filter) query.Ask {
	a := query.Ask{Filter: f, Aliases: q.flag("aliases", true)}
	if q.Has("tolerance") {
		var err error
		if a.Grouping.Tolerance, err = lens.ParseTolerance(q.Get("tolerance")); err != nil {
			q.refuse(fault.Invalid("tolerance", err.Error(), "give an absolute number as in 0.5, or a relative one as in 1%"))
		}
	}
	a.Grouping.Hierarchy = q.flag("hierarchy", false)
	switch q.Get("voices") {
	case "", "sources":
	case "agents":
		a.AgentVoices = true
	default:
		q.refuse(fault.Invalid("voices", "neither sources nor agents", "use sources or agents"))
	}
	if q.Has("decay") {
		d, err := assertion.ParseDecay(q.Get("decay"))
		if err != nil {
			q.refuse(err)
		}
		a.Decay = &d
	}
	a.Explain = q.flag("explain", false)
	return a
}

// askParams say how a question is read.
func askParams() []paramDoc {
	return []paramDoc{
		{in: inQuery, name: "aliases", schema: `{"type":"boolean","default":true}`, example: "true",
			description: "Reads the question under every name of its subject; the explanation lists them."},
		{in: inQuery, name: "tolerance", schema: `{"type":"string"}`, example: "1%",
			description: "Numbers this far apart count as one value: a distance (0.5) or a part of the larger magnitude (1%)."},
		{in: inQuery, name: "hierarchy", schema: `{"type":"boolean","default":false}`, example: "false",
			description: "A concept path does not contradict the paths below it, but counts for the strongest of them."},
		{in: inQuery, name: "decay", schema: `{"type":"string"}`, example: "none",
			description: "How evidence ages, for the answer and for how contested it is: class, none, or a half-life as in 180d. Default: as the predicate's schema says; without one, only Community and Anecdotal claims that were not imported fade, and status and conflict_score ignore age."},
		{in: inQuery, name: "voices", schema: `{"type":"string","enum":["sources","agents"],"default":"sources"}`, example: "sources",
			description: "What is one voice: a source, however many agents read it, or each agent on each source."},
		{in: inQuery, name: "explain", schema: `{"type":"boolean","default":false}`, example: "true",
			description: "Lists the voices behind the answer with what each weighs."},
	}
}

// receiptParam asks for a receipt.
func receiptParam() []paramDoc {
	return []paramDoc{{in: inQuery, name: "receipt", schema: `{"type":"boolean","default":false}`, example: "true",
		description: "Adds the node's signed statement of the answer with the claims that it follows from, at most 1000; `stemectl answer verify-receipt` checks it without a node."}}
}

// lens reads the parameter lens.
func (q *queryString) lens() lens.Lens {
	if !q.Has("lens") {
		return query.ParsedDefaultLens
	}
	l, err := query.ParseLens(q.Get("lens"))
	if errors.Is(err, lens.ErrUnknownLens) {
		q.refuse(&fault.Error{Code: v1.CodeUnknownLens, Field: "lens", Detail: err.Error(), Fix: "see /v1/lenses"})
	} else if err != nil {
		q.refuse(fault.Invalid("lens", err.Error(), "name filters first and one resolving lens last, as in epoch,recency"))
	}
	return l
}

func lensParamDoc() paramDoc {
	return paramDoc{in: inQuery, name: "lens", schema: `{"type":"string","default":"default"}`, example: "skeptic",
		description: "The lens that ranks the values. It outranks the standing rules of the predicates. Without it, or with `default`, those apply, and otherwise the skeptic."}
}

// question reads subject and predicate where both must be given exactly.
func (q *queryString) question() assertion.Filter {
	f := q.exactSubject()
	f.Predicate = unicode15.NFC(q.Get("predicate"))
	if f.Predicate == "" {
		q.refuse(missing("predicate", "name one predicate: a question is a subject and a predicate"))
	}
	q.narrow(&f)
	return f
}

// subjectOnly reads a subject that must be given exactly, for answers about
// several predicates of it.
func (q *queryString) subjectOnly() assertion.Filter {
	f := q.exactSubject()
	q.narrow(&f)
	return f
}

// exactSubject reads one name, of which a final * is a part.
func (q *queryString) exactSubject() assertion.Filter {
	f := assertion.Filter{Subject: unicode15.NFC(q.Get("subject"))}
	if f.Subject == "" || q.wholeScope {
		q.refuse(missing("subject", "name one subject: a question is a subject and a predicate"))
	}
	return f
}

// selection reads every filter; none is required.
func (q *queryString) selection() assertion.Filter {
	f := assertion.Filter{Subject: unicode15.NFC(q.Get("subject")), Predicate: unicode15.NFC(q.Get("predicate"))}
	if prefix, ok := strings.CutSuffix(f.Subject, "*"); ok {
		f.Subject, f.SubjectPrefix = prefix, true
	}
	for _, name := range []string{"subject", "predicate"} {
		if q.Has(name) && q.Get(name) == "" {
			q.refuse(fault.Invalid(name, "empty", "name one, or leave the parameter out"))
		}
	}
	q.narrow(&f)
	return f
}

func questionParams() []paramDoc {
	return []paramDoc{
		{in: inQuery, name: "subject", schema: nameSchema, required: true, example: "Semaglutide", description: "Exact."},
		{in: inQuery, name: "predicate", schema: nameSchema, required: true, example: "nausea_rate", description: "Exact."},
	}
}

// narrow reads the filters other than subject and predicate into f.
func (q *queryString) narrow(f *assertion.Filter) {
	if q.Has("lifecycle") {
		for _, name := range strings.Split(q.Get("lifecycle"), ",") {
			stage, err := assertion.ParseLifecycle(name)
			if err != nil {
				q.refuse(fault.Invalid("lifecycle", err.Error(), "separate several by commas"))
			}
			f.Lifecycles = append(f.Lifecycles, stage)
		}
	}
	if q.Has("source_class") {
		class, err := assertion.ParseSourceClass(q.Get("source_class"))
		if err != nil {
			q.refuse(fault.Invalid("source_class", err.Error(), ""))
		}
		f.SourceClass = &class
	}
	f.Epoch, f.Source = q.hash("epoch"), q.hash("source_hash")
	if q.Has("source") {
		if q.Get("source") == "" || f.Source != nil {
			q.refuse(fault.Invalid("source", "empty, or given together with source_hash", "name the source by its text or by its hash"))
		}
		f.Source = new(assertion.Hash(blake3.Sum256([]byte(q.Get("source")))))
	}
	f.Agent = q.agent("")
	f.AsOf = q.asOf()
	if q.Has("include") {
		q.include(f)
	}
	if q.Has("min_confidence") {
		least, err := strconv.ParseFloat(q.Get("min_confidence"), 64)
		if err != nil || math.IsNaN(least) || least < 0 || least > 1 {
			q.refuse(fault.Invalid("min_confidence", "not a number from 0 to 1", "give a number from 0 to 1"))
		}
		f.MinConfidence = least
	}
}

// include reads which claims are shown that are left out otherwise.
func (q *queryString) include(f *assertion.Filter) {
	for _, what := range strings.Split(q.Get("include"), ",") {
		switch what {
		case "superseded":
			f.Superseded = true
		case "retracted":
			f.Retracted = true
		case "quarantined":
			f.Quarantined = true
		default:
			q.refuse(fault.Invalid("include", fmt.Sprintf("%.40q cannot be included", what), "use superseded, retracted, quarantined, or several separated by commas"))
		}
	}
}

func filterParams() []paramDoc {
	return []paramDoc{
		{in: inQuery, name: "lifecycle", schema: `{"type":"string"}`, example: "Proposed,Approved",
			description: "Current stages, separated by commas. Default: all but Deprecated and Rejected."},
		{in: inQuery, name: "epoch", schema: hashSchema, description: "Claims of this epoch."},
		{in: inQuery, name: "source_class", schema: `{"type":"string"}`, example: "Clinical", description: "Claims of this source class."},
		{in: inQuery, name: "agent_id", schema: hashSchema, description: "Claims that this agent signed."},
		{in: inQuery, name: "source_hash", schema: hashSchema, description: "Claims on this source. A plain list of claims leaves out the texts that only have its name."},
		{in: inQuery, name: "source", schema: nameSchema, description: "Claims on the source with this text, such as a URL, and those of the texts with this name; instead of `source_hash`."},
		{in: inQuery, name: "min_confidence", schema: `{"type":"number","minimum":0,"maximum":1}`, example: "0.5",
			description: "Least stated confidence, before decay."},
		{in: inQuery, name: "include", schema: `{"type":"string"}`, example: "superseded,retracted,quarantined",
			description: "Shows superseded claims, claims on retracted sources, quarantined claims, or several of these."},
	}
}

// briefParams are the parameters of routes that give short answers.
func briefParams() []paramDoc {
	return slices.Concat([]paramDoc{lensParamDoc()}, filterParams(), shortAskParams(), pastParams(), listParams(), []paramDoc{cursorParam()})
}

// shortAskParams are askParams for routes whose answers have no explanation.
func shortAskParams() []paramDoc {
	return slices.DeleteFunc(askParams(), func(p paramDoc) bool { return p.name == "explain" })
}
