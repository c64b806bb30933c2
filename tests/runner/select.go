package main

import (
	"regexp"
	"slices"
	"strings"
)

// pass is one run of go test.
type pass struct {
	flags, packages []string
}

// selections maps the runner's first argument to the passes that it stands for.
var selections = map[string]func([]testPackage) []pass{
	"-essential":  func(all []testPackage) []pass { return []pass{only(all, marked(essential))} },
	"-system":     func(all []testPackage) []pass { return []pass{only(all, marked(system))} },
	"-costs":      func(all []testPackage) []pass { return []pass{only(all, measuresCosts)} },
	"-race-first": raceFirst,
	"-race-rest":  raceRest,
}

// costTests matches the tests that count what operations cost. They do not run under the race detector,
// which allocates too.
const costTests = `^TestCost($|[A-Z_])`

var costTest = regexp.MustCompile(costTests)

func measuresCosts(t test) bool { return costTest.MatchString(t.name) }

func ordinary(t test) bool { return !t.has(essential) && !t.has(system) }

func marked(mark string) func(test) bool {
	return func(t test) bool { return t.has(mark) }
}

// having returns a pass over the packages that have a wanted test.
func having(packages []testPackage, wanted func(test) bool, flags ...string) pass {
	selected := pass{flags: flags}
	for _, p := range packages {
		if slices.ContainsFunc(p.tests, wanted) {
			selected.packages = append(selected.packages, p.importPath)
		}
	}
	return selected
}

// only returns a pass that names the wanted tests, so that no others run.
func only(packages []testPackage, wanted func(test) bool, flags ...string) pass {
	var names []string
	for _, p := range packages {
		for _, t := range p.tests {
			if wanted(t) {
				names = append(names, t.name)
			}
		}
	}
	return having(packages, wanted, append(flags, "-run=^("+strings.Join(names, "|")+")$")...)
}

func ordinaryTests(all []testPackage) []pass { return []pass{having(all, ordinary, "-short")} }

var (
	// firstLayers accept, replicate and apply a write. Every run of CI tries them under the race detector.
	firstLayers = []string{"guard", "ingest", "node", "transport", "sync", "fsm", "internal"}
	// sharedLayers are called by many goroutines at once, so even their packages that start none can have races.
	sharedLayers = []string{"query", "ingest", "node", "transport", "sync", "fsm", "guard"}
)

// splitForRace divides the packages that need the race detector into those of the first layers, the
// rest of the product, and the tools of tests.
func splitForRace(all []testPackage) (first, rest, tools []testPackage) {
	for _, p := range all {
		switch {
		case !p.goroutines && !slices.Contains(sharedLayers, p.layer):
		case slices.Contains(firstLayers, p.layer):
			first = append(first, p)
		case p.layer == "tests":
			tools = append(tools, p)
		default:
			rest = append(rest, p)
		}
	}
	return first, rest, tools
}

func raceFirst(all []testPackage) []pass {
	first, _, _ := splitForRace(all)
	return []pass{having(first, ordinary, "-race", "-short", "-skip="+costTests)}
}

// raceRest leaves out the system tests below tests/. They spend their time in other processes, which
// the race detector does not watch.
func raceRest(all []testPackage) []pass {
	first, rest, tools := splitForRace(all)
	leftByFirst := func(t test) bool { return !ordinary(t) || t.has(slowRace) }
	return []pass{
		having(rest, func(test) bool { return true }, "-race", "-skip="+costTests),
		only(first, leftByFirst, "-race", "-skip="+costTests),
		having(tools, ordinary, "-race", "-short", "-skip="+costTests),
		only(tools, marked(slowRace), "-race"),
	}
}
