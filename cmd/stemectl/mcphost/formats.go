package mcphost

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"

	"github.com/tailscale/hujson"
)

// addToJSON edits a JSON file, possibly with comments, that keeps its servers in section.
func addToJSON(section, serverType string) func([]byte, Server) ([]byte, error) {
	return func(content []byte, server Server) ([]byte, error) {
		if len(bytes.TrimSpace(content)) == 0 {
			content = []byte("{}\n")
		}
		root, err := hujson.Parse(content)
		if err != nil {
			return nil, fmt.Errorf("not valid JSON: %w", err)
		}
		servers, err := member(&root, section, "")
		if err != nil {
			return nil, err
		}
		entry, err := member(servers, entryName, "  ")
		if err != nil {
			return nil, fmt.Errorf("%s: %w", section, err)
		}
		server.Type = serverType
		text, err := json.MarshalIndent(server, "    ", "  ")
		if err != nil {
			return nil, err
		}
		parsed, err := hujson.Parse(text)
		if err != nil {
			return nil, err
		}
		entry.Value = parsed.Value
		return root.Pack(), nil
	}
}

// member finds a member of an object, or adds an empty one. indent is that of the object.
func member(parent *hujson.Value, name, indent string) (*hujson.Value, error) {
	object, ok := parent.Value.(*hujson.Object)
	if !ok {
		return nil, errors.New("not a JSON object")
	}
	if found := parent.Find("/" + name); found != nil {
		return found, nil
	}
	if len(object.AfterExtra) == 0 {
		object.AfterExtra = hujson.Extra("\n" + indent)
	}
	// At the front it cannot come between another member and its comment.
	object.Members = slices.Insert(object.Members, 0, hujson.ObjectMember{
		Name:  hujson.Value{BeforeExtra: hujson.Extra("\n  " + indent), Value: hujson.String(name)},
		Value: hujson.Value{BeforeExtra: hujson.Extra(" "), Value: &hujson.Object{}},
	})
	return &object.Members[0].Value, nil
}

// tomlConflict matches the definitions after which our table cannot be appended.
var tomlConflict = regexp.MustCompile(`(?m)^[ \t\["']*(mcp_servers["' \t]*(=|\.["' \t]*stemedb["' \t]*[].=])|stemedb["' \t]*[.=])`)

// addToTOML only ever appends a table, so it needs no parser.
func addToTOML(content []byte, server Server) ([]byte, error) {
	table := fmt.Appendf(nil, "[mcp_servers.%s]\ncommand = %s\nargs = %s\n", entryName, tomlValue(server.Command), tomlValue(server.Args))
	for _, name := range slices.Sorted(maps.Keys(server.Env)) {
		table = fmt.Appendf(table, "env.%s = %s\n", name, tomlValue(server.Env[name]))
	}
	switch {
	case len(content) == 0:
		return table, nil
	case bytes.Contains(content, table):
		return content, nil
	case tomlConflict.Match(content):
		return nil, errors.New("it defines mcp_servers." + entryName + " differently, or mcp_servers inline")
	}
	return slices.Concat(content, []byte("\n"), table), nil
}

// tomlValue writes a string or a list of strings, for which JSON is valid TOML.
func tomlValue[T string | []string](value T) []byte {
	text, _ := json.Marshal(value) // strings always encode
	return text
}
