package stepsettings

import (
	"fmt"
	"strings"

	"github.com/stemedb/stemedb/assertion"
)

const (
	// mark begins each part. Its number and the number of all parts follow, and then a line break.
	mark   = "stemedb/settings "
	header = mark + "%d/%d\n"
	// maxParts bounds the settings at about 64 KB.
	maxParts     = 64
	maxPartBytes = assertion.MaxFileBytes - len(mark+"64/64\n")
)

// Split cuts a text into the file names of steps. It reports false if the text or one of its lines is too long,
// or if a node would refuse or change it.
func Split(text string) (parts []string, ok bool) {
	for line := range strings.Lines(text) {
		last := len(parts) - 1
		switch {
		case len(line) > maxPartBytes:
			return nil, false
		case last >= 0 && len(parts[last])+len(line) <= maxPartBytes:
			parts[last] += line
		case len(parts) == maxParts:
			return nil, false
		default:
			parts = append(parts, line)
		}
	}
	for i := range parts {
		parts[i] = fmt.Sprintf(header, i+1, len(parts)) + parts[i]
		step := assertion.ImportStep{Action: assertion.ImportAdded, File: parts[i]}
		if step.Validate() != nil {
			return nil, false
		}
	}
	return parts, true
}

// Steps returns the unsigned steps that hold some parts. A step's hash does not cover its file name, so they
// are told apart by their timestamps, which are the seconds before now.
func Steps(parts []string, now uint64) []assertion.ImportStep {
	steps := make([]assertion.ImportStep, len(parts))
	for i, part := range parts {
		steps[i] = assertion.ImportStep{Action: assertion.ImportAdded, File: part, Timestamp: now - uint64(len(parts)-i)}
	}
	return steps
}

func holdsPart(step *assertion.ImportStep) bool { return strings.HasPrefix(step.File, mark) }

// Without returns a step as any reader may see it: itself, or a copy without the part that it holds.
func Without(step *assertion.ImportStep) *assertion.ImportStep {
	if !holdsPart(step) {
		return step
	}
	bare := *step
	bare.File = ""
	return &bare
}

// Collector puts the settings together from the steps that one import has on one source.
type Collector struct {
	parts  []string
	erased bool
}

// Add takes the next step, whether it holds a part or not. An import that was continued may have its
// settings twice, and the later ones count.
func (c *Collector) Add(step *assertion.ImportStep) {
	if step.Action != assertion.ImportAdded || len(step.Hashes) > 0 || step.Last {
		return
	}
	if step.File == assertion.ErasedText {
		c.erased = true
	}
	if !holdsPart(step) {
		return
	}
	first, text, _ := strings.Cut(step.File, "\n")
	var number, all int
	if _, err := fmt.Sscanf(first+"\n", header, &number, &all); err != nil || number < 1 || number > all || all > maxParts {
		return
	}
	if len(c.parts) != all {
		c.parts = make([]string, all)
	}
	c.parts[number-1] = text
}

// Text returns the settings. It is assertion.ErasedText if some part is gone, and "" if the import has none.
func (c *Collector) Text() string {
	if c.parts == nil && c.erased {
		return assertion.ErasedText
	}
	for _, part := range c.parts {
		if part == "" {
			return assertion.ErasedText
		}
	}
	return strings.Join(c.parts, "")
}
