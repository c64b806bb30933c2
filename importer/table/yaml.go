package table

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"

	"go.yaml.in/yaml/v3"
)

// YAML is parsed in memory, and its aliases can multiply it.
const (
	maxYAMLBytes    = 16 << 20
	maxYAMLExpanded = 64 << 20
	yamlGrowth      = 64 // bytes of parsed nodes for a byte of text, at worst
	maxYAMLDepth    = 200
)

// openYAML reads YAML as the JSON that says the same.
func (t *Table) openYAML(ctx context.Context, wanted []string) error {
	if limit := min(maxYAMLBytes, t.file.MaxBytes/yamlGrowth); t.file.content.Size() > limit {
		return fmt.Errorf("the YAML file is larger than %d KiB: split it, or bring it as JSON", limit>>10)
	}
	w := yamlWriter{line: 1, limit: int(min(maxYAMLExpanded, t.file.MaxBytes))}
	for decoder := yaml.NewDecoder(t.text(ctx)); ; {
		var document yaml.Node
		err := decoder.Decode(&document)
		if errors.Is(err, io.EOF) {
			break
		}
		if err == nil && document.Content[0].ShortTag() != "!!null" {
			err = w.write(document.Content[0], 0)
			w.out.WriteByte(',')
		}
		if err != nil {
			return fmt.Errorf("read the YAML: %w", err)
		}
	}
	t.Format = YAML
	return t.openRecords(ctx, func(ctx context.Context) io.Reader { return contextReader{ctx, bytes.NewReader(w.out.Bytes())} }, wanted)
}

// yamlWriter writes JSON in which every value stands in the line that it has in the YAML.
type yamlWriter struct {
	out  bytes.Buffer
	line int
	// limit bounds both out, which escapes make longer, and visited, which includes what merges pass over.
	limit, visited int
}

func (w *yamlWriter) spend(n *yaml.Node, depth int) error {
	w.visited += 1 + len(n.Value)
	if max(w.visited, w.out.Len()) > w.limit || depth > maxYAMLDepth {
		return fmt.Errorf("line %d: it is nested too deeply, or its aliases make it too large: write them out", n.Line)
	}
	return nil
}

func (w *yamlWriter) moveTo(line int) {
	for ; w.line < line; w.line++ {
		w.out.WriteByte('\n')
	}
}

func (w *yamlWriter) write(n *yaml.Node, depth int) error {
	if err := w.spend(n, depth); err != nil {
		return err
	}
	w.moveTo(n.Line)
	switch n.Kind {
	case yaml.AliasNode:
		return w.write(n.Alias, depth+1)
	case yaml.SequenceNode:
		w.out.WriteByte('[')
		for i, element := range n.Content {
			if i > 0 {
				w.out.WriteByte(',')
			}
			if err := w.write(element, depth+1); err != nil {
				return err
			}
		}
		w.out.WriteByte(']')
	case yaml.MappingNode:
		w.out.WriteByte('{')
		if err := w.writeMembers(n, depth, map[string]bool{}, false); err != nil {
			return err
		}
		w.out.WriteByte('}')
	default:
		w.out.WriteString(yamlScalar(n))
	}
	return nil
}

// writeMembers writes a mapping's own members, and then those that it merges with << and lacks.
func (w *yamlWriter) writeMembers(n *yaml.Node, depth int, written map[string]bool, merged bool) error {
	if err := w.spend(n, depth); err != nil {
		return err
	}
	var merges []*yaml.Node
	switch n.Kind {
	case yaml.AliasNode:
		merges = append(merges, n.Alias)
	case yaml.SequenceNode:
		merges = n.Content
	case yaml.ScalarNode:
		return fmt.Errorf("line %d: << can only merge mappings", n.Line)
	}
	for i := 0; n.Kind == yaml.MappingNode && i < len(n.Content); i += 2 {
		key, value := n.Content[i], n.Content[i+1]
		switch err := w.spend(key, depth); {
		case err != nil:
			return err
		case key.Kind != yaml.ScalarNode:
			return fmt.Errorf("line %d: a key must be plain text", key.Line)
		case key.ShortTag() == "!!merge":
			merges = append(merges, value)
		case !merged || !written[key.Value]:
			if len(written) > 0 {
				w.out.WriteByte(',')
			}
			written[key.Value] = true
			w.moveTo(key.Line)
			w.out.WriteString(jsonString(key.Value) + ":")
			if err := w.write(value, depth+1); err != nil {
				return err
			}
		}
	}
	for _, other := range merges {
		if err := w.writeMembers(other, depth+1, written, true); err != nil {
			return err
		}
	}
	return nil
}

// yamlScalar keeps as text what JSON would not take for a number, such as 007 and 0x1F.
func yamlScalar(n *yaml.Node) string {
	tag, text := n.ShortTag(), n.Value
	if tag == "!!bool" {
		text = strings.ToLower(text)
	}
	switch {
	case tag == "!!null":
		return "null"
	case (tag == "!!bool" || tag == "!!int" || tag == "!!float") && json.Valid([]byte(text)):
		return text
	}
	return jsonString(n.Value)
}
