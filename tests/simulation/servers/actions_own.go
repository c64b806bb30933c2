package servers

import (
	"context"
	"fmt"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/lens"
)

// Only one user writes each subject with this prefix, with one predicate, and nobody erases it.
const (
	ownPrefix    = "own/"
	ownPredicate = "state"
	noAnswer     = ""
)

// states are few, so that a subject often returns to an earlier one.
var states = []string{"closed", "open", "stuck"}

// gate is the subject that a user writes again and again.
func (u *user) gate() string { return ownPrefix + "gate-" + u.name }

func (u *user) newSubject() string { return u.unique(ownPrefix + "item-") }

func (u *user) writer(db *client.Client, source string) *client.Writer {
	writer, err := db.Writer(source, assertion.Expert, signingKey(u.name))
	must(err)
	return writer
}

// set writes a sorted list, and returns the hash of its first claim.
func (u *user) set(ctx context.Context, db *client.Client, subject string, values ...string) (assertion.Hash, error) {
	written, err := u.writer(db, u.name).Set(ctx, subject, ownPredicate, values)
	u.expect(subject, strings.Join(values, ","), err)
	if err != nil {
		return assertion.Hash{}, err
	}

	if !written.Counts && written.WhyNot.Reason != v1.ReasonUnchecked { // a node that lags cannot tell
		u.failf("a write to %s does not count: %s", subject, asJSON(written))
	}
	u.stored = append(u.stored, written.Hashes...)
	return written.Hashes[0], nil
}

func (u *user) setOwn(ctx context.Context) error {
	values := oneOf(u.random, states[:1], states[1:2], states[2:], states[:2], states)
	_, err := u.set(ctx, u.db(), u.gate(), values...)
	return err
}

func (u *user) unsetOwn(ctx context.Context) error {
	_, err := u.writer(u.db(), u.name).Unset(ctx, u.gate(), ownPredicate)
	u.expect(u.gate(), lens.UnknownValue, err)
	return err
}

// correctOwn corrects a value, and corrects it back.
func (u *user) correctOwn(ctx context.Context) error {
	subject := u.newSubject()
	hash, err := u.set(ctx, u.db(), subject, "open")
	if err != nil {
		return err
	}

	for _, value := range []string{"closed", "open"} {
		claim, err := client.NewClaim(subject, ownPredicate, assertion.Text(value)).Source(u.name, assertion.Expert).Build()
		must(err)

		result, err := u.db().CorrectClaim(ctx, signingKey(u.name), claim, u.name, "misread", hash)
		u.expect(subject, value, err)
		if err != nil {
			return err
		}
		hash = result.Hash
	}
	return nil
}

func (u *user) retractOwn(ctx context.Context) error {
	subject := u.newSubject()
	hash, err := u.set(ctx, u.db(), subject, "open")
	if err != nil {
		return err
	}

	_, err = u.db().RetractClaim(ctx, signingKey(u.name), hash, "wrong")
	u.expect(subject, noAnswer, err)
	if err != nil {
		return err
	}
	if oneIn(u.random, 2) {
		return nil
	}

	_, err = u.db().RestoreClaim(ctx, signingKey(u.name), hash, "right after all")
	u.expect(subject, "open", err)
	return err
}

// aliasOwn and settleOwn take new subjects, because a late retry of an alias or decision may replace a newer one.
func (u *user) aliasOwn(ctx context.Context) error {
	subject := u.newSubject()
	if _, err := u.set(ctx, u.db(), subject, "open"); err != nil {
		return err
	}

	alias := u.newSubject()
	err := u.runf(ctx, "alias %s %s", alias, subject)
	u.expect(alias, "open", err)
	return err
}

func (u *user) settleOwn(ctx context.Context) error {
	subject := u.newSubject()
	if _, err := u.set(ctx, u.db(), subject, "open"); err != nil {
		return err
	}

	err := u.runf(ctx, "settle %s %s closed --reason inspected --force", subject, ownPredicate)
	u.expect(subject, "closed", err)
	return err
}

// loadOwn loads an edition that has two of three rows.
func (u *user) loadOwn(ctx context.Context) error {
	rows := "id," + ownPredicate + "\n"
	answers := map[string]string{}
	missing := u.random.IntN(3)
	for i := range 3 {
		subject := fmt.Sprint(ownPrefix, "valve-", u.name, i)
		answers[subject] = noAnswer
		if i != missing {
			answers[subject] = oneOf(u.random, states...)
			rows += subject + "," + answers[subject] + "\n"
		}
	}

	name := "valves-" + u.name
	job := "name: " + name + "\nsources:\n" + u.jobSource(name, ownPredicate, rows)
	err := u.runf(ctx, "load %s --allow-removals", u.writeFile("valves.yaml", job))
	for subject, answer := range answers {
		u.expect(subject, answer, err)
	}
	return err
}

// jobSource writes the rows of a source, and returns its line in a job file.
func (u *user) jobSource(name, columns, rows string) string {
	const line = "  %s: {file: %s, mapping: {subject_column: id, value_columns: [%s], object_type: auto}}\n"
	return fmt.Sprintf(line, name, u.writeFile(name+".csv", rows), columns)
}
