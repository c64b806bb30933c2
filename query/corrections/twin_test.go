package corrections_test

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/corrections"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

const (
	day = 24 * 60 * 60
	// days is how many dates a history has. They are few, so that claims often share their second.
	days     = 6
	firstDay = querytest.Now - (days+1)*day
)

// line is one claim of a history. It was first written as typo, if it has one.
type line struct {
	source, value, typo string
	date                uint64
	marks               map[string]any
}

// twins is a question whose typos are corrected, and another that never had them.
type twins struct {
	*querytest.Fixture
	*rand.Rand
	name, predicate string
	lines           []*line
	// timed says that some claims have periods.
	timed bool
	// early has the seconds into which a correction was moved back, where it counts before its twin.
	early map[uint64]bool
	// cut says that a corrected period was ended where the next of its second began. It is then a previous value
	// in another way than its twin, and stays ended if the next one is retracted.
	cut bool
}

func (w *twins) pick(from ...string) string { return from[w.IntN(len(from))] }

// draw adds a value, a list or a denial to the history.
func (w *twins) draw() {
	id, values := fmt.Sprint(len(w.lines)), []string{"ash", "elm", "fir", "oak"}
	w.Shuffle(len(values), func(i, j int) { values[i], values[j] = values[j], values[i] })

	marks, count := map[string]any{assertion.MetaEvent: id}, 1
	switch w.IntN(7) {
	case 0:
		marks[assertion.MetaComplete] = true
	case 1:
		marks[assertion.MetaComplete], marks[assertion.MetaList], count = true, id, 2
	case 2:
		marks[assertion.MetaList], count = id, 2
	case 3:
		marks[assertion.MetaDenies] = true
	}

	date := firstDay + w.Uint64N(days)*day
	if w.timed && w.IntN(3) == 0 {
		marks[assertion.MetaValidFrom] = time.Unix(int64(date), 0).UTC().Format(time.RFC3339)
		marks[assertion.MetaValidUntil] = time.Unix(int64(date+(1+w.Uint64N(days))*day), 0).UTC().Format(time.RFC3339)
	}

	source := w.pick("lease", "lease", "lease", "porter")
	for _, value := range values[:count] {
		l := &line{source: source, value: value, date: date, marks: marks}
		if w.IntN(3) == 0 {
			l.typo = fmt.Sprint("typo ", string(rune('a'+len(w.lines))))
		}
		w.lines = append(w.lines, l)
	}
}

func (w *twins) claim(subject string, l *line, value string) *assertion.Assertion {
	claim := querytest.Rent(subject, 0, l.source, l.date)
	claim.Predicate, claim.Object, claim.Signatures = w.predicate, assertion.Text(value), nil
	if l.marks != nil {
		claim.SourceMetadata, _ = json.Marshal(l.marks)
	}
	if err := claim.Normalize(); err != nil {
		w.Fatal(err)
	}
	return claim
}

func (w *twins) store(claim *assertion.Assertion) assertion.Hash {
	claim.Sign(claimtest.Key("ann"), claim.Timestamp)
	w.Write(claim)
	return claim.ContentHash()
}

func (w *twins) withdraw(claim assertion.Hash, by *assertion.Hash, date uint64) {
	s := &assertion.Supersession{Superseded: claim, By: by, Type: assertion.Replaces, Timestamp: date}
	if by == nil {
		s.Type = assertion.Retracts
	}
	s.Sign(claimtest.Key("ann"))
	w.Write(s)
}

// correct does what a client does, by the value if that is current or else by the hash. It reports false for a refusal.
func (w *twins) correct(l *line, wrong assertion.Hash) (assertion.Hash, bool) {
	w.Options.At = w.Store.Clock
	given := w.claim(w.name, &line{source: l.source, date: w.Store.Clock}, l.value)
	req := v1.CorrectRequest{AgentID: claimtest.Agent("ann"), Claims: []assertion.Assertion{*given}, Dated: new(false),
		Inherit: []string{v1.InheritDenial}, Replaces: []assertion.ObjectValue{assertion.Text(l.typo)}}
	plan, err := querytest.Try(w.Fixture, corrections.Prepare, req)
	if err == nil && len(plan.Claims) == 0 {
		req.Replaces, req.Corrects = nil, []assertion.Hash{wrong}
		plan, err = querytest.Try(w.Fixture, corrections.Prepare, req)
	}
	if refusal, ok := errors.AsType[*fault.Error](err); ok && refusal.Field == "corrects" {
		return wrong, false
	}
	if err != nil {
		w.Fatal(err)
	}

	claim, err := plan.Claims[0].Apply(given)
	if err != nil {
		w.Fatal(err)
	}
	if claim.Timestamp < l.date {
		w.early[claim.Timestamp] = true
	}
	w.cut = w.cut || plan.Claims[0].Marks[assertion.MetaValidUntil] != l.marks[assertion.MetaValidUntil]

	right := w.store(claim)
	for _, old := range plan.Withdrawn {
		w.withdraw(old.Hash, &right, claim.Timestamp)
	}
	return right, true
}

// answer has the verdict, and the values that are shown, against them and previous.
func (w *twins) answer(subject string, asOf uint64) string {
	ask := querytest.Ask(subject, w.predicate)
	w.Options.At = w.Store.Clock
	if asOf > 0 {
		w.Options.At, ask.Filter.AsOf = asOf, &asOf
	}

	answer := querytest.Run(w.Fixture, query.Reader.Answer, query.AnswerRequest{Ask: ask, Lens: query.ParsedDefaultLens})
	texts := func(values []v1.AnswerValue) (all []string) {
		for _, v := range values {
			all = append(all, v.Text)
		}
		slices.Sort(all)
		return all
	}
	if answer.Verdict == v1.VerdictTied { // any of them may come first
		return fmt.Sprint(answer.Verdict, texts(slices.Concat(answer.Shown, answer.Against)))
	}
	if w.cut {
		answer.Previously = nil
	}
	return fmt.Sprint(answer.Verdict, texts(answer.Shown), texts(answer.Against), texts(answer.Previously))
}

func (w *twins) compare(when string) bool {
	moments := []uint64{0}
	for d := range uint64(days + 1) {
		moments = append(moments, firstDay+d*day-1, firstDay+d*day)
	}

	for _, asOf := range moments {
		if w.early[asOf] {
			continue
		}
		if got, want := w.answer(w.name, asOf), w.answer(w.name+" twin", asOf); got != want {
			var history strings.Builder
			for _, l := range w.lines {
				fmt.Fprintf(&history, "\n%+v", *l)
			}
			w.Errorf("%s, %s, %s, as of %d (0 is now): %s, but its twin has %s%s", w.name, w.predicate, when, asOf, got, want, &history)
			return false
		}
	}
	return true
}

// play returns how many corrections were made, and how many refused.
func (w *twins) play() (made, refused int) {
	for range 2 + w.IntN(5) {
		w.draw()
	}

	var own, twin []assertion.Hash
	for _, l := range w.lines {
		own = append(own, w.store(w.claim(w.name, l, cmp.Or(l.typo, l.value))))
	}
	for _, i := range w.Perm(len(w.lines)) {
		l := w.lines[i]
		if l.typo == "" {
			continue
		}

		var done bool
		own[i], done = w.correct(l, own[i])
		if done {
			made++
		} else {
			l.value = l.typo
			refused++
		}
	}
	for _, l := range w.lines {
		twin = append(twin, w.store(w.claim(w.name+" twin", l, l.value)))
	}

	// A retraction shows the order of what lies below.
	if w.compare("after the corrections") && !w.cut {
		i := w.IntN(len(w.lines))
		w.withdraw(own[i], nil, w.Store.Clock)
		for j := range twin {
			if own[j] == own[i] { // equal corrections of one second are one claim
				w.withdraw(twin[j], nil, w.Store.Clock)
			}
		}
		w.compare(fmt.Sprint("without line ", i))
	}
	return made, refused
}

func TestACorrectedHistoryEqualsOneThatWasRightFromTheStart(t *testing.T) {
	f := querytest.Empty(t)
	f.Write(&assertion.Schema{Name: "trees", Values: assertion.ValuesMany}, &assertion.Schema{Name: "tallest", Values: assertion.ValuesOne, Changes: true})

	// These histories are rare. In two, another source makes the second of a fact that changes count. In 1660, a value
	// is added in the second of a complete list, which has replaced others.
	seeds := []uint64{799, 1660, 1873}
	for seed := range uint64(400) {
		seeds = append(seeds, seed)
	}

	allMade, allRefused := 0, 0
	for _, seed := range seeds {
		w := twins{Fixture: f, Rand: rand.New(rand.NewPCG(seed, 0)), name: fmt.Sprint("yard ", seed), early: map[uint64]bool{}}
		w.predicate = w.pick("oldest", "trees", "tallest")
		w.timed = seed%4 == 0 && w.predicate != "tallest"
		made, refused := w.play()
		allMade, allRefused = allMade+made, allRefused+refused
	}
	if allRefused == 0 || allRefused > allMade/10 {
		t.Errorf("%d corrections were made, and %d refused", allMade, allRefused)
	}
}

func TestACorrectionByValueWithdrawsOnlyWhatWouldComeBack(t *testing.T) {
	for source, want := range map[string]string{"lease": "[Eev]", "porter": "[Eev Bo Al]"} {
		d := diary{querytest.Empty(t), t}
		d.store(d.draft("Al", 6, ""), d.draft("Bo", 4, ""), d.draft("Eev", 2, ""))
		right := d.draft("Eve", 0, "")
		right.SourceHash = querytest.Rent("loft", 0, source, 1).SourceHash

		req := v1.CorrectRequest{AgentID: claimtest.Agent("ann"), Claims: []assertion.Assertion{*right}, Dated: new(false), Replaces: []assertion.ObjectValue{assertion.Text("Eev")}}
		var got []string
		for _, old := range querytest.Run(d.Fixture, corrections.Prepare, req).Withdrawn {
			text, _ := old.Claim.Object.Text()
			got = append(got, text)
		}
		if fmt.Sprint(got) != want {
			t.Errorf("a correction from the %s withdraws %v, want %s", source, got, want)
		}
	}
}

func TestACorrectionKeepsItsPlaceWithinASecondOrIsRefused(t *testing.T) {
	d := diary{querytest.Empty(t), t}
	claims := []*assertion.Assertion{d.draft("Al", 1, ""), d.draft("Bo", 1, ""), d.draft("Cy", 1, "")}
	d.store(claims...)

	second := claims[0].Timestamp
	for _, c := range []struct {
		wrong int
		dated bool
		// date is 0 for a refusal.
		date uint64
	}{{0, false, second - 1}, {0, true, 0}, {1, false, 0}, {2, false, second}, {2, true, second}} {
		right := d.draft("Eve", 0, "")
		right.Timestamp = second
		req := v1.CorrectRequest{AgentID: claimtest.Agent("ann"), Claims: []assertion.Assertion{*right}, Dated: &c.dated, Corrects: []assertion.Hash{claims[c.wrong].ContentHash()}}

		var date uint64
		plan, err := querytest.Try(d.Fixture, corrections.Prepare, req)
		if err == nil {
			date = plan.Claims[0].Timestamp
		}
		if date != c.date {
			t.Errorf("%+v: it is dated %d (%v)", c, date, err)
		}
	}
}

func TestACorrectionIsNotMovedIntoTheDayBefore(t *testing.T) {
	const midnight = firstDay / day * day
	w := twins{Fixture: querytest.Empty(t), name: "yard", predicate: "oldest", early: map[uint64]bool{}}
	first := &line{source: "lease", value: "elm", typo: "eml", date: midnight}
	wrong := w.store(w.claim(w.name, first, first.typo))
	w.store(w.claim(w.name, first, "oak"))

	if _, done := w.correct(first, wrong); done {
		t.Errorf("it is corrected, and the day before has %s", w.answer(w.name, midnight-1))
	}
}

func TestAValueAndItsDenialKeepTheirOrderWhenBothAreCorrected(t *testing.T) {
	f := querytest.Empty(t)
	for i, order := range [][]int{{0, 1}, {1, 0}} {
		w := twins{Fixture: f, name: fmt.Sprint("yard ", i), predicate: "oldest", early: map[uint64]bool{}, lines: []*line{
			{source: "lease", value: "elm", typo: "eml", date: firstDay},
			{source: "lease", value: "elm", typo: "lem", date: firstDay, marks: map[string]any{assertion.MetaDenies: true}},
		}}

		var wrong []assertion.Hash
		for _, l := range w.lines {
			wrong = append(wrong, w.store(w.claim(w.name, l, l.typo)))
			w.store(w.claim(w.name+" twin", l, l.value))
		}
		for _, j := range order {
			if _, done := w.correct(w.lines[j], wrong[j]); !done {
				t.Errorf("in the order %v, the correction of line %d is refused", order, j)
			}
		}
		w.compare("after the corrections")
	}
}

func TestACorrectedPeriodGoesOnIfTheNextValueIsRetracted(t *testing.T) {
	d := diary{querytest.Empty(t), t}
	wrong, next := d.draft("Eev", 4, `{"valid_from":"1990"}`), d.draft("Max", 2, `{"valid_from":"1995"}`)
	d.store(wrong, next)
	d.correct(wrong, "Eve", v1.CorrectRequest{})
	d.expects(0, "Max")

	(&twins{Fixture: d.Fixture}).withdraw(next.ContentHash(), nil, d.Store.Clock)
	d.expects(0, "Eve")
}
