// Command unfold finds if and switch statements whose first clause hides a step that always runs,
// and with -w moves that step onto a line of its own. `make lint` fails if it finds one, and
// `make fmt` rewrites them.
//
// A first clause may only get the value that the statement tests. These stay as they are:
//
//	if err := f(); err != nil {
//	if value, ok := m[key]; ok {
//	if s.file, err = os.Open(name); err != nil {
//
// These are unfolded, because a reader who follows the conditions misses the step:
//
//	if w.bytes += size; answer.Truncated {
//	if list = append(list, x); len(list) > most {
//	if f(); done {
//
// Rewriting changes no behaviour. A declaration is moved only if its names occur nowhere else in the
// function, since it could otherwise hide another variable. The rest are reported, and have to be
// unfolded by hand. No linter in golangci-lint tells the two kinds of clause apart.
package main
