package table

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
	"time"
)

// These bound the files of a folder, and the notes that name one of them.
const (
	maxFolderFiles = 100_000
	maxFolderNotes = 20
)

// OpenFolder makes one input of the files in a folder and below it, in the order of their names,
// and returns when the newest was modified. pattern, if any, chooses files by their name or path.
func OpenFolder(dir, pattern string, r Resources) (_ *File, modified time.Time, _ error) {
	f := &File{name: dir, Resources: r, content: io.NewSectionReader(strings.NewReader(""), 0, 0), folder: os.DirFS(dir)}
	var others, marks []string
	err := fs.WalkDir(f.folder, ".", func(name string, entry fs.DirEntry, err error) error {
		marker := name != "." && isMarker(name)
		if marker && len(marks) < maxFolderFiles {
			marks = append(marks, name)
		}
		switch {
		case err == nil && marker && entry.IsDir():
			return fs.SkipDir
		case err != nil || marker || entry.IsDir():
			return err
		case len(f.members)+len(others) == maxFolderFiles:
			return fmt.Errorf("it has more than %d files: import its parts", maxFolderFiles)
		}
		byPath, err := path.Match(pattern, name)
		if err != nil {
			return fmt.Errorf("--member %q: %w", pattern, err)
		}
		byName, _ := path.Match(pattern, path.Base(name))
		info, err := entry.Info() // of a symbolic link itself, which may lead out of the folder
		if err != nil || !info.Mode().IsRegular() || !byPath && !byName && (pattern != "" || isDocumentation(name)) {
			others = append(others, name)
		} else {
			f.members = append(f.members, name)
			if info.ModTime().After(modified) {
				modified = info.ModTime()
			}
		}
		return nil
	})
	if err == nil && len(f.members) == 0 {
		err = errors.New("it has no file to read; --member chooses files by a pattern such as '*.csv'")
	}
	if err == nil {
		f.Partial, err = findLog(dir, f.members)
	}
	if err != nil {
		return nil, modified, fmt.Errorf("the folder %s: %w", dir, err)
	}
	f.archives = []string{Count(len(f.members), "file") + " of a folder"}
	if len(others) > 0 {
		f.archives[0] += " (left out: " + List(others) + ")"
	}
	if len(marks) > 0 {
		f.archives[0] += " (skipped as markers or hidden: " + List(marks) + ")"
	}
	return f, modified, nil
}

// eachMember opens the files of a folder, one at a time.
func (f *File) eachMember(ctx context.Context, visit func(name string, member *File) error) error {
	read := func(name string) error {
		in, err := f.folder.Open(name)
		if err != nil {
			return err
		}
		defer in.Close()
		member, err := Unpack(ctx, in, name, "", f.Resources)
		if err != nil {
			return err
		}
		defer member.Close()
		return visit(name, member)
	}
	for _, name := range f.members {
		if err := read(name); err != nil {
			return fmt.Errorf("%s: %w", Name(name), err)
		}
	}
	return nil
}

// openFolder reads the files of a folder as one table, which has the columns of all of them.
func (t *Table) openFolder(ctx context.Context, wanted []string) error {
	if t.options.LastRow > 0 {
		return errors.New(`--last-row would cut every file of the folder at the same line: leave rows out with "skip" in a mapping file`)
	}
	options := t.options
	options.inFolder = true
	wanted = slices.DeleteFunc(slices.Clone(wanted), func(name string) bool { return name == fileColumn })
	eachPart := func(ctx context.Context, visit func(name string, part *Table) error) error {
		return t.file.eachMember(ctx, func(name string, member *File) error {
			part, err := Open(ctx, member, options, wanted)
			if err != nil {
				return err
			}
			return visit(name, part)
		})
	}
	t.Columns = []string{fileColumn}
	t.headings = []string{fileColumn}
	index := map[string]int{fileColumn: 0}
	err := eachPart(ctx, func(name string, part *Table) error {
		if t.Format == "" {
			t.Format = part.Format
			t.describe("the first is %s: %s", Name(name), strings.Join(part.layout, ", "))
		}
		if len(part.sheets) > len(t.sheets) {
			t.sheets = part.sheets
		}
		t.semicolons = t.semicolons || part.separator == ";"
		if t.HasRecords() != part.HasRecords() {
			return fmt.Errorf("it is %s, but the first file is %s: choose one kind with --member", part.Format, t.Format)
		}
		t.unlistedKey = cmp.Or(t.unlistedKey, part.unlistedKey)
		for i, column := range part.namesInFolder(wanted) {
			if _, known := index[column]; !known && (len(index) < maxColumns || slices.Contains(part.wanted, i)) {
				index[column], t.Columns = len(index), append(t.Columns, column)
				if part.Unnamed(i) {
					column = part.heading(i)
				}
				t.headings = append(t.headings, column)
			}
		}
		return nil
	})
	t.source = func(ctx context.Context, visit func(Row) error) error {
		return eachPart(ctx, func(name string, part *Table) error {
			columns := part.namesInFolder(wanted)
			if t.IsData != nil { // the rows of the part are checked once they are rows of the folder
				part.IsData = func(Row) bool { return true }
			}
			err := part.Each(ctx, func(row Row) error { return visit(t.folderRow(name, row, columns, index)) })
			if part.cutOff != "" {
				t.cutOff = part.cutOff + " of " + Name(name)
			}
			for _, note := range part.notes {
				note.text = "in " + Name(name) + ": " + note.text
				if len(t.notes) < maxFolderNotes {
					t.notes = append(t.notes, note)
				} else {
					t.notes.add(note.line, "in further files: more notes, which --member shows for one file")
				}
			}
			return err
		})
	}
	return err
}

// namesInFolder spells the wanted columns as the caller does, since each file may have its own way.
func (t *Table) namesInFolder(wanted []string) []string {
	names := slices.Clone(t.Columns)
	for _, name := range wanted {
		if column, err := t.Index(name); err == nil {
			names[column] = name
		}
	}
	return names
}

// folderRow moves the cells of a file's row to their places in the folder's table.
func (t *Table) folderRow(file string, row Row, columns []string, index map[string]int) Row {
	cells := make([]Cell, len(index)+max(len(row.Cells)-len(columns), 0))
	for i, cell := range row.Cells {
		if i >= len(columns) {
			cells[len(index)+i-len(columns)] = cell // surplus cells stay at the end
		} else if column, ok := index[columns[i]]; ok {
			cells[column] = cell
		}
	}
	cells[0] = Cell{Text: file, Kind: StringCell}
	row.Cells, row.File = cells, file
	if t.HasRecords() {
		row.Raw = withMembers(row.Raw, []member{{fileColumn, json.RawMessage(jsonString(file))}})
	} else if row.Raw != "" { // a file of rejects has other columns, so it gets the line as one cell
		row.Cells, row.Raw = []Cell{cells[0], {Text: row.Raw, Kind: Untyped}}, ""
	}
	return row
}

// IsFolder reports whether the table is made of the files of a folder.
func (t *Table) IsFolder() bool { return t.file.folder != nil }
