// Package costs defines budgets for operations: allocations, bytes, keys read and written,
// log entries, syncs and batches. None of these depends on how fast or busy the machine is,
// so a test can check them reliably, which it could not do with times.
//
// The budgets are one table in budgets.go. Each package measures its own operations in its
// cost tests, which call Check or CheckMemory with the name of a row.
//
// A cost above its budget fails the test. So does a cost that is more than a quarter below
// it, so that the budget is lowered and the gain is kept.
//
// Some operations have no budget, but must cost the same on a database that is ten times as large.
// Measure and CheckGrowth are for those.
//
// # What it must never do
//
// Measure time, or import a package of the product, since their tests import this one.
package costs
