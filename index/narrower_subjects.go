package index

import (
	"bytes"
	"errors"

	"github.com/cockroachdb/pebble/v2"
)

// maxNarrower bounds the subjects that Narrower looks at.
const maxNarrower = 10_000

// Narrower returns up to limit subjects below one that have visible claims on a
// predicate, in their order, and whether there may be more. "a:b" and "a:b:c" are below
// "a"; "https://x" is below nothing. With past, subjects whose claims are all hidden now are included.
func (v *View) Narrower(subject, predicate string, past bool, limit int) (subjects []string, more bool, err error) {
	prefix := questionStateKey([]byte(subject + ":"))
	it, err := v.snapshot.NewIter(&pebble.IterOptions{LowerBound: prefix, UpperBound: upperBound(prefix)})
	if err != nil {
		return nil, false, v.db.checkCorruption(err)
	}
	defer func() { err = errors.Join(err, v.db.checkCorruption(errors.Join(it.Error(), it.Close()))) }()
	wanted := append([]byte(predicate), 0)
	ok := it.First()
	for looked := 0; ok; looked++ {
		if looked == maxNarrower {
			return subjects, true, nil
		}
		name, asked, _ := bytes.Cut(it.Key()[2:], zero)
		name = bytes.Clone(name)
		if bytes.HasPrefix(name[len(subject)+1:], []byte("//")) {
			ok = it.SeekGE(questionStateKey([]byte(subject + "://\xff")))
			continue
		}
		if !bytes.Equal(asked, wanted) {
			own := questionStateKey(question(string(name), predicate))
			ok = bytes.Compare(it.Key(), own) < 0 && it.SeekGE(own)
			if ok && bytes.Equal(it.Key(), own) {
				continue
			}
			ok = it.SeekGE(questionStateKey(append(name, 1)))
			continue
		}
		t, err := decodeQuestionState(it.Value())
		values := t.visibleValues()
		if err == nil && v.recounting() {
			values, t.qualified, err = v.countValuesByReading(string(name), predicate)
		}
		if err != nil {
			return nil, false, v.db.checkCorruption(err)
		}
		if values+t.qualified > 0 || past || v.known != nil { // what was visible then may be hidden now
			if len(subjects) == limit {
				return subjects, true, nil
			}
			subjects = append(subjects, string(name))
		}
		ok = it.SeekGE(questionStateKey(append(name, 1)))
	}
	return subjects, false, nil
}
