package console

import (
	"cmp"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/console/tableview"
	"github.com/stemedb/stemedb/importer/settings"
)

// This file finds the data sets that the table offers. Nothing in the store names them, so they are worked
// out from the latest imports and from a sample of the subjects.

// prefixSample is how many of the first subjects, and of the newest claims, are read to find prefixes.
const prefixSample = 500

// dataSetChoices are the links under one heading of the menu.
type dataSetChoices struct {
	Heading string
	Links   []dataSetLink
}

type dataSetLink struct {
	Name, URL string
	Current   bool
}

// dataSetImports returns the latest imports that count, with the newest first.
func (v *visit) dataSetImports() ([]v1.Import, error) {
	if v.Leaderless {
		return nil, nil
	}

	found, err := v.imports("", v1.MaxTableImports)
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(found.Imports, func(made v1.Import) bool { return made.State != v1.ImportComplete || len(made.Sources) == 0 }), nil
}

// jobNames returns the names of the jobs that have made some imports. They are stored with the settings of a
// source, which only a key that may write can read.
func (v *visit) jobNames(imports []v1.Import) (map[assertion.Hash]string, error) {
	names, bySource := map[assertion.Hash]string{}, map[string]string{}
	for _, made := range imports {
		if !v.Writer() || !tableview.ByJob(made) {
			continue
		}

		source := made.Sources[0].Name
		if _, asked := bySource[source]; !asked {
			job, err := settings.JobOf(v.ctx, v.api, &made)
			if err != nil {
				return nil, err
			}

			bySource[source] = ""
			if job != nil {
				bySource[source] = cmp.Or(job.Name, job.File)
			}
		}
		names[made.ID] = bySource[source]
	}
	return names, nil
}

// findImportSets reads the jobs and imports that the visitor can choose from.
func (view *tableView) findImportSets(v *visit) (err error) {
	view.imports, err = v.dataSetImports()
	if err != nil {
		return err
	}

	jobs, err := v.jobNames(view.imports)
	if err != nil {
		return err
	}
	view.importSets = tableview.ImportSets(view.imports, jobs)
	return nil
}

// importSet returns the set that the address names. An import that is not among the latest stands for itself.
func (view *tableView) importSet() tableview.ImportSet {
	for _, set := range view.importSets {
		if set.Has(view.Import) {
			return set
		}
	}
	return tableview.ImportSet{Imports: []v1.Import{{ID: view.Import, File: "Import " + view.Import.Short(), SourceCount: 1}}}
}

// subjectPrefixes returns those that the first subjects by name and the subjects of the newest claims have.
func (v *visit) subjectPrefixes() ([]string, error) {
	scope := ""
	if v.Scoped() {
		scope = v.Key.SubjectPrefix
	}

	listed, err := v.api.Subjects(v.scanning(), scope, client.Query{Limit: prefixSample, Consistency: v.consistency()})
	if err != nil {
		return nil, err
	}

	var subjects []string
	for _, s := range listed.Subjects {
		subjects = append(subjects, s.Subject)
	}

	if listed.NextCursor != "" {
		newest, err := v.queryInProcess(v.scanning(), client.Query{Subject: v.scope(), NoAliases: true, Limit: prefixSample, Consistency: v.consistency()})
		if err != nil {
			return nil, err
		}

		for i := range newest.Assertions {
			subjects = append(subjects, newest.Assertions[i].Subject)
		}
	}

	subjects = slices.DeleteFunc(subjects, func(s string) bool {
		return assertion.IsReservedSubject(s) || assertion.IsRowKey(s) || assertion.IsAgentName(s, assertion.AgentNamePredicate)
	})
	return tableview.Prefixes(subjects, scope), nil
}

// offerDataSets fills in the menu, and the name of the data set that is shown.
func (view *tableView) offerDataSets(v *visit) error {
	prefixes, err := v.subjectPrefixes()
	if err != nil {
		return err
	}

	jobs, files, prefixed := dataSetChoices{Heading: "Jobs"}, dataSetChoices{Heading: "Imports"}, dataSetChoices{Heading: "Prefixes"}
	for _, set := range view.importSets {
		link := dataSetLink{set.Name(), tableview.Address{Import: set.Imports[0].ID}.String(), set.Has(view.Import)}
		if set.IsJob() {
			jobs.Links = append(jobs.Links, link)
		} else {
			files.Links = append(files.Links, link)
		}
	}

	for _, prefix := range prefixes {
		pattern := prefix + "*"
		link := dataSetLink{pattern, tableview.Address{Entities: []string{pattern}}.String(), view.Import.IsZero() && pattern == view.Prefix()}
		prefixed.Links = append(prefixed.Links, link)
	}
	view.DataSets = slices.DeleteFunc([]dataSetChoices{jobs, files, prefixed}, func(c dataSetChoices) bool { return len(c.Links) == 0 })

	view.DataSetName = view.Prefix()
	if !view.Import.IsZero() {
		view.DataSetName = view.importSet().Name()
	}
	return nil
}
