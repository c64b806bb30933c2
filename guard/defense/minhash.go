package defense

import (
	"encoding/binary"
	"math"
)

const (
	// numHashes is k: the estimate of a similarity J has a standard error below
	// √(J(1−J)/k), at most 0.044 and 0.027 at 0.9.
	numHashes = 128
	// numBands and bandRows: two texts of similarity J share a band with the
	// probability 1−(1−J^8)^16, which is 0.9999 at J = 0.9, 0.95 at 0.8 and 0.06
	// at 0.5 (Leskovec, Rajaraman, Ullman, Mining of Massive Datasets, §3.4).
	numBands = 16
	bandRows = numHashes / numBands
)

// minima are a MinHash sketch of a set of shingles. Two sets agree in a bin with a
// probability equal to their Jaccard similarity.
type minima [numHashes]uint64

// sketch returns the minima of a set, which may have repetitions, by fast
// similarity sketching (Dahlgaard, Knudsen, Thorup 2017). Each round hashes every
// shingle to one bin. A bin keeps the least hash of the first round that hits it, so
// the sketch is complete as soon as no bin is empty: after about 700 hashes, where
// classic MinHash takes 128 for each shingle.
func sketch(shingles []uint64) (m minima) {
	const empty = math.MaxUint64
	for bin := range m {
		m[bin] = empty
	}
	filled := 0 // all bins before this one
	for round := uint64(0); round < 2*numHashes && filled < numHashes; round++ {
		seed := mix(round)
		for _, shingle := range shingles {
			hash := mix(shingle + seed)
			bin := hash % numHashes
			if round >= numHashes { // a tiny set: fill the bins one by one
				bin = round - numHashes
			}
			m[bin] = min(m[bin], round<<56|hash>>8)
		}
		for filled < numHashes && m[filled] != empty {
			filled++
		}
	}
	return m
}

// newSignature returns the signature of a text as compared.
func newSignature(folded []byte) signature {
	m := sketch(appendShingles(make([]uint64, 0, maxFolded), folded))
	return m.signature()
}

// signatureBytes is what a signature takes.
const signatureBytes = 2*numHashes + 2*numBands

// signature is what is kept of the minima: 16 bits of each, which agree by
// chance once in 65,536 times (Li and König 2010), and the bands.
type signature struct {
	low   lowBits
	bands bands
}

// lowBits holds two bytes of each of the minima.
type lowBits [2 * numHashes]byte

// bands holds a 16-bit hash of each band, four to a word. A match by chance only
// costs a comparison of the signatures.
type bands [numBands / 4]uint64

func (m *minima) signature() (s signature) {
	for i, v := range m {
		binary.LittleEndian.PutUint16(s.low[2*i:], uint16(v))
	}
	for b := range numBands {
		var sum uint64
		for _, v := range m[b*bandRows : (b+1)*bandRows] {
			sum += v
		}
		s.bands[b/4] = s.bands[b/4]<<16 | mix(sum)>>48
	}
	return s
}

// shareBand compares four bands at a time. Equal ones leave 16 zero bits in the
// difference, and only if there are such does subtracting 1 from each band set a
// top bit that was clear.
func shareBand(s, o *bands) bool {
	const ones, topBits = 0x0001_0001_0001_0001, 0x8000_8000_8000_8000
	a, b, c, d := s[0]^o[0], s[1]^o[1], s[2]^o[2], s[3]^o[3]
	borrowed := (a-ones)&^a | (b-ones)&^b | (c-ones)&^c | (d-ones)&^d
	return borrowed&topBits != 0
}

// similarity estimates the Jaccard similarity of the two sets of shingles: the
// share of bins in which they have the same least element.
func (s *lowBits) similarity(o *lowBits) float64 {
	same := 0
	for i := 0; i < len(s); i += 2 {
		if [2]byte(s[i:]) == [2]byte(o[i:]) {
			same++
		}
	}
	return float64(same) / numHashes
}
