package console

import "github.com/stemedb/stemedb/assertion"

// valuesPerCell bounds the values in the evidence of a cell.
const valuesPerCell = 6

// cellView is the evidence of one cell of the table, which the script shows beside the table.
type cellView struct {
	answer
	// URL is the address of the question's whole page.
	URL string
	// Authors are the signers of its sources by their claims, if they differ.
	Authors map[assertion.Hash][]*agent
}

func (c cellView) Evidence() []answerValue { return first(valuesPerCell, c.Listed()) }

func (c cellView) MoreValues() int { return len(c.Listed()) - len(c.Evidence()) + c.Unlisted }

// cellPage is the short form of a question's page, which the parameter brief asks for.
func cellPage(v *visit) (*page, error) {
	query, err := v.askedQuestion()
	if err != nil {
		return nil, err
	}
	found, err := v.askedAnswer(query)
	if err != nil {
		return nil, err
	}
	v.noteLabel(query.Subject, found.Label)
	view := cellView{answer{&found.Answer}, v.With("brief", ""), map[assertion.Hash][]*agent{}}
	for _, x := range view.Evidence() {
		for _, source := range x.Sources {
			view.Authors[source.Claim] = v.signersOf(view.answer, source)
		}
	}
	return &page{Template: "cell", Title: view.Question().title(), Data: view}, nil
}
