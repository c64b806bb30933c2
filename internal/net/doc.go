// Package net groups the packages for connections between machines: names, addresses, dialling and certificates, and
// which local user has connected. It has no code of its own.
package net
