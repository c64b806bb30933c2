package servers

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// The shared data is small, so that most actions meet what others have done.
var (
	sharedSubjects   = []string{"Alder", "Birch", "Cedar", "Elm", "Fir"}
	sharedPredicates = []string{"height", "colour", "hue", "near"}
	sharedSources    = []string{"atlas", "survey", "blog", "left", "right"}
	sharedKeys       = []string{"k0.pem", "k1.pem", "k2.pem", "k3.pem", "k4.pem", "k5.pem"}
	sharedValues     = map[string][]string{
		"height": {"10", "11", "20", "10m", "1000cm"},
		"colour": {"red", "crimson", "green", "Green", "grèen"},
		"hue":    {"red", "crimson", "green"},
		"near":   sharedSubjects,
	}
)

// fact is a statement on the shared data.
type fact struct{ subject, predicate, value string }

// String returns the fact as arguments of stemectl.
func (f fact) String() string { return f.subject + " " + f.predicate + " " + f.value }

func (u *user) anyFact() fact {
	predicate := oneOf(u.random, sharedPredicates...)
	return fact{oneOf(u.random, sharedSubjects...), predicate, oneOf(u.random, sharedValues[predicate]...)}
}

// sharedClaim is an acknowledged claim, with the file of its key and the command that has stored it.
type sharedClaim struct {
	hash      assertion.Hash
	key, line string
}

// assert stores any fact with some further flags.
func (u *user) assert(ctx context.Context, flags string) (sharedClaim, error) {
	key := oneOf(u.random, sharedKeys...)
	line := fmt.Sprintf("assert %v --source %s --class %s --confidence 0.8 --key %s",
		u.anyFact(), oneOf(u.random, sharedSources...), oneOf(u.random, "expert", "clinical", "community"), key)
	out, err := u.stemectl(ctx, line+" "+flags)
	if err != nil {
		return sharedClaim{}, err
	}

	var result struct{ Hash assertion.Hash }
	must(json.Unmarshal(out, &result))
	claim := sharedClaim{result.Hash, key, line}
	u.stored = append(u.stored, claim.hash)
	u.claims = append(u.claims, claim)
	return claim, nil
}

// anyClaim returns one of the user's shared claims, and stores the first if there is none.
func (u *user) anyClaim(ctx context.Context) (sharedClaim, error) {
	if len(u.claims) == 0 {
		return u.assert(ctx, "")
	}
	return oneOf(u.random, u.claims...), nil
}

func (u *user) assertShared(ctx context.Context) error {
	earlier, err := u.anyClaim(ctx)
	if err != nil {
		return err
	}

	soon := time.Now().Unix() + 2 + u.random.Int64N(30)
	_, err = u.assert(ctx, oneOf(u.random, "", "", "--denies", "--derived-from "+earlier.hash.String(),
		fmt.Sprint("--timestamp 1999-0", 1+u.random.IntN(9)), fmt.Sprint("--valid-from ", soon), fmt.Sprint("--valid-until ", soon)))
	return err
}

func (u *user) setShared(ctx context.Context) error {
	var rows []client.Row
	for range 6 {
		f := u.anyFact()
		row := client.Row{Subject: f.subject, Predicate: f.predicate}
		row.Value = oneOf[any](u.random, f.value, f.value, f.value, sharedValues[f.predicate][:2], []string{})
		if oneIn(u.random, 4) {
			row.Timestamp = time.Now().AddDate(0, 0, -u.random.IntN(3))
		}
		rows = append(rows, row)
	}

	source := oneOf(u.random, sharedSources...)
	u.notef("%s: sets for %s: %s", u.name, source, asJSON(rows))
	results, err := u.writer(u.db(), source).SetMany(ctx, rows)
	for _, written := range results {
		if written.Err == nil {
			u.stored = append(u.stored, written.Hashes...)
		}
	}
	return err
}

func (u *user) retractShared(ctx context.Context) error {
	claim, err := u.anyClaim(ctx)
	if err != nil {
		return err
	}
	return u.runf(ctx, "retract %s --key %s --reason checked %s", claim.hash, claim.key, oneOf(u.random, "", "", "--undo"))
}

func (u *user) review(ctx context.Context) error {
	claim, err := u.anyClaim(ctx)
	if err != nil {
		return err
	}

	switch u.random.IntN(3) {
	case 0:
		return u.runf(ctx, "vote %s --key %s", claim.hash, oneOf(u.random, sharedKeys...))
	case 1:
		return u.runf(ctx, "gold %v", u.anyFact())
	default:
		return u.runf(ctx, "%s --parent %s --lifecycle %s", claim.line, claim.hash, oneOf(u.random, "Approved", "Deprecated", "UnderReview", "Rejected"))
	}
}

func (u *user) settleShared(ctx context.Context) error {
	f := u.anyFact()
	if err := u.runf(ctx, "settle %v --reason checked --force", f); err != nil {
		return err
	}
	if !oneIn(u.random, 3) {
		return nil
	}

	time.Sleep(upTo(u.random, time.Second))
	return u.runf(ctx, "reopen %s %s --reason doubted", f.subject, f.predicate)
}

func (u *user) aliasShared(ctx context.Context) error {
	names := oneOf(u.random, "Alder Birch", "Birch Cedar", "Cedar Elm", "crimson red", "crimson red --predicate colour")
	return u.runf(ctx, "alias %s %s", names, oneOf(u.random, "", "", "--remove"))
}

func (u *user) describe(ctx context.Context) error {
	if oneIn(u.random, 3) {
		return u.runf(ctx, "predicate set %s", oneOf(u.random, "height --type number --unit m", "height --tolerance 1.5", "colour --loose-text", "near --type entity"))
	}

	flags := oneOf(u.random, "--many --changes=false", "--many=false --changes --rivals-within 0s", "--remove", "--ageing 30d", "--description timber",
		"--prefer "+oneOf(u.random, sharedSources...), "--lens "+oneOf(u.random, "recency", "authority", "trust", "truth", "consensus"))
	return u.runf(ctx, "predicate set %s %s", oneOf(u.random, sharedPredicates...), flags)
}

// joinPredicates gives a predicate an alias that may have a description, or be another's alias.
func (u *user) joinPredicates(ctx context.Context) error {
	return u.runf(ctx, "predicate set %s", oneOf(u.random, "colour --alias hue", "colour --alias hue", "hue --alias colour", "shade --alias hue"))
}

func (u *user) changeSource(ctx context.Context) error {
	source := oneOf(u.random, sharedSources...)
	if oneIn(u.random, 3) {
		return u.runf(ctx, "source register %s --title %s", source, oneOf(u.random, "gazette", "almanac"))
	}
	return u.runf(ctx, "source %s %s --reason notice", oneOf(u.random, "retract", "reinstate"), source)
}

// loadShared runs a job that both users have, with two sources that disagree, and sometimes undoes it.
func (u *user) loadShared(ctx context.Context) error {
	job := "name: trees\nsources:\n"
	for _, source := range []string{"left", "right"} {
		rows := "id,name,height,colour\n"
		for _, subject := range sharedSubjects {
			if !oneIn(u.random, 5) {
				rows += fmt.Sprintf("%s,%s,%s,%s\n", subject, subject, oneOf(u.random, "10", "10", "11", "20", ""), oneOf(u.random, sharedValues["colour"]...))
			}
		}
		job += u.jobSource(source, "name, height, colour", rows)
	}
	if u.plan.matching {
		job += "match: {by: [name]}\n"
	}

	out, err := u.stemectl(ctx, "load --allow-removals "+u.writeFile("trees.yaml", job))
	if err != nil {
		return err
	}
	if !oneIn(u.random, 3) {
		return nil
	}

	var report struct{ Import assertion.Hash }
	must(json.Unmarshal(out, &report))
	time.Sleep(upTo(u.random, time.Second))
	return u.runf(ctx, "imports undo %s", report.Import)
}
