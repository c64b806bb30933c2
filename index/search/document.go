package search

import (
	"encoding/binary"
	"hash/fnv"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/search/segments"
	"github.com/stemedb/stemedb/internal/text/unicode15"
	"github.com/stemedb/stemedb/lens/measure"
)

// document is a question as the index holds it.
type document struct {
	// terms has it as its draft.
	terms *segments.Batch
	// The terms of a supplement are those that the document it extends does not have. added counts them.
	extended storedDocument
	added    int
	record
}

// record is what can be read back of a document.
type record struct {
	_ struct{} `cbor:",toarray"`
	// Sum is a hash of the document without its embedding. An unchanged one is not rewritten.
	Sum uint64
	// Read is the log index up to which the state that it was written from knew every record.
	Read uint64
	// Group is the same for all names of one question; "" if it has only one.
	Group   string
	Vectors []storedVector
	// Embedded is the hash of the text that Embedding was made from; 0 if there is none yet.
	// The embedding is empty if the service refused the text.
	Embedded  uint64
	Embedding []float32
}

// storedVector is the code of a claim's vector, or without a claim that of the embedding.
type storedVector struct {
	_     struct{} `cbor:",toarray"`
	Claim []byte
	Len   int
	Code  []uint64
}

// documentID relies on names holding no control characters.
func documentID(q assertion.Question) string { return q.Subject + "\x00" + q.Predicate }

func questionOf(id string) assertion.Question {
	subject, predicate, _ := strings.Cut(id, "\x00")
	return assertion.Question{Subject: subject, Predicate: predicate}
}

// document adds the terms of a question to the draft of a batch.
func (r *factReader) document(f *facts, into *segments.Batch) *document {
	d := &document{terms: into}
	r.addContent(d, f)
	d.addNames(f)
	d.flag(flagPartial, f.partial)
	d.flag(flagAllValues, f.partial && !f.cut)
	d.flag(flagRecounting, f.recounting)
	d.flag(flagSettled, f.settled)
	d.flag(flagDisputable, len(f.values) > 1 || f.qualified || f.partial)
	d.Sum = into.Sum() + hashOf(d.Group)
	for _, v := range d.Vectors {
		d.Sum = hashOf(sortableUint(d.Sum), string(v.Claim))
	}
	return d
}

// addContent adds the terms that more claims can only add to.
func (r *factReader) addContent(d *document, f *facts) {
	for _, p := range f.texts {
		d.add(r.termsOf(p)...)
	}
	if r.readers[f.description] == nil {
		r.readers[f.description] = measure.NewReader(f.description)
	}
	d.addValues(f, r.readers[f.description])
	for _, claim := range f.claims {
		if !f.partial { // a partial document passes every filter on claims
			d.addClaim(claim)
		}
		d.addVector(claim.Hash[:], claim.Vector)
	}
}

func (d *document) addClaim(claim *assertion.Claim) {
	d.add(sourceTerm(claim.SourceHash), termClass+claim.SourceClass.String(), termCommitted+sortableUint(claim.Commit.At), termStated+sortableUint(claim.Timestamp))
	if named := claim.NamedSource(); named != claim.SourceHash {
		d.add(sourceTerm(named))
	}
	for i := range claim.Signatures {
		voice := claim.Keys.Voice(claim.Signatures[i].AgentID)
		d.add(termAgent + string(voice[:]))
	}
}

func (d *document) add(terms ...string) {
	for _, term := range terms {
		if !d.extended.has(term) {
			d.terms.Add(term)
			d.added++
		}
	}
}

func (d *document) flag(term string, set bool) {
	if set {
		d.add(term)
	}
}

func (d *document) addNames(f *facts) {
	if assertion.IsPassage(f.Predicate) { // its names are not among its texts, but filters need them
		d.add(termSubject+f.Subject, termPredicate+f.Predicate)
	}
	for i, r := range f.Subject {
		if strings.ContainsRune(pathSeparators, r) {
			d.add(termPath + f.Subject[:i+1])
		}
	}
	d.flag(flagAgentName, assertion.IsAgentName(f.Subject, f.Predicate))
	common, joined := assertion.Question{Subject: slices.Min(f.names), Predicate: f.Predicate}, len(f.names) > 1
	if f.description != nil {
		d.add(termDescribed + f.description.Name)
		common.Predicate, joined = f.description.Name, joined || len(f.description.Aliases) > 0
	}
	if joined {
		d.Group = documentID(common)
		d.add(flagJoined)
	}
}

func (d *document) addValues(f *facts, reader *measure.Reader) {
	for _, value := range f.values {
		folded, reading := measure.Fold(value), reader.Read(value)
		d.add(termValue + bounded(folded))
		if reading.Text != "" && reading.Text != folded {
			d.add(termValue + bounded(reading.Text))
		}
		low, high := reading.Low, reading.High
		// Dates share the scale with numbers, so they are ordered only if all values should be dates.
		ordered := reading.Type == assertion.TypeDate && f.description != nil && f.description.Type == assertion.TypeDate
		if reading.Type != assertion.TypeNumber && !ordered {
			if !strings.ContainsFunc(folded, unicode15.IsDigit) {
				continue
			}
			// A text such as "1,200" or "<5" has a place only once a condition asks for a number.
			low, high = math.Inf(-1), math.Inf(1)
			if n, err := strconv.ParseFloat(folded, 64); err == nil {
				low, high = n, n
			}
		}
		if reading.Unit != "" && f.description != nil && f.description.Unit != "" { // it does not convert, so it fails every comparison
			low, high = math.Inf(-1), math.Inf(1)
		}
		if !ordered {
			d.flag(flagAmount, reading.Unit != "")
			d.flag(flagNoUnit, reading.Unit == "" || reader.IsCount(value))
		}
		if low == high {
			d.add(numberTerm(termNumber, f.Predicate, low))
		} else {
			d.add(numberTerm(termLow, f.Predicate, low), numberTerm(termHigh, f.Predicate, high))
		}
	}
}

func (d *document) addVector(claim []byte, vector []float32) {
	if HasDirection(vector) {
		d.Vectors = append(d.Vectors, storedVector{Claim: slices.Clone(claim), Len: len(vector), Code: encode(vector)})
		d.add(flagVectors)
	}
}

func hashOf(texts ...string) uint64 {
	h, buffer := fnv.New64a(), make([]byte, 0, maxTermBytes)
	for _, text := range texts {
		buffer = append(binary.AppendUvarint(buffer[:0], uint64(len(text))), text...)
		h.Write(buffer)
	}
	return h.Sum64()
}
