package lens

import (
	"slices"
	"strconv"
)

// A reason begins by counting who says what, as in `2 of 3 sources say "EUR"; 1 source says "HRK".`

const (
	// maxMentioned bounds the rivals, or the sides of a tie, that a reason mentions.
	maxMentioned = 3
	// maxNamed bounds the sources that are named for one value.
	maxNamed = 2
)

// sourcesOf is the subject of a clause about the sources of a value.
func sourcesOf(v Value) mention {
	return mention{side: side{v.Object, v.Denied}, voices: v.Voices, nameable: v.Voices > 0 && v.Voices <= maxNamed}
}

// says writes that some sources give or deny a value, or give a list.
func (j *judge) says(w *wording, who mention, list ...Value) {
	v := list[0]
	w.count(who, j.voice())
	switch {
	case v.Denied:
		w.add(agreeing(v.Voices, " denies ", " deny "), j.quote(v.Object))
	case len(list) > 1:
		w.add(agreeing(v.Voices, " lists ", " list "), j.quoteAll(list))
	case len(j.in.Tally.Others[v.Object]) > 0:
		w.add(agreeing(v.Voices, " says ", " say "), j.quote(v.Object), " or an equal value")
	default:
		w.add(agreeing(v.Voices, " says ", " say "), j.quote(v.Object))
	}
}

// countTie says who is on each side of a tie.
func (j *judge) countTie(w *wording, shown []Value) {
	var tied []Value
	for _, v := range shown {
		if v.Verdict != Tied {
			continue
		}
		at := len(tied)
		if stated := slices.IndexFunc(tied, func(other Value) bool { return other.Object == v.Object }); stated >= 0 {
			at = stated + len(Alternative(tied[stated:])) // a denial follows its value
		}
		tied = slices.Insert(tied, at, v)
	}
	w.add("The evidence is evenly split: ")
	for sides := 0; len(tied) > 0; sides++ {
		if sides > 0 {
			w.add("; ")
		}
		if sides >= maxMentioned && len(tied) > 1 {
			w.add(furtherValues(len(tied)))
			break
		}
		list := Alternative(tied)
		j.says(w, sourcesOf(list[0]), list...)
		tied = tied[len(list):]
	}
	w.add(".")
}

func furtherValues(n int) string { return "there are " + strconv.Itoa(n) + " more values" }

// countList says how well the values of a list are supported if nothing is against any of them.
func (j *judge) countList(w *wording, shown []Value) {
	least, atLeast := shown[0].Voices, ""
	for _, v := range shown {
		if v.Voices != shown[0].Voices {
			least, atLeast = min(least, v.Voices), "at least "
		}
	}
	w.add(j.quoteAll(shown), " each have ", atLeast, plural(least, j.voice()))
	if j.outvoted == nil {
		w.add(", and nothing contradicts them")
	}
	w.add(".")
}

// countValue says who gives a shown value, and who contradicts it.
func (j *judge) countValue(w *wording, out *Judgement, v Value, b balance) {
	who := sourcesOf(v)
	who.nameable = v.Voices == 1
	if total := j.total(out); total > v.Voices && v.Voices > 1 {
		who.total = total
	}
	j.says(w, who, v)
	switch {
	case b.contra.voices > 0:
		w.add("; ")
		j.countAgainst(w, out, v, b)
	case j.in.Rules.IsUnknown(v.Object) && !v.Denied:
		w.add(", and no source gives a value")
	case j.outvoted == nil:
		w.add(", and nothing contradicts that")
	}
	w.add(".")
}

// total counts the voices on a question on which each is either for the one shown value or for one rival.
// It is zero if some are neither, or if a voice is likely to count twice, as with lists.
func (j *judge) total(out *Judgement) (voices uint64) {
	if !j.singleValued(out) || len(out.Compatible) > 0 || j.outvoted != nil || j.in.Denied != nil && len(out.Rivals) > 1 {
		return 0
	}
	for _, v := range out.Rivals {
		voices += v.Voices
	}
	return voices + out.Shown[0].Voices
}

// singleValued reports whether the answer is one value, and no source gives a list.
func (j *judge) singleValued(out *Judgement) bool {
	return len(out.Shown) == 1 && j.sourceAnswers == nil && !j.values.many
}

// countAgainst says who contradicts a shown value.
func (j *judge) countAgainst(w *wording, out *Judgement, v Value, b balance) {
	rivals, separator := j.rivalsOf(out, v), ""
	for i, rival := range rivals {
		w.add(separator)
		separator = "; "
		if i >= maxMentioned-1 && len(rivals) > maxMentioned {
			w.add(furtherValues(len(rivals) - i))
			break
		}
		if rival.Denied && rival.Object == v.Object && i == 0 {
			w.count(sourcesOf(rival), j.voice())
			w.add(agreeing(rival.Voices, " denies it", " deny it"))
		} else {
			j.says(w, sourcesOf(rival), rival)
		}
	}
	var omitting uint64
	if j.sourceAnswers != nil && !v.Denied {
		for _, answer := range j.in.tally(j.answersWithout(v.Object), false).Values {
			omitting += answer.Voices()
		}
	}
	if omitting > 0 {
		w.add(separator, plural(omitting, j.voice()), agreeing(omitting, " leaves it out", " leave it out"))
	} else if len(rivals) == 0 {
		w.add(plural(b.contra.voices, j.voice()), agreeing(b.contra.voices, " contradicts it", " contradict it"))
	}
}

// rivalsOf returns the rivals that contradict one of the shown values. Those in the lists of other
// sources are not among them, since a list counts against a value by leaving it out.
func (j *judge) rivalsOf(out *Judgement, v Value) (rivals []Value) {
	if j.singleValued(out) && j.in.Denied == nil && j.outvoted == nil { // as for most questions
		return out.Rivals
	}
	for _, rival := range out.Rivals {
		var against bool
		switch {
		case rival.Denied:
			against = !v.Denied && (rival.Object == v.Object || j.values.contains(rival.Object, v.Object))
		case v.Denied:
			against = rival.Object == v.Object || j.values.contains(v.Object, rival.Object)
		case j.values.many:
			against = j.values.exclude(v.Object, rival.Object)
		default:
			against = j.sourceAnswers == nil && (j.outvoted == nil || j.outvoted.Object != rival.Object)
		}
		if against {
			rivals = append(rivals, rival)
		}
	}
	return rivals
}

// countOutvoted mentions the outvoted rival that the verdict is due to. how follows its value.
func (j *judge) countOutvoted(w *wording, how string) {
	rival := j.outvoted.value(false)
	w.begin()
	j.says(w, sourcesOf(rival), rival)
	w.add(how, ".")
}
