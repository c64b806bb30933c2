// Package eventtext puts the events of the feed, and the causes of the steps of a timeline, into words. stemectl, the
// console and MCP share it. Its texts contain those of users, so each front end escapes them in its own way.
package eventtext
