package storm

import (
	"errors"
	"fmt"
	"testing"
)

func TestOnlyAWholeVersionOfTheTablePasses(t *testing.T) {
	for name, edit := range map[string]func(map[string]string){
		"whole":           func(map[string]string) {},
		"an old value":    func(cells map[string]string) { cells[tablePrefix+"1 left"] = "2 single_source" },
		"a rival":         func(cells map[string]string) { cells[tablePrefix+"1 left"] = "3 disputed" },
		"a missing cell":  func(cells map[string]string) { delete(cells, tablePrefix+"1 right") },
		"a row that went": func(cells map[string]string) { cells[tablePrefix+"4 left"] = "3 single_source" },
	} {
		cells := map[string]string{}
		for row := range tableRows {
			for _, column := range tableSources {
				if hasRow(3, row) {
					cells[fmt.Sprint(tablePrefix, row, " ", column)] = "3 single_source"
				}
			}
		}
		edit(cells)
		if version, err := versionOf(cells); (name == "whole") != (version == 3) || (name == "whole") == errors.Is(err, ErrMixed) {
			t.Errorf("%s: version %d, %v", name, version, err)
		}
	}
}
