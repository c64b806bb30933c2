package segments

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"iter"
	"os"
	"sort"
	"sync/atomic"
	"syscall"

	"github.com/blevesearch/mmap-go"
)

// A segment consists of these parts. Numbers of four bytes are little-endian.
//
//	entries   the documents (id, record) and then the terms (term, postings), both sorted;
//	          each is the length of its key as a uvarint, the key and the value
//	offsets   where each entry begins, and where the last one ends
//	filter    filterBytes for each document, with one bit set for each id
//	footer    the number of documents, the number of terms, magic, and a checksum of all before it
const (
	magic       = "SDS1"
	footerBytes = 16
	filterBytes = 2
)

// ErrDamaged means that a file is missing, or does not hold what was written.
var ErrDamaged = errors.New("a file of the index is damaged")

// Exhausted reports whether an error is a lack of file descriptors or mappings, which says nothing about the files.
func Exhausted(err error) bool {
	return errors.Is(err, syscall.EMFILE) || errors.Is(err, syscall.ENFILE) || errors.Is(err, syscall.ENOMEM)
}

var checksums = crc32.MakeTable(crc32.Castagnoli)

// Segment is a set of documents with their terms. What its methods return is valid until the
// Snapshot that has it is closed.
type Segment struct {
	data, offsets, filter []byte
	documents, terms      int

	// A segment that is only in memory has no name and no file.
	name  string
	file  *os.File
	users atomic.Int32
}

// CompareIDs puts shorter ids first, and those of one length in the order of their bytes.
func CompareIDs(a, b []byte) int {
	if order := cmp.Compare(len(a), len(b)); order != 0 {
		return order
	}
	return bytes.Compare(a, b)
}

func parse(data []byte) (*Segment, error) {
	end := len(data) - footerBytes
	if end < 0 || string(data[end+8:end+12]) != magic {
		return nil, errors.New("it does not end as a segment does")
	}
	s := &Segment{data: data, documents: int(binary.LittleEndian.Uint32(data[end:])), terms: int(binary.LittleEndian.Uint32(data[end+4:]))}
	filter := end - filterBytes*s.documents
	offsets := filter - 4*(s.documents+s.terms+1)
	if offsets < 0 || s.documents == 0 {
		return nil, errors.New("its counts do not fit its size")
	}
	s.offsets, s.filter = data[offsets:filter], data[filter:end]
	s.users.Store(1)
	return s, nil
}

// openSegment maps a file into memory. It does not verify the checksum.
func openSegment(folder *os.Root, name string) (*Segment, error) {
	file, err := folder.Open(name)
	if err != nil {
		return nil, err
	}
	data, err := mmap.Map(file, mmap.RDONLY, 0)
	if err != nil {
		return nil, errors.Join(err, file.Close())
	}
	s, err := parse(data)
	if err != nil {
		return nil, errors.Join(err, data.Unmap(), file.Close())
	}
	s.name, s.file = name, file
	return s, nil
}

func (s *Segment) release() error {
	if s.users.Add(-1) > 0 || s.file == nil {
		return nil
	}
	mapped := mmap.MMap(s.data)
	return errors.Join(mapped.Unmap(), s.file.Close())
}

// verify reads the file instead of its mapping, so that its pages do not count as the node's memory.
func (s *Segment) verify() error {
	if s.file == nil {
		return nil
	}
	content, sum, want := io.NewSectionReader(s.file, 0, int64(len(s.data))), crc32.New(checksums), uint32(0)
	_, err := io.CopyN(sum, content, content.Size()-crc32.Size)
	err = errors.Join(err, binary.Read(content, binary.LittleEndian, &want))
	if err == nil && sum.Sum32() != want {
		err = errors.New("wrong checksum")
	}
	if err != nil {
		return fmt.Errorf("%w: %s: %w", ErrDamaged, s.name, err)
	}
	return nil
}

// Len is the number of documents, including deleted ones.
func (s *Segment) Len() uint32 { return uint32(s.documents) }

// FileSize is 0 until the segment is saved.
func (s *Segment) FileSize() int {
	if s.file == nil {
		return 0
	}
	return len(s.data)
}

func (s *Segment) entry(n int) (key, value []byte) {
	entry := s.data[binary.LittleEndian.Uint32(s.offsets[4*n:]):binary.LittleEndian.Uint32(s.offsets[4*n+4:])]
	length, size := uint64(entry[0]), 1
	if length >= 0x80 {
		length, size = binary.Uvarint(entry)
	}
	return entry[size : size+int(length)], entry[size+int(length):]
}

func (s *Segment) key(n int) []byte {
	key, _ := s.entry(n)
	return key
}

// Document returns the document with a number.
func (s *Segment) Document(doc uint32) (id, record []byte) { return s.entry(int(doc)) }

// filterBit is where the filter notes an id with a hash.
func filterBit(filter []byte, hash uint64) (at uint64, bit byte) {
	return hash >> 32 * uint64(len(filter)) >> 32, 1 << (hash % 8)
}

// find returns the number of a document, which may be deleted.
func (s *Segment) find(id []byte, hash uint64) (uint32, bool) {
	if at, bit := filterBit(s.filter, hash); s.filter[at]&bit == 0 {
		return 0, false
	}
	doc, found := sort.Find(s.documents, func(n int) int { return CompareIDs(id, s.key(n)) })
	return uint32(doc), found
}

// seek returns the entry of the first term that is not below a text.
func (s *Segment) seek(text string) int {
	return s.documents + sort.Search(s.terms, func(n int) bool { return string(s.key(s.documents+n)) >= text })
}

// Postings returns the documents with a term.
func (s *Segment) Postings(term string) Postings {
	if n := s.seek(term); n < s.documents+s.terms {
		if key, postings := s.entry(n); string(key) == term {
			return postings
		}
	}
	return nil
}

// Automaton recognises terms byte by byte.
type Automaton interface {
	Start() int
	Accept(state int, b byte) int
	// CanMatch is false once no further bytes can lead to a match.
	CanMatch(state int) bool
	IsMatch(state int) bool
}

// Terms returns in order the terms from first to last, both included, that an automaton accepts.
// A nil one accepts all.
func (s *Segment) Terms(first, last string, accept Automaton) iter.Seq2[[]byte, Postings] {
	return func(yield func([]byte, Postings) bool) {
		for n, end := s.seek(first), s.seek(last+"\x00"); n < end; {
			term, postings := s.entry(n)
			matches, hopeless := try(accept, term)
			if matches && !yield(term, postings) {
				return
			}
			n++
			if hopeless != nil {
				n = s.skip(n, end, hopeless)
			}
		}
	}
}

// try reports whether an automaton accepts a term. If it accepts nothing that begins like the term,
// hopeless is that beginning.
func try(accept Automaton, term []byte) (matches bool, hopeless []byte) {
	if accept == nil {
		return true, nil
	}
	state := accept.Start()
	for i, b := range term {
		state = accept.Accept(state, b)
		if !accept.CanMatch(state) {
			return false, term[:i+1]
		}
	}
	return accept.IsMatch(state), nil
}

// skip returns the first entry from n on whose key lacks a prefix. That is usually near.
func (s *Segment) skip(n, end int, prefix []byte) int {
	stride := 1
	for ; n+stride <= end && bytes.HasPrefix(s.key(n+stride-1), prefix); stride *= 2 {
		n += stride
	}
	return n + sort.Search(min(stride-1, end-n), func(i int) bool { return !bytes.HasPrefix(s.key(n+i), prefix) })
}
