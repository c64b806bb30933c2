package kindtest

import (
	"fmt"
	"time"

	"github.com/stemedb/stemedb/assertion"
)

// The operations in this file take several writes that would hardly ever come in this order by chance. They leave out
// what a profile excludes.

// relapse lets a source contradict a decision, agree with it, and contradict it again as it did at first. In between
// it may give more values than expiry keeps.
func (h *History) relapse() {
	c, decided := h.earlier(), h.value()
	if decided == c.Object || h.weights["decision"] == 0 {
		return
	}

	var between []assertion.ObjectValue
	if h.weights["many updates"] > 0 && h.Random.OneIn(3) {
		for i := range 16 {
			between = append(between, assertion.Number(float64(1000+i)))
		}
	}

	date := h.now() - uint64(len(between)) - 5
	says := func(values ...assertion.ObjectValue) {
		var claims []claim
		for _, value := range values {
			s := h.plain(cell{c.Subject, c.Predicate, c.source})
			s.signer, s.Confidence, s.SourceClass, s.Timestamp = c.signer, c.Confidence, c.SourceClass, date
			s.values, s.complete = []assertion.ObjectValue{value}, h.weights["set"] > 0
			claims = append(claims, h.signed(s)...)
			date++
		}
		if h.write(fmt.Sprintf("%s signs %v, one a second up to %d", c.signer, claims, date-1), asEntries(claims)...) {
			h.claims = append(h.claims, claims[0])
		}
	}

	says(c.Object)
	s := &assertion.Settlement{Subject: c.Subject, Predicate: c.Predicate, Value: &decided, Reason: h.text(), By: h.text()}
	h.Note("settle %s %s on %s", s.Subject, s.Predicate, decided)
	h.decided(s, h.driver.Decide(s))

	says(c.Object) // expiry keeps the first claim after a decision anyway
	says(append([]assertion.ObjectValue{decided, decided}, between...)...)
	says(c.Object)
}

// shorten lets a source give an end to a value: to one that it has given before, or to a new one with a start.
func (h *History) shorten() {
	if h.weights["period"] == 0 {
		return
	}

	c := h.earlier()
	date := func(spans ...int64) string {
		return time.Unix(int64(h.now())+Pick(h.Random, spans...)*int64(h.Profile.Span), 0).UTC().Format(time.RFC3339)
	}
	says := func(period map[string]any) {
		s := h.plain(cell{c.Subject, c.Predicate, c.source})
		s.signer, s.Timestamp, s.values, s.metadata = c.signer, h.now(), []assertion.ObjectValue{c.Object}, period
		s.complete = h.has("set")
		if c.Qualifiers().Denies {
			s.metadata[assertion.MetaDenies] = true
		}

		claims := h.signed(s)
		if h.write(fmt.Sprintf("%s signs %v, dated %d %s", s.signer, claims, s.Timestamp, claims[0].SourceMetadata), asEntries(claims)...) {
			h.claims = append(h.claims, claims...)
		}
	}

	shorter := map[string]any{assertion.MetaValidUntil: date(-4, -1, 0, 1)}
	if h.Random.OneIn(2) {
		shorter[assertion.MetaValidFrom] = date(-8)
		longer := map[string]any{assertion.MetaValidFrom: date(-8)}
		if h.Random.OneIn(2) {
			longer[assertion.MetaValidUntil] = date(1000)
		}
		says(longer)
	}
	says(shorter)
}

// createIfAbsent writes on the condition that the signer has said nothing there. Before that, a claim may be erased,
// or the source be retracted and reinstated.
func (h *History) createIfAbsent() {
	if h.weights["conditional write"] == 0 {
		return
	}

	s := h.plain(cell{h.subject(), h.predicate(), h.source()})
	s.conditional, s.complete = true, h.weights["set"] > 0

	if h.weights["erasure"] > 0 && h.Random.OneIn(3) {
		h.eraseClaim()
	}
	if h.weights["source status"] > 0 && h.Random.OneIn(3) {
		for _, retracted := range []bool{true, false} {
			h.write(fmt.Sprint("the source ", s.source, " is retracted: ", retracted),
				&assertion.SourceStatus{Source: Source(s.source), Retracted: retracted, Reason: h.text()})
		}
	}

	claims := h.signed(s)
	t := &assertion.Transaction{Claims: []*assertion.Assertion{claims[0].Assertion}, Admissions: make([]assertion.Admission, 1)}
	if h.write(fmt.Sprint(s.signer, " signs ", claims, " if it has said nothing there"), t) {
		h.claims = append(h.claims, claims...)
	}
}

// shareSource lets two signers take turns to set or unset one value of a source. Each write claims to be its signer's
// first, as checked before the other has written, so the log sees them race.
func (h *History) shareSource() {
	if h.weights["set"] == 0 {
		return
	}

	c := h.earlier()
	_, checked := h.driver.Now()
	for _, signer := range []string{h.signer(), c.signer, h.signer()} {
		s := h.plain(cell{c.Subject, c.Predicate, c.source})
		s.signer, s.complete, s.event = signer, true, h.newID()
		if h.Random.OneIn(4) {
			s.values = []assertion.ObjectValue{assertion.Unknown()}
		}

		claims := h.signed(s)
		first := &assertion.Admitted{Entry: claims[0].Assertion, Admission: assertion.Admission{First: &assertion.FirstValue{Checked: checked}}}
		if h.write(fmt.Sprint(signer, " sets ", claims, " unless another signer has since entry ", checked), first) {
			h.claims = append(h.claims, claims...)
		}
	}
}
