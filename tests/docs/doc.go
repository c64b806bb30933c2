// Package docs holds the tests that keep the documentation true. They check that links
// resolve, that the settings, make targets, routes and error codes that pages name
// exist, that lists are complete, that examples show their whole output and can be pasted
// into zsh, and that paths printed by released programs still lead to a page. It has no code of its own.
package docs
