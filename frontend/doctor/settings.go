package doctor

import (
	"maps"
	"slices"
	"strings"
)

const settingMetric = `stemedb_setting_checksum{setting="`

// settings compares those that must be the same on all nodes. Only an administrator may read their values, so
// the nodes report checksums.
func (d *Diagnosis) settings(seen []Sighting) {
	nodesByValue := map[string]map[float64][]string{} // by setting
	reporting := map[string]bool{}
	for _, s := range seen {
		for series, checksum := range s.Metrics {
			name, ok := strings.CutPrefix(strings.TrimSuffix(series, `"}`), settingMetric)
			if !ok {
				continue
			}
			if nodesByValue[name] == nil {
				nodesByValue[name] = map[float64][]string{}
			}
			nodesByValue[name][checksum] = append(nodesByValue[name][checksum], s.Health.Node)
			reporting[s.Health.Node] = true
		}
	}

	before := len(*d)
	for _, name := range slices.Sorted(maps.Keys(nodesByValue)) {
		d.setting(name, nodesByValue[name])
	}
	for _, s := range seen {
		if s.Cluster != nil && len(reporting) > 0 && !reporting[s.Health.Node] {
			d.unknown("settings", s.Health.Node, "finish the upgrade, or compare them with `stemedb config`", "it does not report its settings")
		}
	}
	if len(*d) == before && len(reporting) > 1 {
		d.add("settings", "", OK, "", "those that must match are the same on %s", strings.Join(slices.Sorted(maps.Keys(reporting)), ", "))
	}
}

// setting warns if the nodes have more than one value for it.
func (d *Diagnosis) setting(name string, nodesByValue map[float64][]string) {
	if len(nodesByValue) < 2 {
		return
	}

	var groups []string
	for _, nodes := range nodesByValue {
		groups = append(groups, strings.Join(nodes, " and "))
	}
	slices.Sort(groups)
	d.add("settings", "", Warn, "give it the same value on every node: docs/runbooks/settings-differ.md",
		"%s has one value on %s", name, strings.Join(groups, ", and another on "))
}
