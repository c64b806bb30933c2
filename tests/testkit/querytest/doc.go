// Package querytest is the fixture for the tests of query and its parts: an Engine over a real index,
// and short ways to make claims. It imports none of the parts.
package querytest
