package settings

import (
	"fmt"
	"strings"
)

// Markdown is docs/reference/settings.md.
func Markdown() string {
	var b strings.Builder
	b.WriteString(`# Settings

Every setting of ` + "`stemedb serve`" + ` is a flag, an environment variable and a key of one YAML file, in this order of precedence. The key
is the name of the flag with underscores: ` + "`--http-addr` is `STEMEDB_HTTP_ADDR` and `http_addr`" + `. ` + "`--config FILE` or `STEMEDB_CONFIG`" + ` names the
file. ` + "`stemedb config`" + ` takes the same flags and prints the effective values with their origin, secrets masked.

- Durations are written as ` + "`250ms`, `5s`, `2m`" + `. Commas separate the items of a list; in the file it may be a YAML list.
- An empty environment variable counts as absent.
- Paths are taken literally. One that does not exist is refused if it begins with ~ or $, or has quotes, spaces or a carriage return around it.
- Unknown keys in the file and unknown variables that begin with ` + "`STEMEDB_`" + ` are errors, which name the nearest setting. Exceptions are the
  variables of the command line tools (` + variableList() + `), and those that Kubernetes makes for a service, such as ` + "`STEMEDB_SERVICE_HOST`" + `.

The same command line serves the first start, a restart and scaling up. A node that has data resumes. One without data looks for a
cluster at ` + "`join`" + `, and forms a new one only if ` + "`bootstrap-expect`" + ` nodes see each other there and none of them has data. Three nodes on one
machine, which ` + "`stemedb dev`" + ` starts with one command:

` + "```sh" + `
all=127.0.0.1:18182,127.0.0.1:18192,127.0.0.1:18202
stemedb serve --node-id n1 --data-dir data/n1 --http-addr 127.0.0.1:18180 --cluster-addr 127.0.0.1:18182 --gossip-addr 127.0.0.1:18183 --join $all --bootstrap-expect 3
stemedb serve --node-id n2 --data-dir data/n2 --http-addr 127.0.0.1:18190 --cluster-addr 127.0.0.1:18192 --gossip-addr 127.0.0.1:18193 --join $all --bootstrap-expect 3
stemedb serve --node-id n3 --data-dir data/n3 --http-addr 127.0.0.1:18200 --cluster-addr 127.0.0.1:18202 --gossip-addr 127.0.0.1:18203 --join $all --bootstrap-expect 3
` + "```" + `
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
| 0 | stopped by a signal, in good order |
| 1 | the start or the stop failed, or a second signal cut the stop short |
| 2 | the process crashed; a restart may help, as after a full or failing disk |
| 78 | the command line or a setting is wrong |
| 79 | the node failed while it ran: its data needs attention, and the last log line says why |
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
