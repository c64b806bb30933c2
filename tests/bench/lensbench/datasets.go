package lensbench

import (
	"compress/gzip"
	"crypto/ed25519"
	"encoding/csv"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/assertion"
)

// Dataset is claims, and the right answers to some of their questions.
type Dataset struct {
	Name string
	// Questions are in the order in which the claims first ask them.
	Questions []assertion.Question
	Claims    map[assertion.Question][]*assertion.Claim
	Gold      map[assertion.Question]assertion.ObjectValue
	// Agents are the names of the sources' keys.
	Agents map[assertion.AgentID]string

	claims uint64
	keys   map[string]assertion.AgentID
	// tolerance is by what share a number may miss the right one.
	tolerance float64
}

// stated is the timestamp of every claim: none is newer than another.
const stated = 1_700_000_000

func newDataset(name string) *Dataset {
	return &Dataset{Name: name, Claims: map[assertion.Question][]*assertion.Claim{},
		Gold: map[assertion.Question]assertion.ObjectValue{}, Agents: map[assertion.AgentID]string{}, keys: map[string]assertion.AgentID{}}
}

// add states a claim by a source. A source's repetition of itself is not a
// second claim.
func (d *Dataset) add(q assertion.Question, source string, object assertion.ObjectValue) {
	agent, known := d.keys[source]
	if !known {
		seed := blake3.Sum256([]byte(source))
		agent = assertion.AgentOf(ed25519.NewKeyFromSeed(seed[:]))
		d.keys[source], d.Agents[agent] = agent, source
	}
	d.claims++
	a := assertion.Assertion{Subject: q.Subject, Predicate: q.Predicate, Object: object, Confidence: 0.8, SourceClass: assertion.Observational,
		SourceHash: sourceHash(source), Timestamp: stated, Signatures: []assertion.Signature{{AgentID: agent, Version: 2}}}
	commit := assertion.Commit{Position: assertion.Position{Index: d.claims}, At: stated}
	c := &assertion.Claim{Assertion: a, Hash: a.ContentHash(), Commit: commit, SignatureCommits: []assertion.Commit{commit}}
	if d.Claims[q] == nil {
		d.Questions = append(d.Questions, q)
	}
	d.Claims[q] = append(d.Claims[q], c)
}

func sourceHash(name string) assertion.Hash { return blake3.Sum256([]byte("source " + name)) }

// matches reports whether an answer counts as the right one.
func (d *Dataset) matches(answer, right assertion.ObjectValue) bool {
	got, numeric := answer.Number()
	if want, ok := right.Number(); ok && numeric {
		return math.Abs(got-want) <= d.tolerance*math.Abs(want)
	}
	return answer == right
}

// Crowd reads a crowdsourcing set: label.csv with the columns item, worker and label, and
// truth.csv with item and truth.
func Crowd(folder string) (*Dataset, error) {
	d := newDataset(filepath.Base(folder))
	err := rows(filepath.Join(folder, "label.csv"), ',', func(row map[string]string) error {
		d.add(assertion.Question{Subject: row["item"], Predicate: "label"}, row["worker"], assertion.Text(row["label"]))
		return nil
	})
	if err != nil {
		return nil, err
	}
	return d, rows(filepath.Join(folder, "truth.csv"), ',', func(row map[string]string) error {
		d.Gold[assertion.Question{Subject: row["item"], Predicate: "label"}] = assertion.Text(row["truth"])
		return nil
	})
}

// Evidence reads what annotators make of trials. Right is the label that the
// verifier accepted, where it is one.
func Evidence(folder string) (*Dataset, error) {
	d := newDataset("evidence-inference")
	accepted := map[assertion.Question]map[string]bool{}
	err := rows(filepath.Join(folder, "evidence-inference", "claims.tsv"), '\t', func(row map[string]string) error {
		q := assertion.Question{Subject: "prompt/" + row["prompt_id"], Predicate: "effect"}
		d.add(q, row["annotator"], assertion.Text(row["label"]))
		if row["verifier_accepts"] == "True" {
			if accepted[q] == nil {
				accepted[q] = map[string]bool{}
			}
			accepted[q][row["label"]] = true
		}
		return nil
	})
	for q, labels := range accepted {
		for label := range labels {
			if len(labels) == 1 {
				d.Gold[q] = assertion.Text(label)
			}
		}
	}
	return d, err
}

// Interactions reads how severe four sources hold pairs of drugs. Nobody knows
// the right answers.
func Interactions(folder string) (*Dataset, error) {
	d := newDataset("pddi")
	err := rows(filepath.Join(folder, "pddi", "severity_claims.tsv.gz"), '\t', func(row map[string]string) error {
		level, err := strconv.ParseFloat(row["level"], 64)
		if err != nil {
			return err
		}
		d.add(assertion.Question{Subject: row["drugbank1"] + "+" + row["drugbank2"], Predicate: "severity"}, row["source"], assertion.Number(level))
		return nil
	})
	return d, err
}

// rows reads a table with a header.
func rows(path string, comma rune, each func(map[string]string) error) (err error) {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	var in io.Reader = f
	if strings.HasSuffix(path, ".gz") {
		if in, err = gzip.NewReader(f); err != nil {
			return fmt.Errorf("%s: %w", path, err)
		}
	}
	r := csv.NewReader(in)
	r.Comma, r.LazyQuotes = comma, comma == '\t'
	header, err := r.Read()
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	for {
		record, err := r.Read()
		if err == io.EOF {
			return nil
		}
		if err != nil {
			return fmt.Errorf("%s: %w", path, err)
		}
		row := make(map[string]string, len(header))
		for i, name := range header {
			row[name] = record[i]
		}
		if err := each(row); err != nil {
			line, _ := r.FieldPos(0)
			return fmt.Errorf("%s:%d: %w", path, line, err)
		}
	}
}
