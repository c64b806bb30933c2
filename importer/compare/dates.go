package compare

import (
	"maps"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens/measure"
)

// equateDates gives a stored claim the content of a claim of the file if the two differ only in how they write
// the same date. order is the one in the predicate's description, by which answers read the stored claim.
//
// A claim that is taken over is left alone, because the new key can sign only the file's own claim.
func (c *cell) equateDates(order string) {
	if len(c.file) == 0 || len(c.stored) == 0 {
		return
	}
	inFile := contentsOf(c.file)
	var dates *cellDates
	for i := range c.stored {
		stored := &c.stored[i]
		if stored.takenOver || inFile[stored.content] {
			continue
		}
		if dates == nil {
			dates = readDates(c, order)
		}
		if same, found := dates.respelled(stored); found {
			stored.content = same
		}
	}
}

// cellDates has the claims of a cell by what their values mean.
type cellDates struct {
	reader *measure.Reader
	file   map[measure.Reading]map[content]*assertion.Assertion
	// fileLists and storedLists have the dates in each list, by its mark.
	fileLists, storedLists dateLists
}

type dateLists map[string]map[measure.Reading]bool

func (l dateLists) add(mark string, date measure.Reading) {
	if l[mark] == nil {
		l[mark] = map[measure.Reading]bool{}
	}
	l[mark][date] = true
}

func readDates(c *cell, order string) *cellDates {
	d := &cellDates{
		reader:    measure.NewReader(&assertion.Schema{Type: assertion.TypeDate, DateOrder: order}),
		file:      map[measure.Reading]map[content]*assertion.Assertion{},
		fileLists: dateLists{}, storedLists: dateLists{},
	}
	for _, f := range c.file {
		date := d.reader.Read(f.Claim.Object)
		if d.file[date] == nil {
			d.file[date] = map[content]*assertion.Assertion{}
		}
		d.file[date][f.content] = f.Claim
		d.fileLists.add(f.Claim.List(), date)
	}
	for _, h := range c.stored {
		d.storedLists.add(h.list, d.reader.Read(h.value))
	}
	return d
}

// respelled returns the content of the file's claim that would be the stored one if it had the stored spelling.
func (d *cellDates) respelled(stored *storedClaim) (content, bool) {
	date := d.reader.Read(stored.value)
	if date.Type != assertion.TypeDate {
		return content{}, false
	}
	for what, inFile := range d.file[date] {
		claim := *inFile
		claim.Object = stored.value
		if stored.list != "" { // whose mark is a digest of its spellings
			mark := claim.List()
			if mark == "" || !maps.Equal(d.fileLists[mark], d.storedLists[stored.list]) || claim.JoinList(stored.list) != nil {
				continue
			}
		}
		if contentOf(&claim) == stored.content {
			return what, true
		}
	}
	return content{}, false
}
