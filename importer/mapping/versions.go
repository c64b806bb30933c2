package mapping

import (
	"context"
	"fmt"
	"strings"

	"github.com/stemedb/stemedb/importer/table"
)

// maxVersions bounds the cells that are kept of a column. Versions have few major numbers.
const maxVersions = 1000

// checkVersions fails if a guess would make numbers of both N.9 and N.10, of which the second would lose its zero.
// Amounts have N.90 or N.1 instead.
func (p *Plan) checkVersions(ctx context.Context, row *MappedRow) error {
	m := p.Mapping()
	if !m.Guessed {
		return nil
	}

	for i := range row.Claims {
		u := &row.Claims[i]
		c, text := u.typedBy, strings.TrimSpace(u.cell)
		major, minor, _ := strings.Cut(text, ".")
		if u.kind != table.Number || minor != "9" && minor != "10" || c.versions[text] {
			continue
		}

		if c.versions == nil {
			c.versions = map[string]bool{}
		}
		if len(c.versions) < maxVersions {
			c.versions[strings.Clone(text)] = true
		}
		if !c.versions[major+".9"] || !c.versions[major+".10"] || m.OptionsFor(c.Name).ObjectType != string(table.Auto) {
			continue
		}

		if p.lookup != nil {
			d, err := p.lookup.Description(ctx, u.Claim.Predicate)
			if err != nil {
				return err
			}
			if d != nil && d.Type.Numeric() {
				continue
			}
		}
		return &table.Ambiguity{
			Problem: fmt.Sprintf("%s: the column %s has both %s.9 and %[3]s.10, which may be versions", positionOf(row), table.Name(c.Name), major),
			Ways: []table.Way{
				table.ColumnWay(fmt.Sprintf("keep %s.10 as it is written", major), c.Name, "object_type", "text"),
				table.ColumnWay(fmt.Sprintf("read it as the number %s.1", major), c.Name, "object_type", "number"),
			},
		}
	}
	return nil
}
