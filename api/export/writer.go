package export

import (
	"bytes"
	"fmt"
	"io"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/claims/lthash"
)

// Writer writes an export, record by record.
type Writer struct {
	to       io.Writer
	sum      *blake3.Hasher
	lines    int
	content  *content
	expander *lthash.Expander
	version  int
	check    bool
}

// Unsound is the error of a record that Read would find wrong.
type Unsound struct {
	Kind assertion.Kind
	Hash assertion.Hash // of its content, if it has one
	Err  error
}

func (u *Unsound) Error() string {
	if u.Hash == (assertion.Hash{}) {
		return fmt.Sprintf("a %s: %v", u.Kind, u.Err)
	}
	return fmt.Sprintf("the %s %s: %v", u.Kind, u.Hash, u.Err)
}

func (u *Unsound) Unwrap() error { return u.Err }

// Check makes Add verify each record, and write none that is Unsound.
func (w *Writer) Check() { w.check = true }

// NewWriter writes the header. Without a version, it has the first.
func NewWriter(to io.Writer, h Header) (*Writer, error) {
	h.Version = max(h.Version, FirstVersion)
	if h.Selection != nil && *h.Selection == (Selection{}) {
		h.Selection = nil
	}
	w := &Writer{to: to, version: h.Version, sum: blake3.New(), content: newContent(), expander: lthash.NewExpander(digestContext)}
	raw, err := encode(h)
	if err != nil {
		return nil, err
	}
	return w, w.write(raw)
}

func (w *Writer) write(raw []byte) error {
	w.lines++
	_, _ = w.sum.Write(raw) // a hash never fails
	_, err := w.to.Write(raw)
	return err
}

// Add writes a record. The caller keeps to the order of Section.
func (w *Writer) Add(e *assertion.Event) error {
	r := Record{Kind: e.Kind, Commit: e.Commit, Authority: e.Authority, Entry: e.Entry}
	if e.Claim != nil {
		r.Entry, r.Authority = &e.Claim.Assertion, e.Claim.Authority
		if e.Claim.Review.Hides() && w.version > FirstVersion {
			r.Quarantine = append([]assertion.Finding{}, e.Claim.Findings...)
		}
	} else if cosigned, ok := e.Entry.(*assertion.Cosignature); ok {
		r.Entry = cosigned.Assertion
	}
	if r.section() < 0 {
		return fmt.Errorf("an export has no place for a %s", r.Kind)
	}
	var content any = r.Entry
	if horizon, ok := r.Entry.(*assertion.Expiry); ok {
		content = horizon.Thinned
	}
	record, err := encode(content)
	if err != nil {
		return err
	}
	l := line{Kind: r.Kind.String(), Position: v1.FormatPosition(r.Commit.Position), CommittedAt: r.Commit.At, Authority: r.Authority, Quarantine: r.Quarantine, Record: record}
	var signed bool
	if r.Hash, signed = hashed(r.Entry); signed {
		l.Hash = r.Hash.String()
	}
	raw, err := encode(l)
	if err != nil {
		return err
	}
	if w.check {
		alone := &chunk{lines: [][]byte{raw}, content: newContent()}
		alone.check(w.expander, false)
		if len(alone.faults) > 0 {
			return &Unsound{r.Kind, r.Hash, alone.faults[0].Err}
		}
	}
	if err := w.content.add(w.expander, &r, bytes.TrimSpace(record)); err != nil {
		return err
	}
	return w.write(raw)
}

// Close writes the trailer. Without it the file is not whole.
func (w *Writer) Close() (*Trailer, error) {
	raw, t, err := w.content.trailer(w.lines, assertion.Hash(w.sum.Sum(nil)))
	if err != nil {
		return nil, err
	}
	_, err = w.to.Write(raw)
	return t, err
}
