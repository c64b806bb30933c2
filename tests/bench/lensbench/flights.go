package lensbench

import (
	"context"
	"encoding/csv"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/table"
)

// These patterns find the values that say nothing, and bring all times into one form.
const (
	nullPattern  = `(?i)not available|contact airline`
	timePattern  = `(\d{1,2}):(\d\d)\s*([ap])`
	timeTemplate = `${1}:${2}${3}`
)

// attributes are the columns that become claims.
var attributes = []string{"sched_dep_time", "act_dep_time", "sched_arr_time", "act_arr_time"}

// flightsMapping is how the file becomes claims: one timestamp, class and confidence
// for all.
func flightsMapping() mapping.Mapping {
	return mapping.Mapping{
		SubjectColumn: "flight", SourceColumn: "src", ValueColumns: attributes, SourceClass: "Observational", Confidence: 0.8,
		Timestamp: "2011-12-01T00:00:00Z", ObjectType: "text", NullPattern: nullPattern, Normalize: []string{timePattern + "=" + timeTemplate},
	}
}

// Flights reads the flights data set of the Raha project, in which 38 web sites state the
// scheduled and actual times of 100 flights. The named sources are left out.
func Flights(folder string, without ...string) (*Dataset, error) {
	name := "flights-small"
	leave := map[string]bool{}
	for _, s := range without {
		leave[s] = true
	}
	if len(without) > 0 {
		name += " without " + strings.Join(without, ", ")
	}
	d := newDataset(name)
	ctx := context.Background()
	err := withFlightsPlan(ctx, filepath.Join(folder, "flights-small"), func(plan *mapping.Plan) error {
		if plan.Refused > 0 {
			return fmt.Errorf("flights: %s", plan.FirstRefusals[0])
		}
		return plan.Each(ctx, func(row mapping.MappedRow) error {
			for _, c := range row.Claims {
				if !leave[c.Source] {
					d.add(assertion.Question{Subject: c.Claim.Subject, Predicate: c.Claim.Predicate}, c.Source, c.Claim.Object)
				}
			}
			return nil
		})
	})
	if err != nil {
		return nil, err
	}
	gold, err := flightsAnswers(filepath.Join(folder, "flights-small", "clean.csv"))
	if err != nil {
		return nil, err
	}
	for q, answer := range gold {
		d.Gold[assertion.Question{Subject: q[0], Predicate: q[1]}] = assertion.Text(answer)
	}
	return d, nil
}

// withFlightsPlan calls use with the import of dirty.csv in a folder.
func withFlightsPlan(ctx context.Context, folder string, use func(*mapping.Plan) error) error {
	mapper, err := mapping.NewMapper(flightsMapping())
	if err != nil {
		return err
	}
	dirty, err := os.Open(filepath.Join(folder, "dirty.csv"))
	if err != nil {
		return err
	}
	defer dirty.Close()
	file, err := table.Unpack(ctx, dirty, dirty.Name(), "", table.Resources{})
	if err != nil {
		return err
	}
	defer file.Close()
	plan, err := mapping.NewPlan(ctx, file, mapper)
	if err != nil {
		return err
	}
	return use(plan)
}

// flightsAnswers reads the answer to each (flight, attribute), normalised as the
// claims are.
func flightsAnswers(path string) (map[[2]string]string, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	rows, err := csv.NewReader(f).ReadAll()
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	flight := slices.Index(rows[0], "flight")
	times := regexp.MustCompile(timePattern)
	gold := map[[2]string]string{}
	for _, row := range rows[1:] {
		for _, attribute := range attributes {
			value := strings.TrimSpace(row[slices.Index(rows[0], attribute)])
			if m := times.FindStringSubmatchIndex(value); m != nil {
				value = string(times.ExpandString(nil, timeTemplate, value, m))
			}
			if value != "" {
				gold[[2]string{row[flight], attribute}] = value
			}
		}
	}
	return gold, nil
}
