package datasets

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"encoding/csv"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// linkage is some lists that describe the same things, and which of their records belong together.
type linkage struct {
	lists  map[string][][]string // by source, with a header; the first cell of a record is SOURCE:ID
	things [][]string            // the records of each thing that has several
}

// matching makes the three sets of Leipzig University, and the sparse form of each.
func matching(in files) (files, error) {
	out := files{}
	for name, read := range map[string]func() (linkage, error){
		"settlements": func() (linkage, error) { return settlements(in) },
		"dblp-acm":    func() (linkage, error) { return twoLists(in, '%', "dblp", "acm") },
		"abt-buy":     func() (linkage, error) { return twoLists(in, '|', "abt", "buy") },
	} {
		l, err := read()
		if err != nil {
			return nil, err
		}
		for folder, l := range map[string]linkage{name: l, name + "-sparse": l.sparse()} {
			if err := l.addTo(out, folder); err != nil {
				return nil, err
			}
		}
	}
	return out, nil
}

func readLists(in files, separator rune, sources ...string) (linkage, error) {
	l := linkage{lists: map[string][][]string{}}
	for _, source := range sources {
		rows, err := in.rows(source, separator)
		if err != nil {
			return l, err
		}
		for _, row := range rows[1:] {
			row[0] = source + ":" + row[0]
		}
		l.lists[source] = rows
	}
	return l, nil
}

// twoLists reads lists that number their records separately, and the pairs of those numbers.
func twoLists(in files, separator rune, first, second string) (linkage, error) {
	l, err := readLists(in, separator, first, second)
	if err != nil {
		return l, err
	}
	pairs, err := in.rows(first+"-"+second, separator)
	if err != nil {
		return l, err
	}
	for _, pair := range pairs[1:] {
		l.things = append(l.things, []string{first + ":" + pair[0], second + ":" + pair[1]})
	}
	return l, nil
}

// settlements reads four lists whose records are numbered throughout, and a line of numbers for each place.
func settlements(in files) (linkage, error) {
	l, err := readLists(in, ',', "a", "b", "c", "d")
	if err != nil {
		return l, err
	}
	records := map[string]string{}
	for source, rows := range l.lists {
		rows[0] = []string{"id", "name", "lon", "lat"}
		for _, row := range rows[1:] {
			records[strings.TrimPrefix(row[0], source+":")] = row[0]
		}
	}
	for line := range strings.FieldsSeq(string(in["settlements"])) {
		var thing []string
		for number := range strings.SplitSeq(line, ",") {
			if records[number] == "" {
				return l, fmt.Errorf("no list of settlements has the record %s", number)
			}
			thing = append(thing, records[number])
		}
		l.things = append(l.things, thing)
	}
	return l, nil
}

// sparse lets about a tenth of the things keep all their records, and the others one. A hash takes
// the place of chance.
func (l linkage) sparse() linkage {
	thinned, dropped := linkage{lists: map[string][][]string{}}, map[string]bool{}
	for _, thing := range l.things {
		sum := sha256.Sum256([]byte(strings.Join(thing, " ")))
		lot := binary.BigEndian.Uint64(sum[:])
		if lot%10 == 0 {
			thinned.things = append(thinned.things, thing)
			continue
		}
		for i, record := range thing {
			dropped[record] = uint64(i) != lot/10%uint64(len(thing))
		}
	}
	for source, rows := range l.lists {
		thinned.lists[source] = slices.DeleteFunc(slices.Clone(rows), func(row []string) bool { return dropped[row[0]] })
	}
	return thinned
}

// addTo adds the files that package matchbench reads.
func (l linkage) addTo(out files, folder string) error {
	gold := [][]string{{"id", "entity"}}
	for i, thing := range l.things {
		for _, record := range thing {
			gold = append(gold, []string{record, strconv.Itoa(i)})
		}
	}
	add := func(name string, rows [][]string) error {
		var text bytes.Buffer
		err := csv.NewWriter(&text).WriteAll(rows)
		out[folder+"/"+name+".csv.gz"] = text.Bytes()
		return err
	}
	for source, rows := range l.lists {
		if err := add(source, rows); err != nil {
			return err
		}
	}
	return add("gold", gold)
}
