package texts

import (
	"cmp"
	"encoding/json"
	"slices"
	"strconv"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/chat"
	"github.com/stemedb/stemedb/internal/prose"
	"github.com/stemedb/stemedb/query"
)

const (
	// earlierMessages are shown to a model before the passages. Each passage of a plain text counts as one.
	earlierMessages = 10
	// earlierPassages bounds what is shown of one of them: its first passage and its last ones.
	earlierPassages = 3
)

// earlier returns the last messages before the passages, in their order, without what is forgotten or hidden.
func (x *extraction) earlier() ([]prose.Passage, error) {
	first := x.passages[0]
	numberAt := strings.LastIndexByte(first.Subject, '#') + 1
	number, _ := strconv.Atoi(first.Subject[numberAt:]) // nothing comes before a passage without a number
	own, _ := chat.MarkOf(&first.Assertion)
	var messages [][]*assertion.Claim // the last one first, and so are the passages of each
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
		if !marked || mark != last {
			if len(messages) == earlierMessages {
				break
			}
			messages, last = append(messages, nil), mark
		}
		messages[len(messages)-1] = append(messages[len(messages)-1], found[0])
	}
	var shown []prose.Passage
	for _, passages := range slices.Backward(messages) {
		slices.Reverse(passages)
		shown = append(shown, shownMessage(passages))
	}
	return shown, nil
}

// shownMessage joins the passages of a message, and leaves out the middle of a long one.
func shownMessage(passages []*assertion.Claim) prose.Passage {
	texts := make([]string, len(passages))
	for i, passage := range passages {
		texts[i], _ = passage.Object.Text()
	}
	if len(texts) > earlierPassages {
		texts = slices.Replace(texts, 1, len(texts)-earlierPassages+1, "…")
	}
	return shownPassage(passages[0], strings.Join(texts, "\n"))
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
	var metadata map[string]any
	_ = json.Unmarshal(claim.SourceMetadata, &metadata) // a claim that was made by hand may have none
	text, _ := metadata[name].(string)
	return text
}
