package search

import (
	"strings"

	"github.com/RoaringBitmap/roaring/v2"
)

// wordSeparators stand for each other in the names of a ValueQuery.
const wordSeparators = " _-"

// spellingsOf finds the documents with a value that is one of some names, whichever separators it has. A name with
// n separators has 3^n spellings, so it goes word by word, and drops a spelling once no term begins like it.
func spellingsOf(names []string) finder {
	return func(p *segmentPart, into *roaring.Bitmap) {
		walk := spellingWalk{part: p, into: into, begins: map[string]bool{}}
		for _, name := range names {
			walk.hashed = len(name) > maxTermBytes
			if walk.hashed {
				name = name[:maxTermBytes/4] // as in bounded
			}
			walk.add(termValue, name)
		}
	}
}

type spellingWalk struct {
	part *segmentPart
	into *roaring.Bitmap
	// hashed says that the terms of the present name go on with a hash.
	hashed bool
	// begins remembers whether any term has a prefix, since names such as ids share their first words.
	begins map[string]bool
}

// add finds the terms that have a prefix, and go on with any spelling of the rest.
func (w *spellingWalk) add(prefix, rest string) {
	gap := strings.IndexAny(rest, wordSeparators)
	switch {
	case gap >= 0:
		for _, separator := range wordSeparators {
			if longer := prefix + rest[:gap] + string(separator); w.anyBegins(longer) {
				w.add(longer, rest[gap+1:])
			}
		}
	case w.hashed:
		for _, docs := range w.part.Terms(prefix+rest, prefix+rest+strings.Repeat(afterText, maxTermBytes), nil) {
			docs.AddTo(w.into)
		}
	default:
		w.part.Postings(prefix + rest).AddTo(w.into)
	}
}

func (w *spellingWalk) anyBegins(prefix string) bool {
	found, known := w.begins[prefix]
	if known {
		return found
	}

	for range w.part.Terms(prefix, prefix+afterText, nil) {
		found = true
		break
	}
	w.begins[prefix] = found
	return found
}
