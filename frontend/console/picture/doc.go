// Package picture computes where the parts of the console's two pictures go: the dots of a number
// line, and the boxes of a provenance graph. The console's templates draw them as SVG.
//
// Invariants:
//   - Whatever is placed lies inside its picture, and no box covers another.
//   - Only [Dot.Attributes] bypasses html/template, and it holds no stored text.
//
// It must never read from a node, or know what a claim is.
package picture
