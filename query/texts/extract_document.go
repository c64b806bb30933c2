package texts

import (
	"strconv"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/memory/chat"
	"github.com/stemedb/stemedb/internal/memory/prose"
	"github.com/stemedb/stemedb/query"
)

const (
	sourceTokens, beginningTokens = 60, 160
	// beginningPassages is more than one, because a title may stand alone before a table.
	beginningPassages = 3
)

// addDocument tells the model which document it reads, since a later part may say only "the tenant", or have a table's
// rows without their headings. It returns how many of some tokens are left.
func (x *extraction) addDocument(m *prose.Material, room int) (int, error) {
	first := x.passages[0]
	if x.isConversation() {
		return room, nil
	}

	m.Source = prose.Beginning(first.TextName(), min(sourceTokens, room/3))
	room -= prose.ItemTokens(m.Source)

	var texts []string
	_, number, _ := chat.PlaceOf(first.Subject)
	for n := 1; n < number && n <= beginningPassages; n++ {
		filter := assertion.Filter{Subject: strings.TrimRight(first.Subject, "0123456789") + strconv.Itoa(n), Predicate: assertion.PassagePredicate}
		found, _, _, err := x.View.Claims(filter, 1, query.ShortScan)
		if err != nil {
			return 0, err
		}
		if len(found) > 0 && found[0].SourceHash == first.SourceHash {
			texts = append(texts, found[0].Object.String())
		}
	}

	m.Beginning = prose.Beginning(strings.Join(texts, "\n"), min(beginningTokens, room/2))
	return room - prose.ItemTokens(m.Beginning), nil
}

func (x *extraction) isConversation() bool {
	_, marked := chat.MarkOf(&x.passages[0].Assertion)
	return marked
}
