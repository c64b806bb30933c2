// Package strays leaves files in a folder as macOS, Windows and sync programs do, and checks later
// that nothing has touched them.
package strays
