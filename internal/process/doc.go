// Package process groups the packages for running as a program: command lines, exit codes, tracing, and starting nodes
// on this machine. It has no code of its own.
package process
