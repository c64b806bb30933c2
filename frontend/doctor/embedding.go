package doctor

import "fmt"

// embeddingStates are the states of stemedb_search_embedding_state, and what to do in each.
var embeddingStates = []struct{ name, detail, fix string }{
	{"ok", "answered the last request", ""},
	{"waiting", "has not answered in time", "nothing while it loads its model; if this goes on, give it more CPUs or a smaller model"},
	{"rate_limited", "limits the rate of requests", "nothing, the node waits as long as it is told to; if this goes on, check your quota at the service"},
	{"unauthorized", "refuses the node's credentials", "correct embedding-api-key or embedding-headers"},
	{"unreachable", "cannot be reached", "start the service, or correct embedding-url"},
	{"failing", "answers with errors", "check embedding-url and embedding-model; the logs of the node and the service say more"},
}

// embedding reports on a node's embedding service, if it has one. Words are searched
// without it, so nothing here is worse than a warning.
func (d *Diagnosis) embedding(s *Sighting) {
	for _, state := range embeddingStates {
		if s.Metrics[`stemedb_search_embedding_state{state="`+state.name+`"}`] != 1 {
			continue
		}
		verdict := OK
		if state.fix != "" {
			verdict = Warn
		}
		detail := fmt.Sprintf("the service %s; %.0f of %.0f questions wait for their embedding",
			state.detail, s.Metrics["stemedb_search_unembedded_questions"], s.Metrics["stemedb_search_questions"])
		if changes := s.Metrics["stemedb_search_embedding_model_changes_total"]; changes > 0 {
			detail += fmt.Sprintf("; changes of its model since the node started: %.0f", changes)
		}
		d.add("embedding", s.Health.Node, verdict, state.fix, "%s", detail)
	}
	if refused := s.Metrics["stemedb_search_refused_questions"]; refused > 0 {
		d.add("embedding", s.Health.Node, Warn, "let the service take texts of 1,000 bytes, or cut them itself; the node offers them again from time to time",
			"questions whose text the service refuses are found by words only: %.0f", refused)
	}
}
