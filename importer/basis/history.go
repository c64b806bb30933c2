package basis

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"go.yaml.in/yaml/v3"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/table"
)

// StoredDates is the part of a source's stored settings by which its next file is read, whatever the mapping is.
type StoredDates struct {
	// DateOrders has the order of day and month in each column that has proved one or was given one.
	DateOrders map[string]table.DateFormat `yaml:"date_orders,omitempty"`
}

// StoredDates.DateOrders has LastDay under PeriodEnds if the source's periods include their last days. Version 0.10
// ignores such an entry, whereas a new key would make all the settings unreadable to it.
const (
	PeriodEnds                  = "$valid_until"
	LastDay    table.DateFormat = "last_day"
)

// Layout is what a source's settings say about its last file, whatever the mapping is.
type Layout struct {
	Columns     []string `yaml:"file_columns"`
	StoredDates `yaml:",inline"`
	// LastDays says that its periods include their last days. DateOrders has no entry for that.
	LastDays bool `yaml:"-"`
}

// LastLayout returns the layout of a source's last file. It is empty if that is not known.
func (b *ClusterLookup) LastLayout(ctx context.Context, source string) (last Layout, _ error) {
	if b.Node == nil || source == "" {
		return last, nil
	}

	text, _, err := SettingsText(ctx, b, source)
	err = unlessRefused(err)
	if err != nil {
		return last, fmt.Errorf("look up how the source %s was last read: %w", table.Quote(source), err)
	}

	_ = yaml.Unmarshal([]byte(text), &last) // settings that were erased say nothing
	last.LastDays = last.DateOrders[PeriodEnds] == LastDay
	maps.DeleteFunc(last.DateOrders, func(_ string, order table.DateFormat) bool { return !order.IsOrder() })
	return last, nil
}

// HasSubject reports whether an imported source has claims on a subject that are not retracted.
func (b *ClusterLookup) HasSubject(ctx context.Context, source, subject string) (bool, error) {
	if b.Node == nil || source == "" || subject == "" {
		return false, nil
	}

	has, err := b.hasSubject(ctx, client.Names{Source: source, Subject: subject})
	err = unlessRefused(err)
	if err != nil {
		return false, fmt.Errorf("look for %s in the source %s: %w", table.Quote(subject), table.Quote(source), err)
	}
	return has, nil
}

func (b *ClusterLookup) hasSubject(ctx context.Context, names client.Names) (bool, error) {
	if err := b.spell(ctx, &names); err != nil {
		return false, err
	}

	source := client.SourceHash(names.Source)
	signer, err := b.signer(ctx, source)
	if signer == nil {
		return false, err
	}

	const enough = 20 // a subject that ends in * also finds others
	page, err := b.Node.Query(ctx, client.Query{Subject: names.Subject, Source: &source, NoAliases: true, Limit: enough})
	if err != nil {
		return false, err
	}
	return slices.ContainsFunc(page.Assertions, func(a v1.Assertion) bool { return a.Subject == names.Subject }), nil
}

// ImportTimes are those of an import, in unix seconds.
type ImportTimes struct {
	// Stored is when it was made, and Dated the latest time that its source had then given to a claim or an edition.
	Stored, Dated uint64
}

// LastImportOf returns the times of a source's last import if that had a file of some name, and else zeros.
func (b *ClusterLookup) LastImportOf(ctx context.Context, source, file string) (ImportTimes, error) {
	if b.Node == nil || source == "" {
		return ImportTimes{}, nil
	}

	times, err := b.lastImportOf(ctx, client.Names{Source: source}, file)
	err = unlessRefused(err)
	if err != nil {
		return times, fmt.Errorf("look for the last import of the source %s: %w", table.Quote(source), err)
	}
	return times, nil
}

func (b *ClusterLookup) lastImportOf(ctx context.Context, names client.Names, file string) (none ImportTimes, _ error) {
	if err := b.spell(ctx, &names); err != nil {
		return none, err
	}

	source := client.SourceHash(names.Source)
	page, err := b.Imports(ctx, &source, "", ImportsPerPage)
	if err != nil {
		return none, err
	}
	i := slices.IndexFunc(page.Imports, func(made v1.Import) bool { return made.State != v1.ImportUndone })
	if i < 0 || table.CleanName(page.Imports[i].File) != table.CleanName(file) {
		return none, nil
	}

	last := &page.Imports[i]
	times := ImportTimes{Stored: last.CommittedAt}
	if edition := last.Sources[0].Edition; edition != nil {
		times.Dated = edition.Timestamp
		return times, nil
	}

	newest := client.Query{Source: &source, Agent: &last.Sources[0].AgentID, Limit: v1.MaxLimit}
	if page.Rights != nil && page.Rights.SubjectPrefix != "" {
		newest.Subject = page.Rights.SubjectPrefix + "*"
	}
	claims, err := b.Node.Query(ctx, newest)
	if err != nil {
		return none, err
	}
	for _, a := range claims.Assertions {
		if a.LogIndex <= last.LogIndex { // the later ones were made by hand
			times.Dated = max(times.Dated, a.Timestamp)
		}
	}
	return times, nil
}
