package settings

import (
	"fmt"
	"strings"
)

// Markdown is docs/reference/settings.md.
func Markdown() string {
	var b strings.Builder
	b.WriteString(`# Settings

Each setting of ` + "`stemedb serve`" + ` can be given as a flag, an environment variable or a key in a YAML file, in that order of
precedence. For example, ` + "`--http-addr`" + ` is also ` + "`STEMEDB_HTTP_ADDR`" + ` and ` + "`http_addr`" + `. ` + "`--config FILE`" + ` or ` + "`STEMEDB_CONFIG`" + ` names
the file. ` + "`stemedb config`" + ` prints the effective values and where they come from, with secrets masked.

- Durations look like ` + "`250ms`" + ` or ` + "`2m`" + `. Lists are comma-separated, or YAML lists in the file.
- An empty environment variable counts as unset.
- Give secrets through their ` + "`-file`" + ` settings, because other users of the machine can see flags.
- Paths are not expanded. A nonexistent path is refused if it begins with ` + "`~`" + ` or ` + "`$`" + `, or is surrounded by quotes or white space.
- Unknown keys and unknown ` + "`STEMEDB_`" + ` variables are errors, except for those that Kubernetes creates for a service and those
  of the clients (` + variableList() + `).

The same command line works for the first start, a restart and an added node. A node with data resumes. A node without data
looks for a cluster at the ` + "`join`" + ` addresses, and bootstraps a new one only if ` + "`bootstrap-expect`" + ` empty nodes find each other there.
`)
	for _, g := range groups() {
		fmt.Fprintf(&b, "\n## %s\n\n| flag | environment | default | value | meaning |\n|---|---|---|---|---|\n", g.title)
		for _, s := range g.settings {
			value := "–"
			if s.Default != "" {
				value = "`" + s.Default + "`"
			}
			fmt.Fprintf(&b, "| `--%s` | `%s` | %s | %s | %s |\n", s.Name, s.Env(), value, s.Kind, s.Help)
		}
	}
	b.WriteString(`
## Exit codes

| code | meaning |
|---|---|
| 0 | The node shut down cleanly after a signal. |
| 1 | Startup or shutdown failed, or a second signal interrupted the shutdown. |
| 2 | The process crashed, for example on a failing disk. A restart may help. |
| 78 | The command line or a setting is wrong, or the database has API keys and neither auth-enabled nor a root key is set. |
| 79 | The node failed and its data needs attention. The last log line says why. |
`)
	return b.String()
}

func variableList() string {
	names := clientVariables()
	for i, name := range names {
		names[i] = "`" + name + "`"
	}
	return strings.Join(names, ", ")
}
