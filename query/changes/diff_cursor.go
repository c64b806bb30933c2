package changes

import (
	"encoding/base64"
	"fmt"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// DiffCursor is where a diff of many subjects continues. Such a diff compares only the questions
// that something touched in between. It reads that span in chunks of a limited number of records,
// and pages through the list of each chunk's questions. An entry that bears on more claims than that,
// as the retraction of a source may, spans several chunks.
type DiffCursor struct {
	chunk string // where the chunk begins; empty for the first
	// after is the last question that was compared.
	after assertion.Question
	// part is where that question is in a list that is made in parts. It is true only of a list with the same
	// version. The version is empty for a list that is made at once.
	part    int
	version string
}

// positionInParts is how a cursor writes its version, its part and its question.
const positionInParts = "%s %d %q %q"

// String puts the position in a list of parts where the predicate is, behind an empty subject.
func (c DiffCursor) String() string {
	subject, predicate := c.after.Subject, c.after.Predicate
	if c.version != "" {
		subject, predicate = "", fmt.Sprintf(positionInParts, c.version, c.part, subject, predicate)
	}
	return base64.RawURLEncoding.EncodeToString([]byte(c.chunk + "\x00" + subject + "\x00" + predicate))
}

// ParseDiffCursor reads the cursor of a page of a diff.
func ParseDiffCursor(text string) (DiffCursor, error) {
	raw, err := base64.RawURLEncoding.DecodeString(text)
	fields := strings.Split(string(raw), "\x00")
	if err != nil || len(fields) != 3 {
		return DiffCursor{}, cluster.ErrBadCursor
	}
	chunk, subject, predicate := fields[0], fields[1], fields[2]
	if subject != "" || predicate == "" {
		return DiffCursor{chunk: chunk, after: assertion.Question{Subject: subject, Predicate: predicate}}, nil
	}
	c := DiffCursor{chunk: chunk}
	if _, err := fmt.Sscanf(predicate, positionInParts, &c.version, &c.part, &c.after.Subject, &c.after.Predicate); err != nil || c.part < 0 {
		return DiffCursor{}, cluster.ErrBadCursor
	}
	return c, nil
}
