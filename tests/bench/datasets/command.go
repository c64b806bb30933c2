package datasets

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/internal/process/cli"
	"github.com/stemedb/stemedb/tests/bench/harness"
)

// Command declares the flags of `bench data`. Its arguments name sets; without any, it makes all.
func Command(flags *flag.FlagSet) harness.Run {
	var from fetcher
	into := flags.String("into", "", "the `folder` that gets a folder for each set")
	flags.StringVar(&from.github, "github", "https://raw.githubusercontent.com", "the `URL` below which OWNER/REPOSITORY/COMMIT/PATH is a file")
	flags.StringVar(&from.python, "python", "python3", "a Python that has pip")
	return func(ctx context.Context) error {
		sets, err := named(flags.Args())
		if err != nil {
			return cli.UsageError(err.Error())
		}
		if *into == "" {
			return cli.UsageError("name the folder for the data with -into")
		}
		for _, s := range sets {
			folder := filepath.Join(*into, s.folder)
			if _, err := os.Stat(folder); err == nil {
				fmt.Printf("%s exists already; delete it to make it again\n", folder)
				continue
			}
			if err := s.create(ctx, from, folder); err != nil {
				return fmt.Errorf("%s: %w", s.folder, err)
			}
			fmt.Println("made", folder)
		}
		return nil
	}
}

func named(names []string) (sets []set, err error) {
	var known []string
	for _, s := range catalog {
		known = append(known, s.folder)
		if len(names) == 0 || slices.Contains(names, s.folder) {
			sets = append(sets, s)
		}
	}
	for _, name := range names {
		if !slices.Contains(known, name) {
			return nil, fmt.Errorf("%q is not one of the sets %s", name, strings.Join(known, ", "))
		}
	}
	return sets, nil
}

func (s set) create(ctx context.Context, from fetcher, folder string) (err error) {
	contents := files{}
	for name, source := range s.sources {
		if contents[name], err = from.fetch(ctx, source); err != nil {
			return err
		}
	}
	if s.derive != nil {
		if contents, err = s.derive(contents); err != nil {
			return err
		}
	}
	unfinished := folder + ".part"
	defer os.RemoveAll(unfinished)
	for name, content := range contents {
		if err := write(filepath.Join(unfinished, name), content); err != nil {
			return err
		}
	}
	return os.Rename(unfinished, folder)
}

func write(path string, content []byte) error {
	if strings.HasSuffix(path, ".gz") {
		var packed bytes.Buffer
		w := gzip.NewWriter(&packed)
		_, err := w.Write(content)
		if err := errors.Join(err, w.Close()); err != nil {
			return err
		}
		content = packed.Bytes()
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o750); err != nil {
		return err
	}
	return os.WriteFile(path, content, 0o600)
}
