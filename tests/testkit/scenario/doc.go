// Package scenario runs tests of reads that are written as text files, against a real index.
//
// A line that begins with ">" is a command, and the indented lines below it belong to it. Below
// "write" they are the records of one log entry, which World.Write describes. Below a read they are
// its whole response, without the fields that are empty. Other lines are comments.
//
//	> write
//	  label: Orlistat price 60
//	> find 'where=price < 200'
//	  matches:
//	    subject=Orlistat answers=[price: 60 (single_source)]
//	  total=1 lens=skeptic candidates=1 index=1
//
// The test of a package supplies its reads. Every file may also use these commands:
//
//   - "start-search" starts a search index, which has caught up before each later command.
//   - "pause-search" keeps that index from seeing any later write.
//
// Every read takes these arguments, besides those of Call.Ask, Call.Lens and Call.Window:
//
//   - key=PREFIX reads with an API key that is restricted to a prefix.
//   - known_at=SECONDS reads the state at that time, counted from Start.
//   - shrink=N divides the bound of every scan by N, so that a few claims stand for many.
//
// Each read is repeated with a failure of the index at every place that has not had one yet. It must
// then return that failure, or else the same response.
//
// To add a case, write its command and run the test with -rewrite, which fills in the responses. Read
// them in the diff before you commit them, because the test only checks that they stay as they are.
package scenario
