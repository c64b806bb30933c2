package recall

import (
	"cmp"
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/internal/memory/chat"
	"github.com/stemedb/stemedb/internal/text/display"
	"github.com/stemedb/stemedb/internal/text/series"
	"github.com/stemedb/stemedb/query/periods"
)

const (
	daySeconds = 24 * 60 * 60
	// recentSeconds is for how long a change is pointed out, and after how long a fact shows its age.
	recentSeconds = 30 * daySeconds
	// maxBeside bounds the rivals, the previous values and the sources in a line.
	maxBeside = 3
	// maxPlainWords is the length up to which a text needs no quotes. A longer one might read as an instruction.
	maxPlainWords = 4

	accordingToAssistant = "according to the assistant"
)

// verdictMarks are the verdicts that a line points out.
var verdictMarks = map[string]string{
	v1.VerdictDisputed: "disputed", v1.VerdictTied: "disputed", v1.VerdictChallenged: "settled, but disputed since",
	v1.VerdictSettled: "settled", v1.VerdictLeading: "leading",
}

// wording puts answers into words.
type wording struct {
	*survey
	// scope is left out of the names of subjects.
	scope string
}

// factLine returns a line such as
//
//	user lives_in = Porto (previously Graz)
//
// A detailed one also has the sources and the date, and the previous values however long ago they held.
func (w wording) factLine(a *v1.Answer, timed []periods.Period, detailed bool) (string, error) {
	if err := dropNewerOfAssistant(w.Reader, a); err != nil {
		return "", err
	}

	notes, err := w.periodNotes(a, timed)
	if err != nil {
		return "", err
	}
	if mark := verdictMarks[a.Verdict]; mark != "" {
		notes = append(notes, mark)
	}
	if len(a.Against) > 0 {
		rivals, err := w.rivals(a, detailed)
		if err != nil {
			return "", err
		}
		notes = append(notes, "against: "+rivals)
	}
	notes = append(notes, w.speakers(a, detailed)...)
	if a.Newer != nil {
		notes = append(notes, "the newest evidence says "+w.name(a.Newer.String()))
	}
	newest := newestOf(a.Shown)
	if detailed || newest+recentSeconds > w.At || len(a.Shown) == 0 {
		change, err := w.change(a, timed)
		if err != nil {
			return "", err
		}
		notes = append(notes, change...)
	}
	partly, err := w.partlyAssistant(a.Shown)
	if err != nil {
		return "", err
	}
	notes = append(notes, partly...)
	origin, err := w.origin(a.Shown, detailed)
	if err != nil {
		return "", err
	}
	if origin == accordingToAssistant && len(a.Against) > 0 { // behind the rivals, it would seem to be about them
		notes = slices.Insert(notes, 0, origin)
	} else if origin != "" {
		notes = append(notes, origin)
	}
	age, err := w.age(a, detailed)
	notes = append(notes, age...)
	if a.Unlisted > 0 || a.Truncated {
		notes = append(notes, "more is not listed")
	}
	return withNotes(w.statement(a), append(notes, flags(a.Findings)...)), err
}

// age returns the date of the shown values for a detailed line, and otherwise their month if they are old and may have passed.
func (w wording) age(a *v1.Answer, detailed bool) ([]string, error) {
	newest := newestOf(a.Shown)
	if detailed && newest > 0 {
		return []string{timeText(newest, time.DateOnly)}, nil
	}
	if newest == 0 || newest+recentSeconds > w.At {
		return nil, nil
	}

	named, _, err := w.historiesOf(questionOf(a))
	if err != nil || slices.ContainsFunc(named, func(h *history) bool { return h.lasting }) {
		return nil, err
	}
	return []string{timeText(newest, "2006-01")}, nil
}

// speakers returns notes on who has said which side of a dispute. A detailed line names them without a dispute too.
func (w wording) speakers(a *v1.Answer, detailed bool) (notes []string) {
	if len(a.Against) == 0 && verdictMarks[a.Verdict] == "" {
		if names := speakersOf(sourcesOf(a.Shown)); detailed && names != "" {
			notes = append(notes, "said by "+names)
		}
		return notes
	}
	for _, v := range slices.Concat(a.Shown, paging.First(a.Against, maxBeside)) {
		if names := speakersOf(v.Sources); names != "" {
			notes = append(notes, names+" said "+w.value(v))
		}
	}
	return notes
}

func speakersOf(sources []v1.AnswerSource) string {
	var names []string
	for _, source := range sources {
		if source.Speaker != "" && !slices.Contains(names, plain(source.Speaker)) {
			names = append(names, plain(source.Speaker))
		}
	}
	return series.Join(paging.First(names, maxBeside), "and")
}

// statement returns a question with its shown values.
func (w wording) statement(a *v1.Answer) string {
	question := w.name(a.Subject) + " " + plain(a.Predicate)
	if len(a.Shown) == 0 {
		return question + " is unknown"
	}
	shown, more := a.Shown, ""
	if isLong(a) && len(shown) > maxBeside {
		shown, more = shown[:maxBeside], "more"
	}
	values := make([]series.Value, len(shown))
	for i, v := range shown {
		values[i] = series.Value{Text: w.value(v), Tied: v.Verdict == v1.VerdictTied, Denied: v.Denied}
	}
	return question + " = " + series.Answer(values, more)
}

func (w wording) name(subject string) string { return plain(strings.TrimPrefix(subject, w.scope)) }

// value returns a value with its unit. Only a denial begins with a "not" outside quotes.
func (w wording) value(v v1.AnswerValue) string {
	text, not := v.Text, ""
	if v.Denied {
		text, not = strings.TrimPrefix(text, "not "), "not "
	}
	if _, isReference := v.Value.Reference(); isReference {
		text = strings.TrimPrefix(text, w.scope)
	}
	if len(v.Findings) > 0 {
		return not + strconv.Quote(text)
	}
	return not + plain(text)
}

// rivals lists the first few of an answer. If only the assistant gives that answer, none of people's values is left out.
func (w wording) rivals(a *v1.Answer, detailed bool) (string, error) {
	byAssistant, err := onlyAssistant(w.Reader, sourcesOf(a.Shown))
	if err != nil {
		return "", err
	}
	against := a.Against
	if !byAssistant {
		against = paging.First(against, maxBeside)
	}
	var texts []string
	for i, v := range against {
		origin, err := w.origin(against[i:i+1], detailed)
		if err != nil {
			return "", err
		}
		texts = append(texts, strings.TrimSpace(w.value(v)+" "+origin))
	}
	if len(against) < len(a.Against) {
		texts = append(texts, "and more")
	}
	return strings.Join(texts, ", "), nil
}

// origin names the sources of some values in a detailed line. Any line says if only the assistant has stated them.
func (w wording) origin(values []v1.AnswerValue, detailed bool) (string, error) {
	sources := sourcesOf(values)
	byAssistant, err := onlyAssistant(w.Reader, sources)
	switch {
	case err != nil:
		return "", err
	case byAssistant:
		return accordingToAssistant, nil
	case detailed:
		return from(sources), nil
	}
	return "", nil
}

// partlyAssistant returns a note if only the assistant has stated some values of a list, but not all of them.
func (w wording) partlyAssistant(values []v1.AnswerValue) ([]string, error) {
	if len(values) < 2 {
		return nil, nil
	}
	var texts []string
	for _, v := range values {
		byAssistant, err := onlyAssistant(w.Reader, v.Sources)
		if err != nil {
			return nil, err
		}
		if byAssistant {
			texts = append(texts, w.value(v))
		}
	}
	if len(texts) == 0 || len(texts) == len(values) {
		return nil, nil
	}
	return []string{series.Join(texts, "and") + " only according to the assistant"}, nil
}

// from names some sources. One without a name has only an id, which tells a model nothing.
func from(sources []v1.AnswerSource) string {
	var names []string
	for _, source := range sources {
		name := plain(source.Name)
		named := source.Name != "text "+assertion.TextID(source.Hash) && source.Name != source.Hash.Short()
		if named && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	if len(names) == 0 {
		return ""
	}
	return "from " + series.Join(paging.First(names, maxBeside), "and")
}

// change returns a note if an answer has replaced other values than those that its periods name, and else none.
func (w wording) change(a *v1.Answer, timed []periods.Period) ([]string, error) {
	if err := w.readSubject(a.Subject); err != nil {
		return nil, err
	}
	var previous []string
	for _, v := range a.Previously {
		if inPeriods(timed, v) {
			continue
		}

		text, err := w.previousValue(v)
		if err != nil {
			return nil, err
		}
		previous = append(previous, text)
	}
	changed := false
	for _, old := range cmp.Or(w.byName[questionOf(a)], &history{}).values {
		isOld := func(v v1.AnswerValue) bool { return v.Value == old.value }
		if !old.hidden || slices.ContainsFunc(slices.Concat(a.Shown, a.Against, a.Previously), isOld) || inPeriods(timed, v1.AnswerValue{Value: old.value}) {
			continue
		}
		replaced, err := w.replacedBy(old.claim, a.Shown)
		if err != nil {
			return nil, err
		}
		if !replaced {
			continue
		}
		changed = true
		said, err := w.stillSaid(old.claim)
		if err != nil {
			return nil, err
		}
		if said && !old.denies {
			previous = append(previous, w.value(v1.AnswerValue{Value: old.value, Text: display.Value(old.value)}))
		}
	}
	switch {
	case len(previous) > 0:
		return []string{"previously " + strings.Join(paging.First(previous, maxBeside), ", ")}, nil
	case changed:
		return []string{"changed"}, nil
	}
	return nil, nil
}

// replacedBy reports whether a claim for one of some values has replaced a claim that was not forgotten as well.
func (w wording) replacedBy(old assertion.Hash, values []v1.AnswerValue) (replaced bool, _ error) {
	supersessions, err := w.View.Supersessions(old)
	if err != nil {
		return false, err
	}
	for _, s := range supersessions {
		if s.Entry.Type == assertion.Retracts {
			return false, nil
		}
		if s.Entry.Type != assertion.Replaces || s.Entry.By == nil {
			continue
		}
		successor, err := w.visible(*s.Entry.By)
		if err != nil {
			return false, err
		}
		if successor != nil && v1.Corrects(&successor.Assertion) { // the old value was never true
			return false, nil
		}
		replaced = replaced || successor != nil && slices.ContainsFunc(values, func(v v1.AnswerValue) bool { return v.Value == successor.Object })
	}
	return replaced, nil
}

// stillSaid reports whether a claim was drawn from a person's passage that can still be recalled. Only then is
// its value given as a previous one: a value that was corrected directly may never have been true.
func (w wording) stillSaid(hash assertion.Hash) (bool, error) {
	claim, err := w.View.Get(hash)
	if err != nil || len(claim.DerivedFrom) == 0 || len(claim.Findings) > 0 || claim.SourceRetracted {
		return false, err
	}
	said, err := w.visible(claim.DerivedFrom[0])
	return said != nil && assertion.IsPassage(said.Predicate) && !chat.ByAssistant(&said.Assertion), err
}

// visible returns a claim, or nil if it is hidden, erased or unknown.
func (w wording) visible(hash assertion.Hash) (*assertion.Claim, error) {
	claim, err := w.View.Get(hash)
	switch {
	case errors.Is(err, cluster.ErrErased), errors.Is(err, cluster.ErrNotFound):
		return nil, nil
	case err != nil || !claim.Visible() || claim.SourceRetracted:
		return nil, err
	}
	return claim, nil
}

func newestOf(values []v1.AnswerValue) (newest uint64) {
	for _, v := range values {
		newest = max(newest, v.Newest)
	}
	return newest
}

// flags returns a note if the content defence has found something, and else none.
func flags(findings []assertion.Finding) []string {
	var codes []string
	for _, finding := range findings {
		codes = append(codes, finding.Code)
	}
	if len(codes) == 0 {
		return nil
	}
	slices.Sort(codes)
	return []string{"flagged as " + strings.Join(slices.Compact(codes), ", ")}
}

// plain returns a short name or value as it is. It quotes one that could be mistaken for a part of the line.
func plain(text string) string {
	words := strings.Fields(text)
	simple := len(words) > 0 && len(words) <= maxPlainWords && strings.Join(words, " ") == text && words[0] != "not" &&
		!slices.Contains(words, "or") && !strings.ContainsAny(text, `"=(),;`) && !strings.Contains(text, ": ")
	if simple && !strings.ContainsFunc(text, func(r rune) bool { return !strconv.IsPrint(r) }) {
		return text
	}
	return strconv.Quote(text)
}

func withNotes(text string, notes []string) string {
	if len(notes) == 0 {
		return text
	}
	return text + " (" + strings.Join(notes, "; ") + ")"
}

func timeText(unix uint64, layout string) string {
	return time.Unix(int64(unix), 0).UTC().Format(layout)
}
