package search

import (
	"encoding/binary"
	"errors"
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/cluster"
)

const (
	// A question with up to fewToRead claims and values is read again whenever it changes.
	fewToRead = 16
	// A larger one is read again at the latest when it has a supplement for every readPerSupplement of
	// them. That keeps lookups quick, and spreads the cost of reading it evenly over its new claims.
	readPerSupplement = 4
)

// addition is a claim that was stored at a position, or the one that was co-signed there.
type addition struct {
	at       assertion.Position
	cosigned *assertion.Hash
}

type additions map[assertion.Question][]addition

// noteAddition notes an item of the feed if it is a claim or a co-signature, and reports whether it is.
func (c *changes) noteAddition(item cluster.FeedItem) bool {
	q, one := item.Question, addition{at: item.Position}
	if item.Event != nil {
		cosigned, ok := item.Event.Entry.(*assertion.Cosignature)
		if !ok {
			return false
		}
		q = assertion.Question{Subject: cosigned.Assertion.Subject, Predicate: cosigned.Assertion.Predicate}
		one.cosigned = new(cosigned.Hash)
	}
	if c.added == nil {
		c.added = additions{}
	}
	c.added[q] = append(c.added[q], one)
	return true
}

func (a addition) read(view *index.View) (*assertion.Claim, error) {
	if a.cosigned != nil {
		return view.Get(*a.cosigned)
	}
	return view.ClaimAt(a.at)
}

// toBeRead leaves out the questions that will probably be extended.
func (u *pendingBatch) toBeRead(questions []assertion.Question) []assertion.Question {
	if u.before.supplements().IsEmpty() {
		return questions
	}
	return slices.DeleteFunc(slices.Clone(questions), func(q assertion.Question) bool {
		return u.added[q] != nil && u.before.summary(documentID(q)) != nil
	})
}

// summarize removes the supplements of a question that was read again, and replaces its last summary.
// That is nil if it had none, and f if the question has no document any more.
func (u *pendingBatch) summarize(id string, last *summary, f *facts) error {
	for n := 1; last != nil && n <= last.Supplements; n++ {
		u.batch.Delete(supplementID(id, n))
	}
	if f != nil && f.size() > fewToRead {
		return u.putSummary(id, summaryOf(f, u.publishedThrough))
	}
	if last != nil {
		u.batch.Delete(summaryID(id))
	}
	return nil
}

func (u *pendingBatch) putSummary(id string, s *summary) error {
	u.batch.Add(flagSupplement)
	return u.put(summaryID(id), s)
}

// size stands for what it costs to read a question and to write its document.
func (f *facts) size() int { return max(len(f.claims), len(f.values)+f.omitted) }

func summaryOf(f *facts, read uint64) *summary {
	s := &summary{
		Read: read, MostSupplements: f.size() / readPerSupplement, Partial: f.partial, Qualified: f.qualified,
		HasVectors: slices.ContainsFunc(f.claims, hasVector), HasWords: slices.ContainsFunc(f.values, isWords),
	}
	switch { // one claim more than readClaims reads makes the document partial
	case f.partial:
		s.Room = max(f.size(), newestClaims)
	case f.manyQualified || s.HasVectors:
		s.Room = maxClaims - len(f.claims)
	default:
		s.Room = newestClaims - len(f.claims)
	}
	for i := 0; i < len(f.values) && len(f.values) <= sentenceValues; i++ {
		s.Values = append(s.Values, hashOfValue(f.values[i]))
	}
	return s
}

func isWords(v assertion.ObjectValue) bool { return v.Kind() != assertion.KindNumber }

func hashOfValue(v assertion.ObjectValue) uint64 {
	key := v.Key()
	return binary.BigEndian.Uint64(key[:])
}

// admits reports whether a claim only adds terms and a vector to the document. It must leave its flags
// as they are, and with embeds also its sentence.
func (s *summary) admits(c *assertion.Claim, embeds bool) bool {
	switch {
	case c.ParentHash != nil: // a transition may hide its parent
		return false
	case hasVector(c) && !s.HasVectors, !s.Qualified && c.Qualified():
		return false
	case len(s.Values) > 0:
		return slices.Contains(s.Values, hashOfValue(c.Object))
	}
	return !embeds || !s.HasWords && !isWords(c.Object)
}

// extend adds the new claims of a question to its document, and reads no others. It reports false, and
// has done nothing, if the question has to be read again.
func (u *pendingBatch) extend(q assertion.Question, s *summary) (extended bool, err error) {
	added := slices.DeleteFunc(u.added[q], func(a addition) bool { return a.at.Index <= s.Read })
	if len(added) == 0 {
		return true, nil
	}
	if len(added) > s.Room || s.Supplements == s.MostSupplements {
		return false, nil
	}
	f := &facts{Question: q, partial: s.Partial}
	for _, a := range added {
		claim, err := a.read(u.view)
		if errors.Is(err, cluster.ErrNotFound) { // it was erased or has expired since
			return false, nil
		}
		if err != nil || !s.admits(claim, u.embeds()) {
			return false, err
		}
		if (assertion.Filter{}).Match(claim) {
			f.claims = append(f.claims, claim)
		}
	}
	if err := u.reader.readAdded(f); err != nil {
		return false, err
	}
	u.noteRead(f)
	id := documentID(q)
	d := &document{terms: u.batch, extended: u.before.storedAs(id)}
	u.reader.addContent(d, f)
	if len(d.Vectors) > 0 { // which says whose records have any
		u.batch.Add(flagVectors)
	}
	if d.added+len(d.Vectors) > 0 {
		s.Supplements++
		u.batch.Add(flagSupplement)
		if err := u.put(supplementID(id, s.Supplements), &d.record); err != nil {
			return false, err
		}
	}
	s.Room -= len(added)
	s.HasWords = s.HasWords || slices.ContainsFunc(f.values, isWords)
	return true, u.putSummary(id, s)
}

// readAdded completes facts that have only the new claims on a question.
func (r *factReader) readAdded(f *facts) error {
	if err := r.readNames(f); err != nil {
		return err
	}
	f.texts = nil // the document has the names
	return r.addClaimTexts(f)
}

// addClaimTexts adds the values and the sources of the claims that some facts have.
func (r *factReader) addClaimTexts(f *facts) error {
	for _, claim := range f.claims {
		f.values = append(f.values, claim.Object)
	}
	f.values = distinct(f.values)
	f.addValues()
	err := r.readSources(f)
	f.texts = distinct(f.texts)
	return err
}
