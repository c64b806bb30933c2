package importer

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/frontend/importer/basis"
	"github.com/stemedb/stemedb/frontend/importer/delivery"
	"github.com/stemedb/stemedb/frontend/importer/spill"
	"github.com/stemedb/stemedb/frontend/importer/table"
)

// A plan shows this much of its outcome.
const (
	previewClaims   = 10
	previewRefusals = 20
)

// Plan is a table that has been read in full and can be imported. It is not safe
// for concurrent use.
type Plan struct {
	// Understood says in a few lines how the table is read.
	Understood []string `json:"understood"`
	Rows       int      `json:"rows"`
	Claims     int      `json:"claims"`
	Nulls      int      `json:"nulls"`
	// Refused counts the rows and cells that cannot become claims.
	Refused       int        `json:"refused"`
	FirstClaims   []Unsigned `json:"first_claims"`
	FirstRefusals []Refusal  `json:"first_refusals"`
	// Bytes is about the size of all claims.
	Bytes int `json:"-"`
	// Amend, if set, may add to each claim before Each hands it on.
	Amend func(*assertion.Assertion) `json:"-"`
	// Copies are the plans whose claims Amend names, as Snapshot.Stands has heard of them. They must be
	// compared first. Joins is the digest of whatever else Amend depends on.
	Copies []*Plan  `json:"-"`
	Joins  [16]byte `json:"-"`

	mapper *Mapper
	file   *table.File
	table  *table.Table
	fields *fieldTable

	subject, predicate, source, class, confidence, timestamp, validFrom, validUntil field

	objects    []field
	columns    *valueColumns
	dateFormat table.DateFormat
	// repeated has a bit for each claim, set if the same claim comes again later.
	repeated         bits
	earliest, latest uint64
	shared           *sharedKeys
	fileTime         FileTime
	// reported counts the lines of Understood that a rehearsal writes.
	reported int
	// name is the path of the input, and content its digest.
	name, content string
	// basis is nil unless the file was read as an edition.
	basis *basis.Basis
	// edition, if set, chooses and dates the claims that Each hands on.
	edition *edition
	// compared is the last comparison of the plan as an edition, and claimsDigest stands for all of its claims.
	compared     *edition
	claimsDigest []byte
}

// field is a column that the mapping names. Without a name it is not in use.
type field struct {
	name  string
	index int
}

// NewPlan reads a whole file, which must stay open while the plan is used. It
// fails if the file does not fit the mapping, or can be read in more than one way.
func NewPlan(ctx context.Context, file *table.File, mapper *Mapper) (*Plan, error) {
	return newPlan(ctx, file, mapper, nil, false)
}

// newPlan reads the file as an edition if against is set. repeats says that it was imported before.
func newPlan(ctx context.Context, file *table.File, mapper *Mapper, against *basis.Basis, repeats bool) (*Plan, error) {
	m := &mapper.mapping
	t, err := mapper.openTable(ctx, file)
	if err != nil {
		return nil, err
	}
	locate := func(name string) field {
		if name == "" {
			return field{index: -1}
		}
		index, _ := t.index(name, "") // Open has found it
		return field{table.CleanName(name), index}
	}
	p := &Plan{
		mapper: mapper, file: file, table: t.table, fields: t, columns: newValueColumns(m), dateFormat: m.DateFormat,
		subject: locate(m.SubjectColumn), source: locate(m.SourceColumn), class: locate(m.SourceClassColumn),
		confidence: locate(m.ConfidenceColumn), timestamp: locate(m.TimestampColumn), predicate: locate(""),
		validFrom: locate(m.ValidFromColumn), validUntil: locate(m.ValidUntilColumn),
	}
	if m.ObjectColumn != "" {
		p.predicate = locate(m.PredicateColumn)
	}
	for _, name := range m.objectColumns() {
		p.objects = append(p.objects, locate(name))
	}
	var unread error
	if p.basis = against; against != nil {
		p.columns.complete = func(c *valueColumn, objectType string) {
			if c.Repeats = repeats; unread == nil {
				unread = p.holdAgainstBasis(ctx, c, objectType)
			}
		}
	}
	if err := p.infer(ctx); err != nil || unread != nil {
		return nil, cmp.Or(unread, err)
	}
	p.columns.complete = nil // the other rows give no claims
	if err := p.rehearse(ctx); err != nil {
		return nil, err
	}
	return p, nil
}

// infer determines the types of the columns and the format of the dates.
func (p *Plan) infer(ctx context.Context) error {
	var dates, bounds table.DateSurvey
	detectDates := p.timestamp.name != "" && p.dateFormat == ""
	err := p.table.InferColumns(ctx, func(row table.Row, to func(*table.Column, table.Cell)) {
		if row.Problem != "" || p.subject.name != "" && row.Cell(p.subject.index).Trimmed() == "" {
			return // a row of units or a footnote says nothing about the columns
		}
		if detectDates {
			dates.Add(row.Line, row.Cell(p.timestamp.index).Trimmed())
		}
		p.surveyBounds(row, &bounds)
		for _, object := range p.objects {
			column, cells := p.objectCells(row, object)
			for _, cell := range cells {
				to(&column.Column, cell)
			}
		}
	})
	if err == nil && detectDates {
		if p.dateFormat, err = dates.Format(); err != nil {
			err = fmt.Errorf("column %s: %w", table.Name(p.timestamp.name), err)
		}
	}
	if err == nil && p.mapper.mapping.DateFormat == "" {
		err = p.adoptBoundsFormat(&bounds)
	}
	return err
}

// rehearse makes all claims once, to count them and to find those that occur twice.
// Only the last occurrence is sent: of the values A, B, A the cluster would ignore
// the second A as known, and B would count.
func (p *Plan) rehearse(ctx context.Context) error {
	p.Rows, p.Claims, p.Nulls, p.Refused, p.Bytes, p.FirstClaims, p.FirstRefusals = 0, 0, 0, 0, 0, []Unsigned{}, []Refusal{}
	for _, c := range p.columns.inOrder {
		c.counts, c.samples, c.losses = map[table.Type]int{}, nil, setLosses{}
	}
	hashes, keys := spill.New(p.file.TempDir), spill.New(p.file.TempDir)
	defer hashes.Close()
	defer keys.Close()
	all := blake3.New()
	err := p.table.Each(ctx, func(read table.Row) error {
		row := p.mapRow(read)
		p.Rows++
		p.Nulls += row.Nulls
		p.Refused += len(row.Refusals)
		p.FirstRefusals = appendUpTo(previewRefusals, p.FirstRefusals, row.Refusals)
		p.FirstClaims = appendUpTo(previewClaims, p.FirstClaims, row.Claims)
		noteSets(row.Claims)
		for _, u := range row.Claims {
			if p.latest = max(p.latest, u.Claim.Timestamp); p.Claims == 0 || u.Claim.Timestamp < p.earliest {
				p.earliest = u.Claim.Timestamp
			}
			hash := u.Claim.ContentHash()
			_, _ = all.Write(hash[:]) // it never fails
			if err := hashes.Add(hash[:16], binary.AppendUvarint(nil, uint64(p.Claims))); err != nil {
				return err
			}
			if err := addKey(keys, p.Claims, place{p.Rows, row.Line, row.File}, u); err != nil {
				return err
			}
			p.Claims, p.Bytes = p.Claims+1, p.Bytes+delivery.WireSize(u.Claim)
			u.typedBy.count(u)
		}
		return nil
	})
	if err != nil {
		return err
	}
	if p.shared, err = findSharedKeys(ctx, keys, p.file, p.mapper.mapping.RowsAsList); err != nil {
		return err
	}
	mark := p.shared.marker()
	for _, u := range p.FirstClaims {
		if err := mark(u.Claim); err != nil {
			return err
		}
	}
	lines := p.report()
	p.Understood, p.reported = append(lines, p.Understood[p.reported:]...), len(lines)
	p.repeated, p.claimsDigest = make(bits, p.Claims/8+1), all.Sum(nil)
	return hashes.Repeats(ctx, func(_, previous, _ string) {
		n, _ := binary.Uvarint([]byte(previous))
		p.repeated.add(int(n))
	})
}

func appendUpTo[T any](limit int, list, more []T) []T {
	return append(list, more[:min(len(more), limit-len(list))]...)
}

var errChanged = errors.New("the file changed while it was being imported: import it again")

// Each calls visit with what each row gives. Claims must be stored in this order.
func (p *Plan) Each(ctx context.Context, visit func(MappedRow) error) error {
	n, rows, mark := 0, 0, p.shared.marker()
	err := p.table.Each(ctx, func(read table.Row) error {
		row := p.mapRow(read)
		if rows++; n+len(row.Claims) > p.Claims {
			return errChanged
		}
		all := row.Claims
		row.Claims = all[:0]
		for _, u := range all {
			if err := mark(u.Claim); err != nil {
				return err
			}
			if p.Amend != nil {
				p.Amend(u.Claim)
			}
			switch u.number, u.row = n, rows; {
			case p.repeated.has(n):
				row.Repeated++
			case p.edition != nil && !p.edition.wanted.has(n):
				row.Unchanged++
			default:
				if p.edition != nil {
					p.edition.date(u.Claim)
				}
				row.Claims = append(row.Claims, u)
			}
			n++
		}
		return visit(row)
	})
	if err == nil && n != p.Claims {
		return errChanged
	}
	return err
}

// sharedFields are the columns that all claims of a row draw on.
func (p *Plan) sharedFields() []field {
	return []field{p.subject, p.predicate, p.source, p.class, p.confidence, p.timestamp, p.validFrom, p.validUntil}
}
