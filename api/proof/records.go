package proof

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"

	"golang.org/x/mod/sumdb/tlog"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// Item is a leaf with what a node has stored for it.
type Item struct {
	Position assertion.Position
	// Hash is nil for a record that has no leaf.
	Hash *assertion.Hash
	// Record is nil if nothing is stored for the leaf.
	Record *Record
	// Erased is the leaf of a record that an erasure has removed or rewritten.
	Erased *Leaf
	// Expired, if it is not nil, is all that the item has. It comes before the leaves.
	Expired *Expired
}

// line is the JSON form of an Item, or the end of them.
type line struct {
	Position string          `json:"position,omitempty"`
	Hash     *assertion.Hash `json:"leaf_hash,omitempty"`

	Kind        assertion.Kind `json:"kind,omitempty"`
	CommittedAt uint64         `json:"committed_at,omitempty"`
	Authority   string         `json:"authority,omitempty"`
	Salt        []byte         `json:"salt,omitempty"`
	Record      []byte         `json:"record,omitempty"`

	// Erased and Withheld are the data of a leaf whose record is not sent.
	Erased   []byte `json:"erased,omitempty"`
	Withheld []byte `json:"withheld,omitempty"`

	// Expired is on a line without a position, at which an older verifier stops.
	Expired *Expired `json:"expired,omitempty"`

	End bool `json:"end,omitempty"`
}

// WriteRecords writes a checkpoint, and then the items that walk visits, as lines of JSON. The
// record of an API key holds the hash of its secret, so the leaf that follows from it is sent
// instead. After an error the last line is missing.
func WriteRecords(to io.Writer, head *v1.CheckpointResponse, walk func(visit func(*Item) error) error) error {
	out := json.NewEncoder(to)
	if err := out.Encode(head); err != nil {
		return err
	}
	err := walk(func(item *Item) error {
		l := line{Position: v1.FormatPosition(item.Position), Hash: item.Hash}
		switch r := item.Record; {
		case item.Expired != nil:
			l = line{Expired: item.Expired}
		case item.Erased != nil:
			l.Erased = item.Erased.Append(nil)
		case r == nil:
		case r.Kind == assertion.KindAPIKey:
			leaf, _, err := r.Leaf()
			if err != nil {
				return err
			}
			l.Withheld = leaf.Append(nil)
		default:
			l.Kind, l.CommittedAt, l.Authority, l.Salt, l.Record = r.Kind, r.Commit.At, r.Authority, r.Salt, r.Bytes
		}
		return out.Encode(&l)
	})
	if err != nil {
		return err
	}
	return out.Encode(line{End: true})
}

// maxLine bounds a line: the largest record fits in base64.
const maxLine = 64 << 20

// maxFaults is how many faults a Report describes.
const maxFaults = 10

// Report is what CheckRecords has found.
type Report struct {
	// Records counts those that match their leaves, and Erased the leaves that an erasure accounts for.
	Records, Erased uint64
	// Expired counts the leaves below the Horizon whose records are gone. Nothing proves what those records were.
	Expired uint64
	// Horizon is the newest one in the history, and zero if no claim has expired.
	Horizon assertion.Horizon
	// Faults counts what is wrong, and First describes the first of it.
	Faults uint64
	First  []string
}

// Err wraps ErrInvalid if anything is wrong.
func (r *Report) Err() error {
	if r.Faults == 0 {
		return nil
	}
	err := fmt.Errorf("%w: the node's records are not those of its history (faults in all: %d)", ErrInvalid, r.Faults)
	for _, fault := range r.First {
		err = fmt.Errorf("%w\n%s", err, fault)
	}
	return err
}

func (r *Report) fault(format string, args ...any) {
	r.Faults++
	if len(r.First) < maxFaults {
		r.First = append(r.First, fmt.Sprintf(format, args...))
	}
}

// CheckRecords reads what WriteRecords wrote. It checks that the leaves make up the tree of the
// checkpoint, that every record has a leaf, and that every leaf has its record, unless an erasure
// in the tree names it or it lies below a horizon of expiry in the tree. The checkpoint is returned for the caller
// to check. progress is told how many leaves were read. An error means that the check did not come to its end.
func CheckRecords(in io.Reader, progress func(leaves uint64)) (*v1.CheckpointResponse, *Report, error) {
	lines := bufio.NewScanner(in)
	lines.Buffer(make([]byte, 1<<16), maxLine)
	next := func(into any) error {
		if lines.Scan() {
			return errors.Join(lines.Err(), json.Unmarshal(lines.Bytes(), into))
		}
		return errors.Join(lines.Err(), errors.New("the node stopped before their end; its log says why"))
	}
	head := new(v1.CheckpointResponse)
	c := checking{claims: map[assertion.Hash]bool{}, redactions: map[redacted]redaction{}, rewritten: map[assertion.Position]uint64{}}
	err := next(head)
	for err == nil {
		var l line
		if err = next(&l); err == nil && l.End {
			c.finish(&head.Checkpoint)
			return head, &c.Report, nil
		}
		if err == nil {
			err = c.take(&l)
			progress(c.size)
		}
	}
	return nil, nil, fmt.Errorf("read the records after leaf %d: %w", c.size, err)
}

type checking struct {
	Report
	size uint64
	// edge holds the roots of the complete subtrees so far, the largest first.
	edge []tlog.Hash
	// newest is the highest position so far. A leaf that does not exceed it is a later version,
	// and rewritten has the index of the last such leaf at each position.
	newest    assertion.Position
	rewritten map[assertion.Position]uint64
	// gone are the leaves without a record, which wait for the end to be held to the erasures.
	gone       []goneLeaf
	claims     map[assertion.Hash]bool
	redactions map[redacted]redaction
	gaps       gaps
}

type goneLeaf struct {
	index uint64
	Leaf
}

type redacted struct {
	position assertion.Position
	entry    assertion.Hash
}

// redaction says how much of an entry was erased.
type redaction uint8

const (
	inPart redaction = 1 + iota
	entirely
)

func (c *checking) take(l *line) error {
	if l.Expired != nil && c.size == 0 {
		c.gaps.stated = l.Expired
		return nil
	}

	position, err := v1.ParsePosition(l.Position)
	if err != nil {
		return err
	}
	if l.Hash == nil {
		c.fault("a record at position %s has no leaf: it was added", l.Position)
		return nil
	}
	index := c.size
	c.add(tlog.Hash(*l.Hash))
	var leaf Leaf
	var entry assertion.Entry
	switch {
	case l.Record != nil:
		r := Record{Commit: assertion.Commit{Position: position, At: l.CommittedAt}, Kind: l.Kind, Authority: l.Authority, Salt: l.Salt, Bytes: l.Record}
		leaf, entry, err = r.Leaf()
	case l.Erased != nil:
		leaf, err = ParseLeaf(l.Erased)
	case l.Withheld != nil:
		if leaf, err = ParseLeaf(l.Withheld); err == nil && leaf.Kind != assertion.KindAPIKey {
			err = fmt.Errorf("the node withholds a %s", leaf.Kind)
		}
	case c.gaps.allows(index):
		c.Expired++
		return nil
	default:
		c.fault("the record at position %s (leaf %d) is missing", l.Position, index)
		return nil
	}
	switch {
	case err != nil:
		c.fault("the record at position %s (leaf %d) cannot be read: %v", l.Position, index, err)
	case leaf.Hash() != *l.Hash:
		c.fault("the %s at position %s does not match leaf %d: it was changed", leaf.Kind, l.Position, index)
	default:
		c.note(index, &leaf, entry, l.Erased != nil)
	}
	return nil
}

// note takes a leaf whose data is proved.
func (c *checking) note(index uint64, leaf *Leaf, entry assertion.Entry, erased bool) {
	if position := leaf.Commit.Position; index == 0 || position.Compare(c.newest) > 0 {
		c.newest = position
	} else {
		c.rewritten[position] = index
	}
	c.gaps.see(index, leaf.Commit, entry)
	if erased {
		c.gone = append(c.gone, goneLeaf{index, *leaf})
		return
	}
	c.Records++
	erasure, ok := entry.(*assertion.Erasure)
	if !ok {
		return
	}
	for _, claim := range erasure.Claims {
		c.claims[claim] = true
	}
	for _, r := range erasure.Redactions {
		extent, target := inPart, redacted{r.Position, r.Hash}
		if r.Fields == 0 {
			extent = entirely
		}
		c.redactions[target] = max(c.redactions[target], extent)
	}
}

// add joins a leaf hash to the subtrees that it completes.
func (c *checking) add(hash tlog.Hash) {
	for n := c.size; n&1 == 1; n >>= 1 {
		last := len(c.edge) - 1
		hash, c.edge = tlog.NodeHash(c.edge[last], hash), c.edge[:last]
	}
	c.edge, c.size = append(c.edge, hash), c.size+1
}

func (c *checking) finish(checkpoint *v1.Checkpoint) {
	c.gaps.finish(&c.Report)
	for _, g := range c.gone {
		extent := c.redactions[redacted{g.Commit.Position, g.Entry}]
		if g.Claim != (assertion.Hash{}) && c.claims[g.Claim] || extent == entirely || extent == inPart && c.rewritten[g.Commit.Position] > g.index {
			c.Erased++
			continue
		}
		c.fault("the %s at position %s (leaf %d) is gone, and no erasure in the log names it", g.Kind, v1.FormatPosition(g.Commit.Position), g.index)
	}
	root := tlog.Hash(checkpoint.Root) // an empty tree has nothing to check
	for i, hash := range slices.Backward(c.edge) {
		if i < len(c.edge)-1 {
			hash = tlog.NodeHash(hash, root)
		}
		root = hash
	}
	if c.size != checkpoint.Size || root != tlog.Hash(checkpoint.Root) {
		c.fault("the %d leaves do not make up the tree of %d leaves that the node has signed", c.size, checkpoint.Size)
	}
}
