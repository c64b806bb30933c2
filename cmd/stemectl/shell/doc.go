// Package shell holds what the commands of stemectl share. It declares no commands besides the
// root, and imports none of the packages that do.
//
//   - app.go: the root command, and the App that holds its flags and connects to the cluster.
//   - private_node.go: the node that --data-dir starts or joins.
//   - flags.go and node_keys.go: groups of flags, such as those that select claims.
//   - arguments.go, short_hashes.go, times.go, spellings.go and agent_names.go: reading the
//     hashes, times and names on the command line.
//   - files.go and signing_key.go: output files and signing keys.
//   - request.go: sending a request to the cluster, or to each node, and showing the response.
//   - print.go and progress.go: tables, JSON, and the progress of long commands.
//   - people.go and tell.go: the summaries that a terminal gets instead of the details.
//   - screen.go and width.go: tables that fit a terminal.
//   - output.go: the formats and files of --output and --json.
//   - prompt.go: questions on a terminal.
//   - exit.go: exit codes.
package shell
