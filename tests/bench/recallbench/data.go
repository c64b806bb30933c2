package recallbench

import (
	_ "embed"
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

// readConversations returns each conversation as its observations, and as its turns.
func readConversations(folder string) (observed, chats []conversation, err error) {
	path := filepath.Join(folder, "locomo10.json")
	content, err := os.ReadFile(path)
	if err != nil {
		return nil, nil, err
	}
	var samples []struct {
		// Observation has, by session and person, pairs of a sentence and its citations.
		Observation map[string]map[string][][2]any
		// Conversation has the lists of turns of the sessions, beside their dates and the speakers' names.
		Conversation map[string]json.RawMessage
		QA           []struct {
			Question string
			Evidence []string
			Category int
		}
	}
	if err := json.Unmarshal(content, &samples); err != nil {
		return nil, nil, fmt.Errorf("%s: %w", path, err)
	}
	for _, sample := range samples {
		var c, chat conversation
		for _, session := range slices.Sorted(maps.Keys(sample.Conversation)) {
			var turns []struct {
				Speaker, Text string
				ID            string `json:"dia_id"`
			}
			_ = json.Unmarshal(sample.Conversation[session], &turns) // what is no list has no turns
			for _, turn := range turns {
				chat.observations = append(chat.observations, observation{text: turn.Speaker + ": " + strings.TrimSpace(turn.Text), turns: []string{turn.ID}})
			}
		}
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
			for _, c := range []*conversation{&c, &chat} {
				if qa.Category != falsePremise && slices.ContainsFunc(c.observations, func(o observation) bool { return o.answers(q) }) {
					c.questions = append(c.questions, q)
				}
			}
		}
		observed, chats = append(observed, c), append(chats, chat)
	}
	return observed, chats, nil
}

var (
	// personalQuestions has a question and its evidence in each line.
	//go:embed personal/questions.tsv
	personalQuestions string
	// otherPassages has in each line one passage for each alternative between the braces.
	//go:embed personal/others.txt
	otherPassages string
)

// personal returns questions that share no word with their evidence, among other messages of a user.
func personal() (c conversation) {
	for line := range strings.Lines(personalQuestions) {
		text, evidence, _ := strings.Cut(strings.TrimSpace(line), "\t")
		c.questions = append(c.questions, question{text, []string{text}})
		c.observations = append(c.observations, observation{text: "user: " + evidence, turns: []string{text}})
	}
	for line := range strings.Lines(otherPassages) {
		before, rest, _ := strings.Cut(strings.TrimSpace(line), "{")
		alternatives, after, _ := strings.Cut(rest, "}")
		for alternative := range strings.SplitSeq(alternatives, "|") {
			c.observations = append(c.observations, observation{text: "user: " + before + alternative + after})
		}
	}
	return c
}
