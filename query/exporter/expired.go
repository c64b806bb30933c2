package exporter

// ExpiredNote is what a command says of an export that has every claim only after a position.
func ExpiredNote(completeFrom string) string {
	return "note: replaced claims up to position " + completeFrom + " have expired, and are not in this export; " +
		"a cluster that imports it cannot tell that the past before then is incomplete"
}
