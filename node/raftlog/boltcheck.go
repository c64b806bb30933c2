package raftlog

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/fnv"
	"io"
	"io/fs"
	"os"
)

// bbolt trusts its pages, and a damaged one can crash the process while the file is
// opened. So the structure of the pages is checked first. Keys and values are not: entries
// have checksums of their own.

// The layout of bbolt's pages: a header, as many elements as it says, then their keys and
// values. Numbers are in native byte order.
const (
	boltMagic       = 0xed0cdaed
	boltVersion     = 2
	boltHead        = 16
	boltElement     = 16
	boltBucketEntry = 16
	boltMetaSum     = 56 // offset of a meta page's checksum, after the header

	boltBranch = 1
	boltLeaf   = 2
	boltFree   = 16
	boltNoList = ^uint64(0)
	boltBucket = 1 // flag of an element that is a bucket

	boltSmallestPage = 1 << 10
	boltLargestPage  = 64 << 10

	// raft-boltdb keeps the entries in this bucket, with their big-endian indexes as keys.
	boltLogBucket = "logs"
	boltIndexKey  = 8
)

var native = binary.NativeEndian

// boltCheck is the check of one file.
type boltCheck struct {
	file     io.ReaderAt
	pageSize int
	pages    uint64 // their number
	free     uint64 // page of the free list, boltNoList if there is none
	root     []byte // entry of the root bucket
	seen     map[uint64]bool
	inLog    bool // the bucket of the entries is being checked
	found    boltFindings
}

// boltFindings is what is wrong with a file of which most can still be read.
type boltFindings struct {
	// behind says that one of the two meta pages is damaged. That may have been the newer one, and
	// bbolt then goes back to the commit before the last.
	behind bool
	// damage is that of the first damaged page of entries, nil if there is none.
	damage error
	// first is the first entry, if the entries take several pages. tail is the first entry of the last
	// page if that page is damaged, and otherwise 0.
	first, tail uint64
}

// errBoltLoop means that a read might never end.
var errBoltLoop = errors.New("two ways lead to it")

// checkBolt checks a bbolt file that is not open.
//
// Errors: ErrDamaged for any damage that boltFindings cannot describe.
func checkBolt(path string) (found boltFindings, err error) {
	file, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return found, nil
	}
	if err != nil {
		return found, fmt.Errorf("look at the raft log: %w", err)
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	if info, err := file.Stat(); err != nil || info.Size() == 0 { // it is new
		return found, err
	}

	b, behind := newestMeta(file)
	if b == nil {
		return found, fmt.Errorf("%w: neither page of %s that says where the data begins is whole", ErrDamaged, path)
	}
	err = b.bucket(b.root)
	if err == nil && b.free != boltNoList {
		err = b.freeList()
	}
	if err == nil && behind { // a copy of the rest would not show that a write may be missing
		err = b.found.damage
	}
	if err != nil {
		return found, fmt.Errorf("%w: %s: %w", ErrDamaged, path, err)
	}

	found = b.found
	found.behind = behind
	if found.damage != nil {
		found.damage = fmt.Errorf("%w: %s: %w", ErrDamaged, path, found.damage)
	}
	return found, nil
}

// newestMeta returns what the newer of the intact meta pages says, nil if neither is
// intact, and reports whether only one is.
func newestMeta(file io.ReaderAt) (newest *boltCheck, alone bool) {
	commit, intact := uint64(0), 0
	look := func(at int64) {
		var page [boltHead + boltMetaSum + 8]byte
		if _, err := file.ReadAt(page[:], at); err != nil {
			return
		}
		meta := page[boltHead:]
		sum := fnv.New64a()
		_, _ = sum.Write(meta[:boltMetaSum]) // never fails
		if native.Uint32(meta) != boltMagic || native.Uint32(meta[4:]) != boltVersion || native.Uint64(meta[boltMetaSum:]) != sum.Sum64() {
			return
		}
		intact++
		if number := native.Uint64(meta[48:]); newest == nil || number > commit {
			commit = number
			newest = &boltCheck{
				file: file, pageSize: int(native.Uint32(meta[8:])), pages: native.Uint64(meta[40:]), free: native.Uint64(meta[32:]),
				root: bytes.Clone(meta[16:32]), seen: map[uint64]bool{},
			}
		}
	}
	look(0)
	if newest != nil {
		look(int64(newest.pageSize))
	} else {
		for size := int64(boltSmallestPage); size <= boltLargestPage && newest == nil; size *= 2 {
			look(size)
		}
	}
	return newest, intact == 1
}

// bucket checks a bucket, given its entry: the number of its first page, or 0 and the page
// itself.
func (b *boltCheck) bucket(entry []byte) error {
	if len(entry) < boltBucketEntry {
		return fmt.Errorf("the entry of a bucket has %d bytes", len(entry))
	}
	if page := native.Uint64(entry); page != 0 {
		return b.page(page, nil, nil)
	}
	return b.elements(entry[boltBucketEntry:], 0, nil, nil)
}

// page checks a page and those below it. Its keys must lie between first and end; a nil
// end is no bound.
func (b *boltCheck) page(number uint64, first, end []byte) error {
	page, err := b.read(number)
	if err != nil {
		return err
	}
	return b.elements(page, number, first, end)
}

// read reads a page and its overflow pages.
func (b *boltCheck) read(number uint64) ([]byte, error) {
	if number < 2 || number >= b.pages {
		return nil, fmt.Errorf("page %d is none that can be meant", number)
	}
	if b.seen[number] {
		return nil, fmt.Errorf("page %d: %w", number, errBoltLoop)
	}
	page := make([]byte, b.pageSize)
	if _, err := b.file.ReadAt(page, int64(number)*int64(b.pageSize)); err != nil {
		return nil, fmt.Errorf("page %d cannot be read: %w", number, err)
	}
	more := uint64(native.Uint32(page[12:]))
	if native.Uint64(page) != number || number+more >= b.pages {
		return nil, fmt.Errorf("page %d is another one", number)
	}
	for i := range more + 1 {
		if b.seen[number+i] {
			return nil, fmt.Errorf("page %d is part of another one", number+i)
		}
		b.seen[number+i] = true
	}
	if more > 0 {
		page = make([]byte, int(1+more)*b.pageSize)
		if _, err := b.file.ReadAt(page, int64(number)*int64(b.pageSize)); err != nil {
			return nil, fmt.Errorf("page %d cannot be read to its end: %w", number, err)
		}
	}
	return page, nil
}

// freeList checks that no page on the free list is in use. The buckets must have been
// checked before.
func (b *boltCheck) freeList() error {
	page, err := b.read(b.free)
	if err != nil {
		return err
	}
	ids, count := page[boltHead:], uint64(native.Uint16(page[10:]))
	if count == 0xffff { // the count does not fit into the header
		count, ids = native.Uint64(ids), ids[8:]
	}
	if native.Uint16(page[8:]) != boltFree || count > uint64(len(ids)/8) {
		return fmt.Errorf("page %d has no list of free pages", b.free)
	}
	for last := uint64(1); count > 0; count-- {
		id := native.Uint64(ids)
		if id <= last || id >= b.pages || b.seen[id] {
			return fmt.Errorf("page %d is in use, and in the list of free pages", id)
		}
		last, ids = id, ids[8:]
	}
	return nil
}

// elements checks the elements of a page, and what lies below them.
func (b *boltCheck) elements(page []byte, number uint64, first, end []byte) error {
	if len(page) < boltHead {
		return fmt.Errorf("a page has %d bytes", len(page))
	}
	kind, count := native.Uint16(page[8:]), int(native.Uint16(page[10:]))
	if kind != boltBranch && kind != boltLeaf || boltHead+count*boltElement > len(page) || kind == boltBranch && count == 0 {
		return fmt.Errorf("page %d is of the kind %d and has %d elements", number, kind, count)
	}
	var below []boltChild
	for i := range count {
		key, value, flags, child := boltElementAt(page, kind, i)
		after := bytes.Compare(key, first)
		if len(key) == 0 || after < 0 || after == 0 && i > 0 || end != nil && bytes.Compare(key, end) >= 0 {
			return fmt.Errorf("element %d of page %d is none that can be there", i, number)
		}
		first = key
		if kind == boltBranch {
			below = append(below, boltChild{child, key})
		} else if flags&boltBucket != 0 {
			b.inLog = string(key) == boltLogBucket
			if err := b.bucket(value); err != nil {
				return err
			}
		}
	}
	return b.children(below, end)
}

// children checks the pages below a branch. In the bucket of the entries it notes a damaged one and goes on.
func (b *boltCheck) children(below []boltChild, end []byte) error {
	for i, child := range below {
		until := end
		if i+1 < len(below) {
			until = below[i+1].first
		}
		var index uint64
		if b.inLog && len(child.first) == boltIndexKey {
			index = binary.BigEndian.Uint64(child.first)
		}
		b.found.first = cmp.Or(b.found.first, index)

		err := b.page(child.page, child.first, until)
		if err == nil {
			continue
		}
		if index == 0 || errors.Is(err, errBoltLoop) {
			return err
		}

		b.found.damage = cmp.Or(b.found.damage, err)
		if until == nil {
			b.found.tail = index
		}
	}
	return nil
}

// boltChild is a child of a branch page.
type boltChild struct {
	page  uint64
	first []byte // lower bound of its keys
}

// boltElementAt returns an element of a page: its key, and its value or child page. The
// key is empty if the element reaches beyond the page.
func boltElementAt(page []byte, kind uint16, i int) (key, value []byte, flags uint32, child uint64) {
	at := boltHead + i*boltElement
	element, valueSize := page[at:at+boltElement], uint32(0)
	if kind == boltLeaf {
		flags, valueSize, element = native.Uint32(element), native.Uint32(element[12:]), element[4:]
	} else {
		child = native.Uint64(element[8:])
	}
	from, keySize := uint64(at)+uint64(native.Uint32(element)), uint64(native.Uint32(element[4:]))
	if end := from + keySize + uint64(valueSize); end <= uint64(len(page)) {
		return page[from : from+keySize], page[from+keySize : end], flags, child
	}
	return nil, nil, 0, 0
}
