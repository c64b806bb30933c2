// Package defense judges what a claim says before it goes to the log: whether
// it passes, is flagged (visible, and marked in answers), or is quarantined
// (stored, left out of answers until it is reviewed).
//
// It owns
//   - the rules: low quality, flooding by near-copies, the overconfident
//     stranger, known patterns, and text that instructs the reading agent;
//   - their thresholds (Config) and the default patterns;
//   - the memory of recent texts by agent that the flood rule compares with.
//
// Invariants
//   - With the mode off every verdict is Pass without a reason, and nothing is
//     remembered. With the mode flag no verdict exceeds Flag.
//   - A verdict is a function of the configuration, of the claim, of the subject
//     and of the time handed in, and of what this Defense inspected earlier from
//     the same agent within the window. No other agent's claims make it worse:
//     agreement between independent agents is never spam.
//   - Inspecting the same content again gives the earlier answer of the flood
//     rule and is not counted twice.
//   - All else equal, a higher trust never makes a verdict worse.
//   - Vouching changes no finding. A vouched claim is quarantined only by a pattern of the
//     operator's, or for prompt injection together with another reason.
//   - Subject.Lenient changes no finding either. Low quality and near-copies then only flag, but
//     each is still another reason beside prompt injection.
//   - Memory is bounded by Config.Flood, whatever is inspected.
//   - Numbers, booleans and references are not judged for being short, and no
//     script is judged by the habits of another.
//
// Text that instructs the reading agent is flagged, not hidden, because a claim
// about such text quotes it; together with any reason but overconfidence it is quarantined.
// The passage of a text is not judged for its quality or for repeating others,
// and is quarantined only for what does not occur in ordinary talk (passage.go).
// Claims that their agent has replaced are no part of a flood, nor are those of another scope.
//
// The memory is local and is lost on a restart, so two nodes may judge one
// claim differently. Whoever proposes the claim therefore records the verdict
// in the log entry, and nobody asks again when the entry is applied.
//
// The package never does I/O, never reads a clock or randomness, starts no
// goroutine, never alters a claim, and does not judge whether it is true. It knows
// common attacks by their wording: paraphrase, novel wording and word salad in
// good spelling pass (TestParaphrase measures it). Readers of claims must treat
// them as data all the same.
//
// The cost grows with the length of the text, of which the flood rule reads
// maxShingleBytes. A text gets its MinHash signature only once its agent has stated
// FloodConfig.Copies texts within the window, or if it is longer than a signature.
// Ordinary content has no cliff: expressions are matched by automata that learn as they
// go (automaton.go), and what Unicode says of a character is remembered (chars.go). Both are
// bounded, and change no verdict. At most maxMatchBytes of a claim go through expressions, so
// that one made of cues takes a few tenths of a second at worst. BenchmarkInspect measures
// each kind of content. New takes about 20 ms.
package defense
