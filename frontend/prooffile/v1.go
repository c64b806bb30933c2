package prooffile

import (
	"bytes"
	"cmp"
	_ "embed"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"html/template"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// Version 1 of the proof. Once it is released, no change here or in v1.html may change its output.

//go:embed v1.html
var v1Source string

// page is what v1.html shows.
type page struct {
	*v1.ReceiptStatement
	NodeKey assertion.AgentID
	// Text is the answer, Word its verdict, and Meaning explains that.
	Text, Word, Meaning string
	Decided             string
	Conditions          []string
	Values              []*valueGroup
	Embedded            template.HTML
}

// valueGroup is the claims that give one value in the same words.
type valueGroup struct {
	Text     string
	IsAnswer bool
	Claims   []claimLine
}

type claimLine struct {
	*v1.Assertion
	Source, Address, Quote string
	Notes                  []string
}

var verdicts = map[string][2]string{
	"confirmed":     {"Confirmed", "Several independent sources support this answer, and none contradicts it."},
	"single_source": {"Single source", "One independent source supports this answer, and none contradicts it."},
	"leading":       {"Leading", "The sources disagree, but this answer has clearly more support."},
	"disputed":      {"Disputed", "The sources disagree, and there is substantial support against this answer."},
	"tied":          {"Tied", "The evidence does not separate these values."},
	"settled":       {"Settled", "This answer was decided, as recorded below."},
	"challenged":    {"Challenged", "This answer was decided, but a later claim contradicts the decision."},
	"none":          {"No answer", "No claim answers this question."},
}

func renderV1(c *content, raw []byte) ([]byte, error) { return execute(v1Source, newPage(c, raw)) }

func newPage(c *content, raw []byte) page {
	s := &c.Receipt.Statement
	p := page{ReceiptStatement: s, NodeKey: c.Receipt.NodeKey, Text: s.Answer.Text, Conditions: conditions(s), Values: valueGroups(c),
		Word: cmp.Or(verdicts[s.Answer.Verdict][0], s.Answer.Verdict, s.Answer.Status), Meaning: verdicts[s.Answer.Verdict][1]}
	if p.Text == "" && s.Answer.Object != nil { // a receipt before version 3
		p.Text = valueText(s, *s.Answer.Object, false)
	}
	if s.Settled != nil && s.Version >= 3 {
		p.Decided = valueText(s, s.Settled.Value, s.Settled.Denied)
		for _, v := range s.Settled.Also {
			p.Decided += ", " + valueText(s, v.Value, v.Denied)
		}
	}
	if slices.ContainsFunc(c.Receipt.Evidence.Rulings, func(r assertion.Ruling) bool { return r.Abandoned }) {
		p.Meaning = "This answer was decided, but the question has no sources left."
	} else if slices.ContainsFunc(c.Receipt.Evidence.Rulings, func(r assertion.Ruling) bool { return r.Lapsed || r.Dropped || r.Weakened }) {
		p.Meaning = "This answer was decided, but a source behind the decision no longer says the same."
	} else if slices.ContainsFunc(c.Receipt.Evidence.Rulings, func(r assertion.Ruling) bool { return r.Compared && r.Opposed || r.Changed || r.Repeated }) {
		p.Meaning = "This answer was decided, but a source has contradicted it since."
	} else if slices.ContainsFunc(c.Receipt.Evidence.Rulings, func(r assertion.Ruling) bool { return r.Opposed }) {
		p.Meaning = "This answer was decided, but more sources contradict it now than did then."
	} else if slices.ContainsFunc(c.Receipt.Evidence.Rulings, func(r assertion.Ruling) bool { return r.Regrouped }) {
		p.Meaning = "This answer was decided, but its row has since been split or merged."
	}
	const lineLength = 76
	lines := slices.Collect(slices.Chunk(base64.StdEncoding.AppendEncode(nil, raw), lineLength))
	p.Embedded = template.HTML(bytes.Join(lines, []byte("\n"))) //nolint:gosec // base64 has no markup, and + must stay as it is
	return p
}

func execute(source string, data any) ([]byte, error) {
	t, err := template.New("").Funcs(template.FuncMap{"text": visible, "day": day, "moment": moment, "short": short}).
		Parse(strings.ReplaceAll(source, "\r\n", "\n"))
	var out bytes.Buffer
	if err == nil {
		err = t.Execute(&out, data)
	}
	if err != nil {
		return nil, fmt.Errorf("write the proof: %w", err)
	}
	return out.Bytes(), nil
}

// conditions lists what was asked besides the question, since a filter can change the answer.
func conditions(s *v1.ReceiptStatement) (lines []string) {
	for _, name := range slices.Sorted(maps.Keys(s.Parameters)) {
		value, _ := json.Marshal(s.Parameters[name]) // it was read from JSON
		if seconds, ok := s.Parameters[name].(float64); ok && (name == "as_of" || name == "known_at") && seconds >= 0 && seconds < 1<<53 {
			value = []byte(moment(uint64(seconds)))
		}
		lines = append(lines, strings.ReplaceAll(name, "_", " ")+": "+strings.Trim(string(value), `"`))
	}
	return lines
}

// valueGroups puts the answer's value first, and the others by their newest claims.
func valueGroups(c *content) (groups []*valueGroup) {
	s, names := &c.Receipt.Statement, map[assertion.Hash]string{}
	for _, name := range c.SourceNames {
		names[client.SourceHash(name)] = name
	}
	type voice struct {
		source assertion.Hash
		agent  assertion.AgentID
	}
	type statement struct {
		value  assertion.ObjectValue
		denies bool
	}
	byValue, newest := map[statement]*valueGroup{}, map[voice]uint64{}
	for i := range c.Receipt.Evidence.Claims { // newest first
		claim := &c.Receipt.Evidence.Claims[i]
		line, denies := describe(s, claim, names[claim.SourceHash])
		if len(claim.Signatures) > 0 {
			who := voice{claim.SourceHash, claim.Signatures[0].AgentID}
			newest[who] = max(newest[who], claim.Timestamp)
			if newest[who] > claim.Timestamp {
				line.Notes = append(line.Notes, "this source has a later claim here")
			}
		}
		key := statement{claim.Object, denies}
		if byValue[key] == nil {
			group := &valueGroup{Text: valueText(s, claim.Object, denies), IsAnswer: s.Answer.Object != nil && key == statement{*s.Answer.Object, s.Answer.Denied}}
			byValue[key] = group
			if group.IsAnswer {
				groups = slices.Insert(groups, 0, group)
			} else {
				groups = append(groups, group)
			}
		}
		byValue[key].Claims = append(byValue[key].Claims, line)
	}
	return groups
}

// describe says who has stated a claim, and what limits it. name is that of its source, if it is known.
func describe(s *v1.ReceiptStatement, claim *v1.Assertion, name string) (line claimLine, denies bool) {
	var metadata map[string]any
	_ = json.Unmarshal(claim.SourceMetadata, &metadata) // what is no object says nothing
	cited := func(fields ...string) string {
		for _, field := range fields {
			if text, _ := metadata[field].(string); text != "" {
				return text
			}
		}
		return ""
	}
	line = claimLine{Assertion: claim, Quote: cited("quote", "quotation"),
		Source: cmp.Or(cited("title"), name, cited("source", "name", "url", "uri"), "Source "+short(claim.SourceHash))}
	if address := cmp.Or(cited("url", "uri", "doi"), name); address != line.Source {
		line.Address = address
	}
	note := func(applies bool, text string) {
		if applies {
			line.Notes = append(line.Notes, text)
		}
	}
	q := claim.Signed().Qualifiers()
	if q.From != nil {
		note(true, "holds from "+bound(*q.From))
	}
	if q.Until != nil {
		note(true, "holds until "+bound(*q.Until))
	}
	note(cited("note") != "", cited("note"))
	note(metadata["synthetic"] == true, "marked as synthetic")
	note(claim.Subject != s.Subject, "stated of "+claim.Subject)
	note(claim.Predicate != s.Predicate, "stated as "+claim.Predicate)
	note(len(claim.DerivedFrom) > 0, "derived from other claims")
	note(claim.Superseded, "retracted or replaced")
	note(claim.SourceRetracted, "its source is retracted")
	note(claim.Lifecycle == assertion.Deprecated, "deprecated")
	note(claim.Lifecycle == assertion.Rejected, "rejected")
	note(claim.Review == "pending" || claim.Review == "rejected", "in quarantine")
	note(claim.SignatureVersion == 1, "its signature does not cover the value")
	note(claim.SignatureValid != nil && !*claim.SignatureValid, "its signature is not valid")
	return line, q.Denies
}

func valueText(s *v1.ReceiptStatement, value assertion.ObjectValue, denied bool) (text string) {
	if n, ok := value.Number(); ok {
		text = strconv.FormatFloat(n, 'f', -1, 64)
		if size := math.Abs(n); size != 0 && (size < 1e-6 || size >= 1e15) {
			text = strconv.FormatFloat(n, 'g', -1, 64)
		}
		if d := s.Description; d != nil && !d.Removed && d.Unit != "" && d.Unit != "1" {
			text += " " + d.Unit
		}
	} else if name, ok := value.Reference(); ok {
		text = cmp.Or(map[string]string{"stemedb:none": "none", "stemedb:unknown": "unknown"}[name], name)
	} else {
		text = cmp.Or(value.String(), "(empty)")
	}
	if denied {
		return "not " + text
	}
	return text
}

// visible spells out the characters that are invisible or reorder their surroundings, and puts a text
// on one line. The ranges are listed here, because the tables of package unicode change.
func visible(text string) string {
	var out strings.Builder
	for _, r := range text {
		switch {
		case r == '\n' || r == '\r' || r == '\t':
			out.WriteByte(' ')
		case r < 0x20, 0x7f <= r && r <= 0x9f, r == 0x61c, r == 0x200b, r == 0x200e, r == 0x200f, 0x2028 <= r && r <= 0x202e,
			r == 0x2060, 0x2066 <= r && r <= 0x2069, r == 0xfeff, 0xe0000 <= r && r <= 0xe007f:
			fmt.Fprintf(&out, "[%U]", r)
		default:
			out.WriteRune(r)
		}
	}
	return out.String()
}

func short(id fmt.Stringer) string { return id.String()[:12] }

func day(unix uint64) string { return time.Unix(int64(unix), 0).UTC().Format("2 Jan 2006") }

func moment(unix uint64) string {
	return time.Unix(int64(unix), 0).UTC().Format("2 January 2006, 15:04:05 UTC")
}

func bound(unix int64) string {
	return strings.TrimSuffix(time.Unix(unix, 0).UTC().Format("2 Jan 2006, 15:04:05 UTC"), ", 00:00:00 UTC")
}
