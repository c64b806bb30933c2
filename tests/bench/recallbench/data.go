package recallbench

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

type conversation struct {
	observations []observation
	questions    []question
}

type observation struct {
	person, text string
	turns        []string
}

type question struct {
	text  string
	turns []string
}

func (o observation) answers(q question) bool {
	return slices.ContainsFunc(o.turns, func(turn string) bool { return slices.Contains(q.turns, turn) })
}

// turnID finds the citations, which come as lists or as texts with various separators.
var turnID = regexp.MustCompile(`D\d+:\d+`)

const falsePremise = 5

func readConversations(folder string) (conversations []conversation, err error) {
	path := filepath.Join(folder, "locomo10.json")
	content, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	var samples []struct {
		// Observation has, by session and person, pairs of a sentence and its citations.
		Observation map[string]map[string][][2]any
		QA          []struct {
			Question string
			Evidence []string
			Category int
		}
	}
	if err := json.Unmarshal(content, &samples); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	for _, sample := range samples {
		var c conversation
		for _, session := range slices.Sorted(maps.Keys(sample.Observation)) {
			for _, person := range slices.Sorted(maps.Keys(sample.Observation[session])) {
				for _, pair := range sample.Observation[session][person] {
					c.observations = append(c.observations,
						observation{person, strings.TrimSpace(fmt.Sprint(pair[0])), turnID.FindAllString(fmt.Sprint(pair[1]), -1)})
				}
			}
		}
		for _, qa := range sample.QA {
			q := question{qa.Question, turnID.FindAllString(fmt.Sprint(qa.Evidence), -1)}
			if qa.Category != falsePremise && slices.ContainsFunc(c.observations, func(o observation) bool { return o.answers(q) }) {
				c.questions = append(c.questions, q)
			}
		}
		conversations = append(conversations, c)
	}
	return conversations, nil
}
