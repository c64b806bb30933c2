package main

import (
	"regexp"
	"slices"

	"github.com/stemedb/stemedb/cmd/stemectl/read"
	"github.com/stemedb/stemedb/internal/process/cli"
)

// shapes tell the arguments apart that corrections and suggestions depend on.
var shapes = map[string]*regexp.Regexp{
	"FILE":       regexp.MustCompile(`\.[A-Za-z]\w{1,6}$`),
	"HASH":       regexp.MustCompile(`^[0-9a-f]{6,64}$`),
	"NOHASH":     regexp.MustCompile(`[^0-9a-fA-F]`),
	"IMPORT":     regexp.MustCompile(`^[0-9a-f]{6,64}$|\.[A-Za-z]\w{1,6}$|^last$`),
	"COLUMN":     plainName,
	"NEXTCOLUMN": plainName,
	"LASTCOLUMN": plainName,
	"NUMBER":     regexp.MustCompile(`^-?\d[\d.,]*$`),
	"DATE":       read.DateWord,
	"MEASURE":    regexp.MustCompile(`^(%|°[CF]|[kcm]?m[23²³]?|ha|[km]?g|t|m?[lL]|ft|mi|lbs?|oz|m?s|min|h|k?Wh?|[kMGT]i?B|km/h|mph|EUR|USD|GBP|(day|week|month|year)s?)$`),
	"OPERATOR":   regexp.MustCompile(`^([<>!]=?|=|~)$`),
}

// plainName is neither a file nor a part of a condition.
var plainName = regexp.MustCompile(`^\pL[\pL\d_ -]*$`)

// Alternatives that several corrections share.
const (
	deletes  = "delete|del|remove|rm|forget|drop|purge|wipe|destroy|withdraw|unset"
	undoes   = "undo|revert|rollback"
	prefers  = "prefer|trust|favor|favour|prioritize|prioritise|rank|believe"
	doubts   = "distrust|untrust|unreliable|block|ban|ignore|disable|exclude|mute|demote|flag|mark"
	states   = "assert|add|set|put|write"
	changes  = "update|edit|change|correct|fix|modify|replace"
	queries  = "query|list|ls|subjects|claims|history|disputes|table|filter|where|get|show"
	drains   = "drain|cordon|decommission"
	settings = "config|configure|settings|default|defaults"
)

const (
	deletingNote = "A retraction takes claims out of the answers, and can be undone. An erasure removes all about a subject for good; --dry-run previews it."
	preferNote   = "A source is preferred for one predicate at a time; stemectl names predicate list shows them."
	lensNote     = "A lens is the default for one predicate at a time; stemectl answer lenses lists the lenses."
	undoNote     = "stemectl source imports lists the imports, and stemectl history the latest claims and decisions."
	unitNote     = "Once a predicate has a unit, values in other units are converted. Setting it replaces the predicate's schema."
	backupNote   = "A backup is named by the path that stemectl backup create has printed."
	drainNote    = "For maintenance, stop the node: it drains itself, by handing over leadership and finishing its requests. " +
		"Otherwise, transfer moves leadership off the leader, demote takes a node's vote until it is promoted, and remove retires it for good."
	asClaimNote = "As they stand, these words are a claim, which stemectl assert also stores."
)

const (
	preferSource = "names predicate set PREDICATE --prefer SOURCE"
	setLens      = "names predicate set PREDICATE --lens LENS"
	setUnit      = "names predicate set PREDICATE --type number --unit UNIT"
	dropSource   = "source retract SOURCE --reason TEXT"
	undoLast     = "source imports undo last"
)

// corrections are the guesses that get the right command lines in their error. The first that matches is taken.
var corrections = slices.Concat(typedValues(), comparisons(), others)

// typedValues correct a value that is given by a flag which names its type, in each command that takes a value.
func typedValues() (list []cli.Correction) {
	const question = " SUBJECT PREDICATE "

	for _, c := range []struct{ name, path string }{
		{"assert", "assert"}, {"retract", "retract"}, {"settle", "settle"}, {"gold", "answer gold"}, {"prepare", "claim prepare"},
	} {
		meant := c.path + question + "VALUE"
		list = append(list,
			cli.Correction{Typed: c.name + question + "--number=VALUE", Error: "unknown flag: --number", Meant: []string{meant}},
			cli.Correction{Typed: c.name + question + "--text=VALUE", Error: "unknown flag: --text", Meant: []string{meant + " --type text"}},
			cli.Correction{Typed: c.name + question + "--reference=VALUE", Error: "unknown flag: --reference", Meant: []string{meant + " --type reference"}},

			// The word after these two is not repeated, because it may be the next flag, or JSON.
			cli.Correction{Typed: c.name + " REST... --boolean", Error: "unknown flag: --boolean", Meant: []string{meant}, Note: "VALUE is true or false."},
			cli.Correction{Typed: c.name + " REST... --object", Error: "unknown flag: --object", Meant: []string{meant},
				Note: "VALUE is the plain value, such as 48, and not JSON. Add --type text for a text that looks like a number."})
	}
	return list
}

// comparisons correct the conditions whose operator is a word or a flag.
func comparisons() (list []cli.Correction) {
	for _, c := range []struct{ words, operator, value string }{
		{"gt|above|over|exceeds", ">", "NUMBER"}, {"greater|more|higher|larger than", ">", "NUMBER"},
		{"lt|below|under", "<", "NUMBER"}, {"less|lower|smaller than", "<", "NUMBER"},
		{"ge|gte", ">=", "NUMBER"}, {"at least", ">=", "NUMBER"}, {"le|lte", "<=", "NUMBER"}, {"at most", "<=", "NUMBER"},
		{"eq|equals|is", "=", "VALUE"},
	} {
		typed, condition := c.words+" "+c.value, "PREDICATE+"+c.operator+"+"+c.value
		meant := []string{"answer find " + condition, "table --where " + condition}
		list = append(list,
			cli.Correction{Typed: "find PREDICATE " + typed, Refuse: true, Meant: meant}, // which would look for three predicates
			cli.Correction{Typed: queries + " PREDICATE " + typed, CarryOut: true, Meant: meant},
			cli.Correction{Typed: queries + "|find where PREDICATE " + typed, CarryOut: true, Meant: meant},
			cli.Correction{Typed: queries + "|find " + typed + " --where|--filter=PREDICATE", Meant: meant})
	}
	for _, c := range []struct{ flags, operator string }{{"--gt|--above|--over", ">"}, {"--lt|--below|--under", "<"}, {"--min", ">="}, {"--max", "<="}} {
		condition := "PREDICATE+" + c.operator + "+NUMBER"
		meant := []string{"answer find " + condition, "table --where " + condition}
		list = append(list,
			cli.Correction{Typed: queries + "|find|search PREDICATE " + c.flags + "=NUMBER", Error: "unknown flag", Meant: meant},
			cli.Correction{Typed: queries + "|find|search REST... " + c.flags, Error: "unknown flag", Meant: meant})
	}
	return list
}

var others = []cli.Correction{
	// Preferring and doubting a source.
	{Typed: prefers + " SOURCE --for|--on=PREDICATE", Meant: []string{preferSource}},
	{Typed: "source|sources " + prefers + " SOURCE NUMBER", Meant: []string{preferSource}, Note: preferNote},
	{Typed: prefers + " SOURCE NUMBER", Meant: []string{preferSource}, Note: preferNote},
	{Typed: "source|sources promote|boost|pin|priority|weight|primary|default SOURCE REST...", Meant: []string{preferSource}, Note: preferNote},
	{Typed: states + " SUBJECT PREDICATE VALUE --prefer|--preferred|--trusted|--priority", Meant: []string{"assert SUBJECT PREDICATE VALUE --source SOURCE", preferSource},
		Note: "The first stores the claim, and the second prefers its source on that predicate."},
	{Typed: "source|sources " + prefers + " SOURCE for|on PREDICATE", Meant: []string{preferSource}},
	{Typed: "source|sources " + prefers + " SOURCE over OTHER", Meant: []string{preferSource}, Note: preferNote},
	{Typed: "source|sources " + prefers + " SOURCE PREDICATE", Meant: []string{preferSource}, Note: preferNote},
	{Typed: prefers + " source SOURCE PREDICATE", Meant: []string{preferSource}, Note: preferNote},
	{Typed: prefers + " SOURCE for|on PREDICATE", Meant: []string{preferSource}},
	{Typed: prefers + " SOURCE over OTHER", Meant: []string{preferSource}, Note: preferNote},
	{Typed: prefers + " SOURCE PREDICATE", Meant: []string{preferSource}, Note: preferNote},
	{Typed: "settle|resolve|decide|ask SUBJECT PREDICATE --prefer|--prefer-source|--source|--trust=SOURCE", Error: "unknown flag",
		Meant: []string{preferSource, "settle SUBJECT PREDICATE VALUE --reason TEXT"}, Note: "The first is a rule for all subjects. The second decides this one question."},
	{Typed: "source|sources set|update|edit|add|register SOURCE --prefer|--preferred|--priority|--trust|--weight", Meant: []string{preferSource}, Note: preferNote},
	{Typed: "table|disputes --prefer=SOURCE", Meant: []string{preferSource}, Note: preferNote},
	{Typed: "set trust|priority|preference SOURCE REST...", Refuse: true, Meant: []string{preferSource, dropSource}, Note: asClaimNote},
	{Typed: "source|sources " + doubts + " SOURCE REST...", Meant: []string{dropSource}},
	{Typed: doubts + "|retract|" + deletes + " source SOURCE REST...", Meant: []string{dropSource}},
	{Typed: doubts + " SOURCE REST...", Meant: []string{dropSource}},
	{Typed: "retract|" + deletes + " --source=SOURCE", Meant: []string{dropSource}},
	{Typed: "source|sources retract|remove|rm|delete SOURCE", Error: "--reason", Meant: []string{dropSource}},
	{Typed: "source|sources claims|said|says|history|log SOURCE", Meant: []string{"history --source SOURCE"}},

	// Undoing.
	{Typed: undoes + " HASH", Meant: []string{"retract HASH", "source imports undo HASH"}, Note: "The first is for the hash of a claim, and the second for the id of an import."},
	{Typed: undoes + "|unimport|unload IMPORT", Meant: []string{"source imports undo IMPORT"}},
	{Typed: undoes + "|retract|" + deletes + " import|load IMPORT", Meant: []string{"source imports undo IMPORT"}},
	{Typed: undoes + "|retract|" + deletes + " import|load", Meant: []string{undoLast}, Note: undoNote},
	{Typed: undoes + "|retract|" + deletes + " last|last-import import|load", Meant: []string{undoLast}, Note: undoNote},
	{Typed: "import|imports|load FILE --undo|--revert|--rollback|--remove|--delete", Meant: []string{"source imports undo FILE"}},
	{Typed: "import|imports|load --undo|--revert|--rollback=IMPORT", Meant: []string{"source imports undo IMPORT"}},
	{Typed: "import|imports|load --undo|--revert|--rollback", Meant: []string{undoLast}, Note: undoNote},
	{Typed: "import|imports|load|source " + undoes + "|" + deletes + " IMPORT", Error: "unknown command", Meant: []string{"source imports undo IMPORT"}},
	{Typed: "import|imports|load " + undoes + " IMPORT", Error: "but got", Meant: []string{"source imports undo IMPORT"}},
	{Typed: "import|imports|load " + undoes + "|" + deletes, Meant: []string{undoLast}, Note: undoNote},
	{Typed: "source|sources " + undoes + " REST...", Meant: []string{undoLast}, Note: undoNote},
	{Typed: undoes + "|retract|" + deletes + " --import|--file=IMPORT", Meant: []string{"source imports undo IMPORT"}},
	{Typed: "retract|" + deletes + " --last|--latest", Meant: []string{undoLast, "retract HASH"}, Note: undoNote},
	{Typed: "retract|" + deletes + " last|latest", Meant: []string{undoLast, "retract HASH"}, Note: undoNote},
	{Typed: "cancel|abort import|load", Meant: []string{undoLast}, Note: undoNote},
	{Typed: "unimport|unload", Meant: []string{undoLast}, Note: undoNote},
	{Typed: undoes + " settle|decision SUBJECT PREDICATE", Meant: []string{"answer reopen SUBJECT PREDICATE --reason TEXT"}},
	{Typed: "settle " + undoes + "|" + deletes + " SUBJECT PREDICATE", Meant: []string{"answer reopen SUBJECT PREDICATE --reason TEXT"}},
	{Typed: "settle SUBJECT PREDICATE --undo|--remove", Meant: []string{"answer reopen SUBJECT PREDICATE --reason TEXT"}},
	{Typed: undoes + " alias|merge NAME CANONICAL", Meant: []string{"names alias NAME CANONICAL --remove"}},
	{Typed: "alias|merge " + undoes + "|" + deletes + " NAME CANONICAL", Meant: []string{"names alias NAME CANONICAL --remove"}, Note: "stemectl names aliases lists the names that are joined."},
	{Typed: "retract " + undoes + " HASH", Meant: []string{"retract HASH --undo"}},
	{Typed: undoes, Meant: []string{undoLast, "retract SUBJECT PREDICATE", "retract HASH --undo", "answer reopen SUBJECT PREDICATE --reason TEXT"},
		Note: "They take back an import, a claim, a retraction and a decision. " + undoNote},
	{Typed: undoes + " SUBJECT PREDICATE", Meant: []string{"retract SUBJECT PREDICATE", "answer reopen SUBJECT PREDICATE --reason TEXT"}, Note: undoNote},

	// Deleting.
	{Typed: deletes + " HASH", Meant: []string{"retract HASH", "claim erase HASH --reason TEXT"}, Note: "A retraction can be undone. An erasure removes the claim for good."},
	{Typed: deletes + " FILE", Meant: []string{"source imports undo FILE"}},
	{Typed: deletes + "|retract|subject|subjects|names subject|" + deletes + " SUBJECT", Meant: []string{"retract SUBJECT PREDICATE", "claim erase --subject SUBJECT --reason TEXT"}, Note: deletingNote},
	{Typed: deletes + " SUBJECT PREDICATE", Meant: []string{"retract SUBJECT PREDICATE", "claim erase --subject SUBJECT --reason TEXT"}, Note: deletingNote},
	{Typed: deletes + " SUBJECT PREDICATE VALUE", Meant: []string{"retract SUBJECT PREDICATE VALUE"}},
	{Typed: "assert " + undoes + "|" + deletes + " SUBJECT PREDICATE", Meant: []string{"retract SUBJECT PREDICATE"}},
	{Typed: "retract list|ls|show SUBJECT", Meant: []string{"claim list --include retracted"}},
	{Typed: "retract SUBJECT PREDICATE --all|--force|--yes|-y", Meant: []string{"retract SUBJECT PREDICATE", "retract SUBJECT PREDICATE --source SOURCE"},
		Note: "The first retracts all your own claims on the question, and the second all of one source."},
	{Typed: "retract SUBJECT", Error: "name a claim", Meant: []string{"retract SUBJECT PREDICATE", "claim erase --subject SUBJECT --reason TEXT"}, Note: deletingNote},
	{Typed: "erase NOHASH", Meant: []string{"claim erase --subject NOHASH --reason TEXT"}},
	{Typed: "erase NOHASH PREDICATE", Meant: []string{"claim list NOHASH PREDICATE", "claim erase HASH --reason TEXT", "retract NOHASH PREDICATE"},
		Note: "The first shows the hashes of the claims, which the second removes for good. A retraction can be undone."},

	// Units, dates, sources and values of several words.
	{Typed: "set unit PREDICATE UNIT", Refuse: true, Meant: []string{setUnit}, Note: asClaimNote},
	{Typed: "set PREDICATE unit UNIT", Refuse: true, Meant: []string{setUnit}, Note: asClaimNote},
	{Typed: "unit|units PREDICATE UNIT", Meant: []string{setUnit}},
	{Typed: "ask|get|show SUBJECT PREDICATE --unit|--units|--in=UNIT", Meant: []string{setUnit, "ask SUBJECT PREDICATE"}, Note: unitNote},
	{Typed: "table --unit|--units=UNIT", Meant: []string{setUnit}, Note: unitNote},
	{Typed: states + " SUBJECT PREDICATE VALUE --from|--by=SOURCE", Meant: []string{"assert SUBJECT PREDICATE VALUE --source SOURCE"}},
	{Typed: states + " SUBJECT PREDICATE NUMBER MEASURE", CarryOut: true, Meant: []string{"assert SUBJECT PREDICATE NUMBER+MEASURE"}},
	{Typed: states + " SUBJECT PREDICATE VALUE on|at|in DATE", Meant: []string{"assert SUBJECT PREDICATE VALUE --timestamp DATE"}},
	{Typed: states + " SUBJECT PREDICATE VALUE from|by|source SOURCE...", Error: "but got", Meant: []string{"assert SUBJECT PREDICATE VALUE --source SOURCE"}},
	{Typed: states + " SUBJECT PREDICATE is|=|to VALUE...", Error: "but got", Meant: []string{"assert SUBJECT PREDICATE VALUE"}},
	{Typed: states + " SUBJECT PREDICATE NUMBER DATE", Meant: []string{"assert SUBJECT PREDICATE NUMBER --timestamp DATE"}},
	{Typed: states + " SUBJECT PREDICATE NUMBER UNIT", Error: "but got 4", Meant: []string{"assert SUBJECT PREDICATE NUMBER+UNIT", setUnit}, Note: unitNote},
	{Typed: states + " FIRST SECOND PREDICATE NUMBER", Meant: []string{"assert FIRST+SECOND PREDICATE NUMBER"}},
	{Typed: states + " SUBJECT PREDICATE VALUE...", Error: "but got", Meant: []string{"assert SUBJECT PREDICATE VALUE"}, Note: "Put quotes around a name or a value of several words."},
	{Typed: "settle|resolve|decide SUBJECT PREDICATE NUMBER UNIT", Error: "but got 4", Meant: []string{"settle SUBJECT PREDICATE NUMBER+UNIT --reason TEXT"}},

	// Changing and deciding.
	{Typed: changes + " SUBJECT PREDICATE VALUE --source=SOURCE", CarryOut: true, Meant: []string{"assert SUBJECT PREDICATE VALUE --source SOURCE"}},
	{Typed: changes + " SUBJECT PREDICATE VALUE", Meant: []string{"assert SUBJECT PREDICATE VALUE --source SOURCE", "settle SUBJECT PREDICATE VALUE --reason TEXT"},
		Note: "A new claim stands beside those of other sources. A decision overrules them all."},
	{Typed: "accept|choose|pick|close SUBJECT PREDICATE VALUE", Meant: []string{"settle SUBJECT PREDICATE VALUE --reason TEXT"}},
	{Typed: "settle|resolve|decide SUBJECT PREDICATE VALUE", Error: "a decision needs", Meant: []string{"settle SUBJECT PREDICATE VALUE --reason TEXT"}},
	{Typed: "settle list|ls|show|get SUBJECT PREDICATE", Meant: []string{"answer decisions --subject SUBJECT"}},
	{Typed: "vote SUBJECT PREDICATE VALUE", Error: "but got", Meant: []string{"claim list SUBJECT PREDICATE", "claim vote HASH"}, Note: "The first shows the hashes of the claims."},

	// Names.
	{Typed: "alias|aliases|merge list|ls|show|get|view|describe NAME", Meant: []string{"names concept NAME", "names aliases"}, Note: "The first shows the names of one subject, and the second all that are joined."},
	{Typed: "alias|aliases NAME", Error: "but got 1", Meant: []string{"names concept NAME", "names alias NAME CANONICAL"}},
	{Typed: "rename|mv subject OLD NEW", Meant: []string{"names alias OLD NEW"}},
	{Typed: "rename|mv predicate|column OLD NEW", Meant: []string{"names predicate set NEW --alias OLD"}},
	{Typed: "predicate|predicates rename|merge|alias OLD NEW", Meant: []string{"names predicate set NEW --alias OLD"}},
	{Typed: "subject|subjects|names rename|merge|mv OLD NEW", Meant: []string{"names alias OLD NEW"}},
	{Typed: "merge|rename OLD into|to|with NEW", Meant: []string{"names alias OLD NEW"}},

	// Lenses.
	{Typed: "set " + settings + " lens LENS", Refuse: true, Meant: []string{setLens}, Note: lensNote},
	{Typed: "set PREDICATE lens LENS", Refuse: true, Meant: []string{setLens}, Note: asClaimNote},
	{Typed: "set|use|" + settings + " lens|default-lens|default_lens LENS PREDICATE", Refuse: true, Meant: []string{setLens}, Note: lensNote},
	{Typed: settings + " set lens|default-lens|default_lens LENS", Meant: []string{setLens}, Note: lensNote},
	{Typed: "lens|lenses set|use|default LENS PREDICATE", Meant: []string{setLens}, Note: lensNote},

	// Reading.
	{Typed: queries + "|find PREDICATE OPERATOR VALUE", CarryOut: true, Meant: []string{"answer find PREDICATE+OPERATOR+VALUE", "table --where PREDICATE+OPERATOR+VALUE"}},
	{Typed: queries + "|find OPERATOR VALUE --where|--filter=PREDICATE", Meant: []string{"answer find PREDICATE+OPERATOR+VALUE", "table --where PREDICATE+OPERATOR+VALUE"}},
	{Typed: queries + " --where|--filter=CONDITION", Error: "unknown flag", CarryOut: true, Meant: []string{"answer find CONDITION", "table --where CONDITION"}},
	{Typed: queries + "|find|search --value|--object=VALUE", Error: "unknown flag", Meant: []string{"search VALUE", "answer find PREDICATE+=+VALUE"}},
	{Typed: "list|ls|show values|claims|facts SUBJECT PREDICATE", Error: "but got", CarryOut: true, Meant: []string{"claim list SUBJECT PREDICATE"}},
	{Typed: "ask|get|show SUBJECT PREDICATE --before|--until=TIME", Error: "unknown flag", Meant: []string{"ask SUBJECT PREDICATE --as-of TIME"},
		Note: "A year, a month or a date means its end."},
	{Typed: "list|ls all|everything", Refuse: true, Meant: []string{"table", "claim list", "names list"}, Note: "They show the answers, the claims and the subjects."},
	{Typed: "filter|where CONDITION...", Meant: []string{"answer find CONDITION", "table --where CONDITION"}},
	{Typed: "history|log --since|--from|--after=TIME", Error: "unknown flag", CarryOut: true, Meant: []string{"claim feed --since TIME"}},
	{Typed: "history|log|claims|query SUBJECT PREDICATE --since|--from|--after=TIME", Error: "unknown flag", Meant: []string{"answer diff --from TIME", "claim feed --since TIME"},
		Note: "The first shows the answers that have changed, and the second all that was stored."},
	{Typed: "diff|changes|changed|recent DATE", CarryOut: true, Meant: []string{"answer diff --from DATE"}},
	{Typed: "diff|changes|changed|recent", Error: "--from is missing", Meant: []string{"answer diff --from yesterday", "answer diff --import last"}},
	{Typed: "diff|changes|changed|recent SUBJECT", Error: "--from is missing", Meant: []string{"answer diff SUBJECT --from yesterday", "history SUBJECT"}},
	{Typed: "count REST...", Meant: []string{"status", "answer verdicts"}, Note: "The first counts claims and subjects, and the second the answers of each predicate."},
	{Typed: "table|export excel|xlsx|xls", Refuse: true, Meant: []string{"table -o answers.xlsx"}, Note: "That word alone is the name of the file."},
	{Typed: "table|export csv|json|ndjson|parquet|sql", Refuse: true, Meant: []string{"table -o answers.csv"}, Note: "That word alone is the name of the file. The extension chooses the format."},
	{Typed: "table COLUMN NEXTCOLUMN", Error: "but got", Meant: []string{"table --show COLUMN --show NEXTCOLUMN", "ask COLUMN NEXTCOLUMN"},
		Note: "The first is for two predicates, and the second for a subject and a predicate."},
	{Typed: "table COLUMN NEXTCOLUMN LASTCOLUMN", Error: "but got", Meant: []string{"table --show COLUMN --show NEXTCOLUMN --show LASTCOLUMN"}},
	{Typed: "table|export REST... --excel|--xlsx", Meant: []string{"table -o answers.xlsx"}},
	{Typed: "table|export REST... --csv", Meant: []string{"table -o answers.csv"}},

	// Running.
	{Typed: "key|keys|apikey|apikeys|api-key|api-keys|token|user|users create|add|new NAME", Meant: []string{"keys create --name NAME --role ROLE"}, Note: "ROLE is read-only, write, reviewer, auditor, backup or admin."},
	{Typed: "create|add|new key|apikey|api-key|token|user NAME ROLE", Meant: []string{"keys create --name NAME --role ROLE"}, Note: "ROLE is read-only, write, reviewer, auditor, backup or admin."},
	{Typed: "restore", Error: "but got none", Meant: []string{"backup list", "backup restore BACKUP"}, Note: backupNote},
	{Typed: "restore --last|--latest|--newest", Meant: []string{"backup list", "backup restore BACKUP"}, Note: backupNote},
	{Typed: "restore --from|--file|--dir|--backup=BACKUP", Meant: []string{"backup restore BACKUP"}, Note: backupNote},
	{Typed: "backup|backups load|import|apply|revert|rollback BACKUP", Meant: []string{"backup restore BACKUP"}, Note: backupNote},
	{Typed: "cluster|node|nodes " + drains + " NODE", Meant: drainSteps, Note: drainNote},
	{Typed: drains + " NODE", Meant: drainSteps, Note: drainNote},
}

// drainSteps are what a drain is in other systems. None of them is carried out, since only the operator knows which is meant.
var drainSteps = []string{"cluster transfer", "cluster demote NODE", "cluster remove NODE"}
