package sheet

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// rowWalk visits the rows of a table.
type rowWalk func(visit func(cells []any) error) error

// spool keeps rows in a temporary file for a format that begins with its schema, because the type
// of a column that has none is known only after the last row.
type spool struct {
	file           *os.File
	buffer         *bufio.Writer
	given, widened []v1.TableColumn
	write          func([]v1.TableColumn, rowWalk) error
}

func newSpool(columns []v1.TableColumn, write func([]v1.TableColumn, rowWalk) error) (Writer, error) {
	file, err := createTemp()
	if err != nil {
		return nil, err
	}
	return &spool{file, bufio.NewWriter(file), columns, slices.Clone(columns), write}, nil
}

func (s *spool) Row(cells ...any) error {
	for i, cell := range cells {
		if s.given[i].Type == "" {
			s.widened[i].Widen(cell)
		}
		if s.given[i].Type == assertion.TypeDate && slices.ContainsFunc(itemsOf(cell), hasTime) {
			s.widened[i].Type = typeTimestamp
		}
	}
	return json.NewEncoder(s.buffer).Encode(cells)
}

func (s *spool) Close() error {
	defer s.Abort()
	if err := s.buffer.Flush(); err != nil {
		return err
	}
	if _, err := s.file.Seek(0, io.SeekStart); err != nil {
		return err
	}
	return s.write(s.widened, func(visit func([]any) error) error {
		for rows := json.NewDecoder(s.file); ; {
			var cells []any
			err := rows.Decode(&cells)
			if errors.Is(err, io.EOF) {
				return nil
			}
			if err == nil {
				err = visit(cells)
			}
			if err != nil {
				return err
			}
		}
	})
}

func (s *spool) Abort() { removeTemp(s.file) }

func createTemp() (*os.File, error) {
	file, err := os.CreateTemp("", "stemedb-rows-")
	if err != nil {
		return nil, fmt.Errorf("keep the rows of a table: %w", err)
	}

	_ = os.Remove(file.Name()) // so that even a crash leaves nothing; Windows refuses until removeTemp
	return file, nil
}

func removeTemp(file *os.File) {
	_ = file.Close() // nothing in it is needed any more
	_ = os.Remove(file.Name())
}
