package search

import (
	"encoding/json"
	"fmt"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/index/search/embedding"
	"github.com/stemedb/stemedb/index/tail"
	"github.com/stemedb/stemedb/internal/continuity"
)

// formatVersion names the way documents are made, including how lens/measure reads
// values. An index of another version is rebuilt.
const formatVersion = 10

// oldestFormat is the first of the formats of release 0.5. Such an index is kept unless descriptions of
// predicates overlap, or it is older than looseTextFormat and a predicate has loose text.
const (
	oldestFormat    = 7
	looseTextFormat = 9
)

// checkpoint says how far an index has come, and in which history.
type checkpoint struct {
	Format int
	// Model is what the settings say of the embeddings; "" if there are none.
	Model string
	// Fingerprint is that of the model that made them. It is nil before the first one, and
	// empty while those of a former model are being dropped.
	Fingerprint embedding.Fingerprint
	// Built says that the first walk over all subjects has ended; Cursor continues it.
	Built  bool
	Cursor string
	// Position is how much of the feed the documents reflect.
	tail.Position

	// Mark describes the newest state that any document was read from.
	continuity.Mark

	// opened says that this process has held it against a state.
	opened bool
}

func (c *checkpoint) encode() ([]byte, error) {
	body, err := json.Marshal(c)
	if err != nil {
		return nil, fmt.Errorf("encode the checkpoint: %w", err)
	}
	return body, nil
}

func decodeCheckpoint(raw []byte) (c checkpoint, err error) {
	if json.Unmarshal(raw, &c) != nil {
		return c, fmt.Errorf("%w: its checkpoint is damaged", errUnusable)
	}
	return c, nil
}

// observe notes a state that documents are about to be read from. It fails with
// errUnusable unless that state continues the one seen before.
func (c *checkpoint) observe(view *index.View) error {
	continues, err := c.ContinuedBy(view)
	if err != nil {
		return err
	}
	if !continues {
		return fmt.Errorf("%w: it was built from other or newer data than the node has", errUnusable)
	}
	if err := c.upgrade(view); err != nil {
		return err
	}
	if !c.opened && c.Again == nil { // version 0.4 notes a publication only when it has ended
		horizon, err := view.HorizonAt(c.Seen.Index)
		if err != nil {
			return err
		}
		c.Position = tail.At(c.After, horizon)
	}
	c.opened = true
	c.Note(view)
	return nil
}

// upgrade gives an index of an older format the current one. It fails with errUnusable if its documents may differ.
func (c *checkpoint) upgrade(view *index.View) error {
	if c.Format == formatVersion {
		return nil
	}

	var described []*assertion.Predicate
	if err := view.EachDescription(func(p *assertion.Predicate) { described = append(described, p) }); err != nil {
		return err
	}
	for _, p := range described {
		if p.LooseText && c.Format < looseTextFormat {
			return fmt.Errorf("%w: it was built by a version that reads loose text differently", errUnusable)
		}
		for _, name := range p.Names() {
			listing, err := view.DescriptionsListing(name)
			if err != nil {
				return err
			}
			if len(listing) > 1 {
				return fmt.Errorf("%w: it was built by a version that reads overlapping descriptions differently", errUnusable)
			}
		}
	}

	c.Format = formatVersion
	return nil
}
