// Package tabletest reads resolved tables for the tests of query/table and query/disputes.
package tabletest
