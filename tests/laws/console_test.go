package laws

import (
	"path/filepath"
	"strings"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/testkit/consoletest"
)

// upload stores the file of a source as an edition through the console, with a signing key that only the browser has.
func (d *delivery) upload(w *world, s source) {
	d.Helper()
	keyring, err := client.OpenKeyring(filepath.Join(d.dir, "browser"))
	d.check(err)
	key, err := keyring.Key(d.prefix + s.name)
	d.check(err)

	_, err = consoletest.Upload{URL: d.url, Key: key, File: w.csv(s, d.prefix), Fields: d.form(w, s)}.Run()
	d.check(err)
}

// form has the fields of the import page that read a file as world.mapping does.
func (d *delivery) form(w *world, s source) map[string]string {
	var splits []string
	fields := map[string]string{"source": d.prefix + s.name, "source_class": s.class, "confidence": s.confidence,
		"subject_column": "id", "type:date": "skip", "edition": "on", "allow_removals": "on"}
	if w.dated {
		fields["timestamp_column"] = "date"
	}
	for _, p := range w.predicates {
		name := d.prefix + p.name
		switch {
		case p.numeric && s.numbers:
			fields["type:"+name] = "number"
		case !s.auto:
			fields["type:"+name] = "text"
		}
		if p.lists {
			splits = append(splits, name+`: {split: ";", ordered: false}`)
		}
	}
	fields["recipe"] = "keep_last: true\ncolumns: {" + strings.Join(splits, ", ") + "}"
	return fields
}
