package search

import (
	"encoding/json"
	"fmt"

	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/index/search/embedding"
	"github.com/stemedb/stemedb/index/tail"
	"github.com/stemedb/stemedb/internal/continuity"
)

// formatVersion names the way documents are made, including how lens/measure reads
// values. An index of another version is rebuilt.
const formatVersion = 10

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
	// HasUnitFlags says that no document lacks them, and UnitFlagsCursor continues the walk that adds them (unit_flags.go).
	HasUnitFlags    bool
	UnitFlagsCursor string
	// Position is how much of the feed the documents reflect.
	tail.Position

	// Mark describes the newest state that any document was read from.
	continuity.Mark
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

	c.Note(view)
	return nil
}
