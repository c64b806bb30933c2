package main

import (
	"go/format"
	"slices"
	"strings"
)

// unfold moves the hidden steps of a file before their statements. It edits the text, so that comments
// stay where they are, and parses it again after each step, because statements nest.
func unfold(name string, source []byte) ([]byte, error) {
	for {
		steps, err := find(name, source)
		if err != nil {
			return nil, err
		}
		first := slices.IndexFunc(steps, func(s hiddenStep) bool { return !s.byHand })
		if first < 0 {
			return source, nil
		}
		if source, err = format.Source([]byte(steps[first].moveOut(string(source)))); err != nil {
			return nil, err
		}
	}
}

// moveOut returns the source with the step before its statement. After an else, both go into a block.
func (s hiddenStep) moveOut(source string) string {
	keyword := "switch "
	if strings.HasPrefix(source[s.keyword:], "if") {
		keyword = "if "
	}
	unfolded := s.text + "\n" + source[s.start:s.keyword] + keyword + source[s.test:s.end]
	if s.afterElse {
		unfolded = "{\n" + unfolded + "\n}"
	}
	return source[:s.start] + unfolded + source[s.end:]
}
