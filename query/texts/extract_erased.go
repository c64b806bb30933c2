package texts

import (
	"fmt"
	"slices"
	"sort"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/erasure"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/internal/memory/prose"
)

// admittedValues returns the values of an item that may become claims, and notes the others.
func (x *extraction) admittedValues(h *history, item prose.Item, said *datedClaim, passage *assertion.Claim) (values []assertion.ObjectValue, err error) {
	q := assertion.Question{Subject: item.Subject, Predicate: item.Predicate}
	values = slices.Clone(item.Values)
	if said.assistant {
		if values, err = x.newValues(h, item, said); err != nil {
			return nil, err
		}
	}
	readBefore := func(old *datedClaim) bool {
		return old.Superseded && old.by == x.agent && old.position == said.position
	}
	if slices.ContainsFunc(h.claims, readBefore) {
		values = slices.DeleteFunc(values, func(value assertion.ObjectValue) bool {
			withdrawn := slices.ContainsFunc(h.sayingTheSame(said.withValue(value)), readBefore)
			if withdrawn {
				x.note(withdrawnNote, x.questionText(q))
			}
			return withdrawn
		})
	}
	return paging.Keep(values, len(values), func(value assertion.ObjectValue) (bool, error) {
		if h.askedToForget(said.withValue(value)) {
			x.note("a value of %s was left out, because its speaker has asked to forget it", x.questionText(q))
			return false, nil
		}

		erased, err := x.erasedSince(h.lastTold(said.withValue(value), passage), q, value)
		if erased {
			x.note("a value of %s was left out, because it was erased from this text", x.questionText(q))
		}
		return !erased, err
	})
}

const withdrawnNote = "a value of %s was left out, because it was drawn from the same passage before and has been withdrawn since"

// lastTold returns the position after which an erasure bars the value of a claim. Only a person's new words overrule an
// erasure. An edited message and a note that is said anew may have old ones, and the assistant may repeat the conversation.
func (h *history) lastTold(c *datedClaim, passage *assertion.Claim) (last assertion.Position) {
	switch {
	case c.message.Edit > 0, metadataField(passage, metaAnew) != nil:
		return last
	case !c.assistant:
		return c.position
	}
	for _, old := range h.onValueOf(c) {
		if !old.assistant && old.position.Compare(last) > 0 {
			last = old.position
		}
	}
	return last
}

type erasedView interface {
	erasure.CheckView
	PurgeIndex() (uint64, error)
}

// erasedSince reports whether a value was erased from the claims of the text after a position in the log.
func (x *extraction) erasedSince(since assertion.Position, q assertion.Question, value assertion.ObjectValue) (bool, error) {
	view, checks := x.Whole.(erasedView)
	if !checks {
		return false, fmt.Errorf("a view of type %T cannot tell which values were erased", x.Whole)
	}
	if last, err := view.PurgeIndex(); last < since.Index || err != nil { // which spares new messages the reading of all erasures
		return false, err
	}
	if x.blocksFrom == nil {
		if err := x.readErasures(); err != nil {
			return false, err
		}
	}
	first := sort.Search(len(x.erasures), func(i int) bool { return x.erasures[i].Commit.Compare(since) > 0 })
	if first == len(x.erasures) {
		return false, nil
	}
	if x.blocksFrom[first] == nil {
		x.blocksFrom[first] = erasure.NewBlocks(x.erasures[first:])
	}
	req := v1.BlockCheckRequest{Source: x.passages[0].SourceHash, Claims: []v1.CheckedClaim{{Subject: q.Subject, Predicate: q.Predicate, Object: &value}}}
	checked, err := x.blocksFrom[first].Check(view, x.Scope, req)
	if err != nil {
		return false, err
	}
	return slices.ContainsFunc(checked.Blocked, func(b v1.Blocked) bool { return b.Why == v1.BlockedErased }), nil
}

// readErasures keeps only the blocks on single values. Those on names and prefixes do not apply to a chat, since
// somebody whose memory was erased may begin a new one.
func (x *extraction) readErasures() error {
	parts, err := x.Whole.Erasures()
	if err != nil {
		return err
	}
	for _, part := range parts {
		blocks := slices.DeleteFunc(slices.Clone(part.Entry.Blocks), func(b assertion.Block) bool { return b.Of != assertion.BlockValue })
		part.Entry = &assertion.Erasure{Blocks: blocks, Lifts: part.Entry.Lifts}
		x.erasures = append(x.erasures, part)
	}
	x.blocksFrom = map[int]*erasure.Blocks{}
	return nil
}
