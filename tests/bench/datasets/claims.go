package datasets

import (
	"bytes"
	"encoding/csv"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// rows reads a table whose rows are equally long, with its header.
func (f files) rows(name string, separator rune) ([][]string, error) {
	r := csv.NewReader(bytes.NewReader(f[name]))
	r.Comma, r.LazyQuotes = separator, true
	rows, err := r.ReadAll()
	if err == nil && len(rows) == 0 {
		err = errors.New("it is empty")
	}
	if err != nil {
		return nil, fmt.Errorf("read the table of %s: %w", name, err)
	}
	return rows, nil
}

// evidence joins the first label that each annotator gave to a prompt with the words of that prompt.
func evidence(in files) (files, error) {
	annotations, err := in.rows("annotations", ',') // UserID, PromptID, PMCID, Valid Label, Valid Reasoning, Label
	if err != nil {
		return nil, err
	}
	prompts, err := in.rows("prompts", ',') // PromptID, PMCID, Outcome, Intervention, Comparator
	if err != nil {
		return nil, err
	}
	words := map[string][]string{}
	for _, prompt := range prompts[1:] {
		for _, text := range prompt[2:] {
			words[prompt[0]] = append(words[prompt[0]], strings.Join(strings.Fields(text), " "))
		}
	}
	out := bytes.NewBufferString("prompt_id\tpmcid\tannotator\tlabel\tverifier_accepts\toutcome\tintervention\tcomparator\n")
	seen := map[[2]string]bool{}
	for _, row := range annotations[1:] {
		annotator, prompt, label := row[0], row[1], row[5]
		if words[prompt] == nil {
			return nil, fmt.Errorf("an annotation is about prompt %s, which is not among the prompts", prompt)
		}
		if label == "significantly increase" {
			label += "d"
		}
		if key := [2]string{annotator, prompt}; !seen[key] {
			seen[key] = true
			fmt.Fprintln(out, strings.Join(append([]string{prompt, row[2], annotator, label, row[3]}, words[prompt]...), "\t"))
		}
	}
	return files{"claims.tsv": out.Bytes()}, nil
}

// levels puts the severities of four sources on one scale of our own: 4 is contraindicated, 3 is to be
// avoided, 2 needs a precaution, and 1 is a note.
var levels = map[string]map[string]int{
	"FrenchDB": {"CI": 4, "AD": 3, "PE": 2, "PC": 1},
	"NDF-RT":   {"Critical": 4, "Significant": 2},
	"OSCAR":    {"3": 3, "2": 2, "1": 1},
	"World-Vista": {
		"CONTRAINDICATION": 4, "Contraindication": 4, "Not recommended": 3, "Not Recommended": 3,
		"Not recommeded:":    3, //nolint:misspell // as the source spells it
		"Precaution for use": 2, "Take into account": 1,
	},
}

// severities keeps the interactions that have a level and two identified drugs. The drugs of a pair are
// sorted, and so are the rows, which are distinct.
func severities(in files) (files, error) {
	const severityColumn, sourceColumn = 17, 20
	rows := map[string]bool{}
	for line := range strings.Lines(strings.ReplaceAll(string(in["interactions"]), "\ufeff", "")) {
		cells := strings.Split(line, "\t")
		if len(cells) <= sourceColumn {
			return nil, fmt.Errorf("an interaction has only %d cells: %.100q", len(cells), line)
		}
		source, severity := cells[sourceColumn], strings.TrimSpace(cells[severityColumn])
		var drugs []string
		for _, at := range []int{0, 2} {
			if _, id, _ := strings.Cut(cells[at], "drugbank:"); id != "" {
				drugs = append(drugs, id+"\t"+cells[at+1])
			}
		}
		if level := levels[source][severity]; level > 0 && len(drugs) == 2 {
			rows[fmt.Sprintf("%s\t%s\t%s\t%s\t%d\n", slices.Min(drugs), slices.Max(drugs), source, severity, level)] = true
		}
	}
	const header = "drugbank1\tname1\tdrugbank2\tname2\tsource\tseverity_native\tlevel\n"
	return files{"severity_claims.tsv.gz": []byte(header + strings.Join(slices.Sorted(maps.Keys(rows)), ""))}, nil
}
