package lensbench

import (
	"context"
	"flag"
	"fmt"
	"os"
	"path/filepath"

	"github.com/stemedb/stemedb/tests/bench/harness"
)

// Command declares the flags of `bench lens`. Its arguments name folders of crowdsourcing sets, on
// which it compares the truth lens with a vote.
func Command(flags *flag.FlagSet) harness.Run {
	data := flags.String("data", filepath.Join(".cache", "data"), "the folder of the claim sets")
	return func(context.Context) error {
		if err := reportGenerated(flags.Args()); err != nil {
			return err
		}
		if _, err := os.Stat(*data); err == nil {
			return reportCollected(*data)
		}
		fmt.Printf("skipped: the claim sets are not at %s (make datasets fetches them, and -data names another folder)\n", *data)
		return nil
	}
}

// reportGenerated reports on the sets that are made here, and on the named crowdsourcing sets.
func reportGenerated(crowds []string) error {
	if err := ReportSpelled(os.Stdout, 1, 10_000); err != nil {
		return err
	}
	sets := Generated(1, 2000)
	for _, folder := range crowds {
		d, err := Crowd(folder)
		if err != nil {
			return err
		}
		sets = append(sets, d)
	}
	return ReportVersusVote(os.Stdout, sets)
}

func reportCollected(folder string) error {
	flights, err := Flights(folder)
	if err != nil {
		return err
	}
	others, err := Flights(folder, "aa", "ua", "CO") // the origin of the right answers
	if err != nil {
		return err
	}
	evidence, err := Evidence(folder)
	if err != nil {
		return err
	}
	interactions, err := Interactions(folder)
	if err != nil {
		return err
	}
	for _, d := range []*Dataset{flights, others, evidence, interactions} {
		if err := d.Report(os.Stdout); err != nil {
			return fmt.Errorf("%s: %w", d.Name, err)
		}
	}
	return interactions.Agreement(os.Stdout, 6)
}
