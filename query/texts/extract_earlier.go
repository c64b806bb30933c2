package texts

import (
	"cmp"
	"encoding/json"
	"slices"
	"strconv"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/memory/chat"
	"github.com/stemedb/stemedb/internal/memory/prose"
	"github.com/stemedb/stemedb/query"
)

// earlier returns as many of the last messages before the passages as fit into some tokens, in their order, without
// what is forgotten or hidden. Each passage of a plain text counts as a message.
func (x *extraction) earlier(room int) (shown []prose.Passage, _ error) {
	first := x.passages[0]
	numberAt := strings.LastIndexByte(first.Subject, '#') + 1
	number, _ := strconv.Atoi(first.Subject[numberAt:]) // nothing comes before a passage without a number
	own, _ := chat.MarkOf(&first.Assertion)
	var message []*assertion.Claim // the passages of the one that is being read
	longest := room / 3            // so that a long reply does not crowd out the question before it
	show := func() (fits bool) {
		one := shownMessage(message, longest)
		message = nil
		room -= prose.ItemTokens(one)
		if room >= 0 {
			shown = slices.Insert(shown, 0, one)
		}
		return room >= 0
	}
	var last chat.Mark
	for n := number - 1; n > 0 && n >= number-query.ShortScan; n-- {
		filter := assertion.Filter{Subject: first.Subject[:numberAt] + strconv.Itoa(n), Predicate: assertion.PassagePredicate}
		found, _, _, err := x.View.Claims(filter, 1, query.ShortScan)
		if err := cmp.Or(err, x.Ctx.Err()); err != nil {
			return nil, err
		}
		if len(found) == 0 || found[0].SourceHash != first.SourceHash {
			continue
		}
		mark, marked := chat.MarkOf(&found[0].Assertion)
		if marked && mark.Number > own.Number { // an edited message may be stored after those that follow it
			continue
		}
		if message != nil && (!marked || mark != last) && !show() {
			break
		}
		last = mark
		message = slices.Insert(message, 0, found[0])
	}
	if message != nil {
		show()
	}
	return shown, nil
}

// shownMessage joins the passages of a message, and leaves out the middle of a long one.
func shownMessage(passages []*assertion.Claim, tokens int) prose.Passage {
	texts := make([]string, len(passages))
	for i, passage := range passages {
		texts[i], _ = passage.Object.Text()
	}
	return shownPassage(passages[0], prose.Abridge(strings.Join(texts, "\n"), tokens))
}

func shownPassage(passage *assertion.Claim, text string) prose.Passage {
	return prose.Passage{Date: cmp.Or(ownDate(passage), day(passage.Timestamp)), Speaker: speakerOf(passage), Text: text}
}

// ownDate is the speaker's date if a passage has one, or "".
func ownDate(passage *assertion.Claim) string {
	return metadataText(passage, chat.MetaDate)
}

// metadataText returns a text in the source_metadata of a claim, or "".
func metadataText(claim *assertion.Claim, name string) string {
	text, _ := metadataField(claim, name).(string)
	return text
}

func metadataField(claim *assertion.Claim, name string) any {
	var metadata map[string]any
	_ = json.Unmarshal(claim.SourceMetadata, &metadata) // a claim that was made by hand may have none
	return metadata[name]
}
