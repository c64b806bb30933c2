// Package pages tests the console as a browser without JavaScript uses it, against real
// nodes: pages, plain forms, sessions, roles and sizes. The tests of sdk/typescript cover
// the script in a real browser.
package pages
