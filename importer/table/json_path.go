package table

import (
	"encoding/json"
	"slices"
	"strconv"
	"strings"
)

// The steps of a path that are not names in the file.
const (
	everyStep  = "*"       // each member of an object, or element of a list
	keyStep    = "$key"    // the name or position under which the record stands
	valueStep  = "$value"  // the record itself
	parentStep = "$parent" // the record around it
	fileColumn = "$file"   // the file's name within a folder
)

// splitPath cuts a path at its dots. A name with a dot in it is written with `\.`.
func splitPath(path string) []string {
	steps := strings.Split(strings.ReplaceAll(path, `\.`, "\x00"), ".")
	for i, step := range steps {
		steps[i] = strings.ReplaceAll(step, "\x00", ".")
	}
	return steps
}

// withPaths adds what the paths lead to, unless the record has a member of that name.
// As in Table.Index, the name may be spelled in another way.
func withPaths(members []member, paths []string) []member {
	own := members
	parsed := parsedObjects{}
	for _, path := range paths {
		if !strings.Contains(path, ".") || slices.ContainsFunc(own, func(m member) bool { return m.name == path }) {
			continue
		}
		before := len(members)
		for _, m := range own {
			if strings.Contains(m.name, ".") && foldName(m.name) == foldName(path) {
				members = append(members, member{path, m.value})
			}
		}
		steps := splitPath(path)
		if len(members) == before {
			members = append(members, asMembers(path, steps, parsed.followMembers(own, steps))...)
		}
	}
	return members
}

// asMembers names the values that a path has led to. They are one list if it has a *. Otherwise
// there are several only if an object has a key twice, which jsonRow notices.
func asMembers(name string, steps []string, values []json.RawMessage) (members []member) {
	if len(values) > 0 && slices.Contains(steps, everyStep) {
		texts := make([]string, len(values))
		for i, value := range values {
			texts[i] = string(value)
		}
		return []member{{name, json.RawMessage("[" + strings.Join(texts, ",") + "]")}}
	}
	for _, value := range values {
		members = append(members, member{name, value})
	}
	return members
}

// asksForKeys reports whether the rest of a path is *.$key, which leads to the keys of an object.
func asksForKeys(steps []string) bool { return slices.Equal(steps, []string{everyStep, keyStep}) }

// parsedObjects has the members of the objects in one record by the first byte of their text, so that many paths
// into one object parse it once.
type parsedObjects map[*byte][]member

func (p parsedObjects) followMembers(members []member, steps []string) (found []json.RawMessage) {
	for _, m := range members {
		if asksForKeys(steps) {
			found = append(found, json.RawMessage(jsonString(m.name)))
		} else if steps[0] == everyStep || steps[0] == m.name {
			found = append(found, p.follow(m.value, steps[1:])...)
		}
	}
	return found
}

// follow returns the values at the end of the steps. Positions count from 0, or from -1 at the end.
func (p parsedObjects) follow(value json.RawMessage, steps []string) (found []json.RawMessage) {
	if len(steps) == 0 {
		return []json.RawMessage{value}
	}
	if len(value) > 0 && value[0] == '{' {
		if p[&value[0]] == nil {
			p[&value[0]], _ = parseObject(string(value)) // no path leads into a malformed object
		}
		return p.followMembers(p[&value[0]], steps)
	}
	position, err := strconv.Atoi(steps[0])
	if err != nil && steps[0] != everyStep {
		return nil
	}
	if position < 0 {
		for range elements(value) {
			position++
		}
	}

	for i, element := range elements(value) {
		if steps[0] == everyStep {
			found = append(found, p.follow(element, steps[1:])...)
		} else if i == position {
			return p.follow(element, steps[1:])
		}
		if len(found) > MaxListItems { // which is enough to refuse the list
			break
		}
	}
	return found
}

// withMembers writes more members at the beginning of an object. Anything else stays as it is.
func withMembers(raw string, members []member) string {
	rest, isObject := strings.CutPrefix(raw, "{")
	if !isObject || len(members) == 0 {
		return raw
	}
	texts := make([]string, len(members))
	for i, m := range members {
		texts[i] = jsonString(m.name) + ":" + string(m.value)
	}
	if !strings.HasPrefix(strings.TrimSpace(rest), "}") {
		rest = "," + rest
	}
	return "{" + strings.Join(texts, ",") + rest
}
