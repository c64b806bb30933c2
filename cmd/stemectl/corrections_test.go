package main

import (
	"os"
	"strings"
	"testing"
)

// everydayGuesses are what somebody who has read only the beginning of the README tries for everyday tasks. They
// run after traps.
var everydayGuesses = []guess{
	// Dates and units.
	{`assert Nuptse height 7861 --source survey --date 2020-12-08`, 0, `created`},
	{`assert Nuptse height 7855 --source map --on "3 days ago"`, 0, `created`},
	{`assert Nuptse height 7879 --source guide --at 1999`, 0, `created`},
	{`assert Nuptse country Nepal --source map --since "June 2008" --until tomorrow --timestamp 100`, 0, `created`},
	{`ask Nuptse height --as-of 1999`, 0, `answer +7879(?s).*1999-01-01`},
	{`ask Nuptse height --date 2020-12 --source survey`, 0, `answer +7861(?s).*2020-12-08`},
	{`ask Nuptse country --at 2008-05`, 0, `verdict +none`},
	{`ask Nuptse country --at 2008`, 0, `answer +Nepal(?s).*1970-01-01`},
	{`assert Nuptse height 7861 --date 03/04/2020`, 2, `write 2020-04-03 or 2020-03-04`},
	{`assert Nuptse height 7861 --date 1953`, 2, `before 1970`},
	{`assert Nuptse height 7861 2020`, 2, `\n  stemectl assert Nuptse height 7861 --timestamp 2020$`},
	{`assert Nuptse height 7861 on 2020-12-08`, 2, `\n  stemectl assert Nuptse height 7861 --timestamp 2020-12-08$`},
	{`assert Nuptse height 25 furlongs --source survey`, 2, `\n  stemectl assert Nuptse height '25 furlongs' --source survey\n  stemectl names predicate set height --type number --unit furlongs\n`},
	{`assert Pumori ridge 6 km --source "a map" --date 2020`, 0, `Taken as: stemectl assert Pumori ridge '6 km' --source 'a map' --timestamp 2020\n`},
	{`assert Pumori ridge "6 km" --source "a map" --date 2020`, 0, `exists`},
	{`assert Pumori ridge 7 km --from survey`, 2, `unknown flag: --from`},
	{`assert list ridge 7 km --source survey`, 2, `but got`},
	{`table --predicate ridge`, 0, `subject,ridge\nPumori,6 km`},
	{`assert Pumori area 454 --unit km2 --source "a map" --date 2020 --confidence 80%`, 0, `created`},
	{`assert Pumori area "454 km2" --source "a map" --date 2020 --confidence 0.8`, 0, `exists`},
	{`assert Pumori area "454 km2" --unit km2`, 2, `"454 km2" is not a number`},
	{`import peaks.csv --source gazetteer --subject-column peak --value-columns climbers`, 0, `import +`},
	{`retract Cholatse climbers 12`, 3, `was imported.*\n  stemectl retract Cholatse climbers 12 --source gazetteer$`},
	{`retract Cholatse climbers 12 --source gazetteer`, 0, `retracted .* 12`},
	{`set unit height m`, 2, `\n  stemectl names predicate set height --type number --unit m\n`},
	{`set height unit m`, 2, `\n  stemectl names predicate set height --type number --unit m\n`},
	{`assert Mont Blanc height 4806`, 2, `\n  stemectl assert 'Mont Blanc' height 4806$`},
	{`assert Nuptse height is 7861`, 2, `\n  stemectl assert Nuptse height 7861$`},
	{`assert Nuptse height 7861 --from survey`, 2, `\n  stemectl assert Nuptse height 7861 --source survey$`},
	{`asert Nuptse height 7861 --source survey --api-key secret`, 2, `\n  stemectl assert Nuptse height 7861 --source survey\n`},
	{`change Nuptse height 7862`, 2, `\n  stemectl assert Nuptse height 7862 --source SOURCE\n`},
	{`correct Pumori ridge "7 km" --source "a map"`, 0, `Taken as: stemectl assert Pumori ridge '7 km' --source 'a map'\n`},
	{`table height ridge`, 2, `\n  stemectl table --show height --show ridge\n`},

	// Sources and lenses.
	{`source prefer survey`, 2, `\n  stemectl names predicate set PREDICATE --prefer survey\n`},
	{`prefer survey --predicate height`, 2, `\n  stemectl names predicate set height --prefer survey\n`},
	{`source trust survey for height`, 2, `\n  stemectl names predicate set height --prefer survey\n`},
	{`prefer survey over map --data-dir db`, 2, `\n  stemectl names predicate set PREDICATE --prefer survey --data-dir db\n`},
	{`trust survey`, 2, `\n  stemectl names predicate set PREDICATE --prefer survey\n`},
	{`settle Nuptse height --prefer survey`, 2, `\n  stemectl names predicate set height --prefer survey\n`},
	{`set trust map 0.2`, 2, `nothing was done`},
	{`names predicate set height --prefer survey`, 0, `created`},
	{`source distrust map`, 2, `\n  stemectl source retract map --reason TEXT\n`},
	{`mark source map unreliable -m wrong`, 2, `\n  stemectl source retract map --reason wrong\n`},
	{`list sources`, 0, `survey`},
	{`source info map`, 0, `title +map`},
	{`source claims map`, 2, `\n  stemectl history --source map\n`},
	{`claims --source guide`, 0, `Nuptse +height +7879`},
	{`set default lens recency`, 2, `\n  stemectl names predicate set PREDICATE --lens recency\n`},
	{`config set lens recency`, 2, `\n  stemectl names predicate set PREDICATE --lens recency\n`},
	{`lens set recency`, 2, `\n  stemectl names predicate set PREDICATE --lens recency\n`},
	{`lens list`, 0, `recency`},

	// Undoing and deleting.
	{`import lakes.csv --source lakes --yes --date yesterday`, 0, `created +2`},
	{`diff --import last`, 0, `Baikal`},
	{`import undo`, 2, `\n  stemectl source imports undo last\n`},
	{`import --undo`, 2, `\n  stemectl source imports undo last\n`},
	{`import lakes.csv --undo`, 2, `\n  stemectl source imports undo lakes.csv$`},
	{`source imports undo`, 2, `\n  stemectl source imports undo last\n`},
	{`undo import`, 2, `\n  stemectl source imports undo last\n`},
	{`undo last import`, 2, `\n  stemectl source imports undo last\n`},
	{`rollback lakes.csv`, 2, `\n  stemectl source imports undo lakes.csv\n`},
	{`source imports undo last`, 0, `removed claims +2`},
	{`import undo lakes.csv`, 3, `is not the file or the source`},
	{`import lakes.csv --source lakes --yes --timestamp 2021`, 0, `2021-01-01(?s).*created +2`},
	{`import undo ./lakes.csv`, 0, `removed claims +2`},
	{`rm Nuptse`, 2, `\n  stemectl retract Nuptse PREDICATE\n  stemectl claim erase --subject Nuptse --reason TEXT\n`},
	{`forget Nuptse height 7879 --source guide`, 2, `\n  stemectl retract Nuptse height 7879 --source guide\n`},
	{`delete subject Nuptse`, 2, `\n  stemectl claim erase --subject Nuptse --reason TEXT\n`},
	{`remove lakes.csv`, 2, `\n  stemectl source imports undo lakes.csv\n`},
	{`retract Nuptse`, 2, `\n  stemectl retract Nuptse PREDICATE\n`},
	{`claim erase Nuptse`, 2, `\n  stemectl claim erase --subject Nuptse --reason TEXT$`},
	{`settle undo Nuptse height`, 2, `\n  stemectl answer reopen Nuptse height --reason TEXT\n`},

	// Verbs in the place of names.
	{`names alias list Everest`, 2, `\n  stemectl names concept Everest\n(?s).*\n  stemectl names alias -- list Everest$`},
	{`alias remove Everest`, 2, `\n  stemectl names alias Everest CANONICAL --remove\n`},
	{`assert list height 5 --source map`, 2, `\n  stemectl assert --source map -- list height 5$`},
	{`ask list height`, 0, `verdict +none`},
	{`assert --source map -- list height 5`, 0, `created`},
	{`ask list height`, 0, `answer +5`},
	{`assert add Pumori height 7161 --source map`, 0, `created`},
	{`assert list`, 0, `Pumori`},
	{`settle list`, 0, `SUBJECT +PREDICATE`},
	{`assert help`, 0, `Usage:`},
	{`source help`, 0, `Usage:`},
	{`predicate set list`, 2, `nothing was done`},
	{`keys generate new`, 2, `nothing was done`},
	{`table list`, 0, `subject,`},

	// Questions that would find nothing. Their output is not on a terminal, so the advice is a note.
	{`query "height > 8000"`, 0, `\n  stemectl answer find 'height > 8000'\n  stemectl table --where 'height > 8000'\n`},
	{`answer find 'height > 8000'`, 0, `Lhotse`},
	{`query height ">" 8000`, 0, `Lhotse`},
	{`query --where "height>8000"`, 0, `Lhotse`},
	{`claim list "SELECT * FROM claims WHERE height > 8000 AND country = 'Nepal'"`, 0, `\n  stemectl answer find 'height > 8000' 'country = Nepal'\n`},
	{`query "select * from claims"`, 0, `does not read SQL(?s).*\n  stemectl table\n`},
	{`ask "height>8000"`, 0, `stemectl answer find 'height>8000'`},
	{`table "height>8000"`, 0, `stemectl table --where 'height>8000'`},
	{`disputes country=Nepal`, 0, `stemectl answer find 'country=Nepal'`},
	{`names list "height > 8000"`, 0, `stemectl answer find`},
	{`search "height > 8000"`, 0, `note: .*\n  stemectl answer find 'height > 8000'`},
	{`query --subject "height > 8000"`, 0, `note: .*\n  stemectl answer find`},
	{`assert "E=mc2" author Einstein --source map`, 0, `created`},
	{`disputes "E=mc2"`, 0, `^0 found`},
	{`ask cn=alice,ou=staff mail`, 0, `verdict +none`},
	{`ask sku=4711`, 0, `0 found`},
	{`ask country=Nepal`, 0, `stemectl answer find 'country=Nepal'`},
	{`export day=monday.out`, 0, `content digest`},
	{`disputes height`, 0, `run stemectl disputes --predicate height\n`},
	{`names list height`, 0, `run stemectl table --show height\n`},
	{`ask height Nuptse`, 0, `stemectl ask Nuptse height\n`},
	{`ask Nuptse colour`, 0, `did you mean "Nuptse/height"`},
	{`history guide`, 0, `run stemectl history --source guide\n`},
	{`query lakes.csv`, 0, `run stemectl import lakes.csv`},
	{`query all`, 0, `stemectl table shows all`},
	{`history Atlantis`, 0, `run stemectl search Atlantis\n`},
	{`search xylophone`, 0, `run stemectl names list\n`},
	{`table Nuptse`, 0, `\n  stemectl table --subject Nuptse\n`},
	{`export height`, 0, `\n  stemectl table --show height\n`},
	{`table everything`, 0, `taken as the file to write`},

	// Other everyday tasks.
	{`about Nuptse`, 2, `\n  stemectl ask Nuptse\n`},
	{`count`, 2, `\n  stemectl status\n`},
	{`changes --since "2 hours ago"`, 0, `Pumori`},
	{`diff`, 2, `\n  stemectl answer diff --from yesterday\n`},
	{`history --since yesterday`, 0, `Taken as: stemectl claim feed --since yesterday\n`},
	{`history Nuptse --since yesterday`, 2, `\n  stemectl answer diff --from yesterday\n`},
	{`undo`, 2, `\n  stemectl retract HASH --undo\n`},
	{`export excel`, 2, `\n  stemectl table -o answers.xlsx\n`},
	{`export --csv`, 2, `\n  stemectl table -o answers.csv$`},
	{`rename predicate height elevation`, 2, `\n  stemectl names predicate set elevation --alias height\n`},
	{`merge Nubtse into Nuptse`, 2, `\n  stemectl names alias Nubtse Nuptse$`},
	{`subject rename Nubtse Nuptse`, 2, `\n  stemectl names alias Nubtse Nuptse$`},
	{`keys create ingest --role write`, 2, `\n  stemectl keys create --name ingest --role write\n`},
	{`keys create --name web --role write --max-class comunity`, 2, `--max-class: .*comunity.*$`},
	{`keys create --role write --rate many`, 2, `--rate cannot be "many".*\n\nRun .* for a list of flags\.$`},
	{`keys create --max-class comunity`, 2, `--max-class: .*comunity.*$`},
	{`apikey create ingest`, 2, `\n  stemectl keys create --name ingest --role ROLE\n`},
	{`keys create --name ingest --role write --expires 2099`, 0, `secret`},
	{`keys create --name brief --role write --expires-in 3600`, 2, `for seconds, write 3600s`},
	{`keys list`, 0, `until 2099-12-31`},
	{`node add`, 2, `stemectl cluster join`},
	{`ui`, 2, `\n  stemectl console\n`},

	// Flags and words that the commands do not have.
	{`assert Nuptse height 7861 --source survey --prefer`, 2, `\n  stemectl names predicate set height --prefer survey\n`},
	{`source rank survey 1`, 2, `\n  stemectl names predicate set PREDICATE --prefer survey\n`},
	{`source promote survey`, 2, `\n  stemectl names predicate set PREDICATE --prefer survey\n`},
	{`retract --last`, 2, `\n  stemectl source imports undo last\n`},
	{`retract --import last`, 2, `\n  stemectl source imports undo last$`},
	{`import cancel`, 1, `run stemectl source imports undo last$`},
	{`assert Pumori country Nepal --source map --dated 2019-05-01`, 0, `created`},
	{`ask Nuptse height --unit ft`, 2, `\n  stemectl names predicate set height --type number --unit ft\n`},
	{`ask Nuptse height in 2019`, 0, `\n  stemectl ask Nuptse height --as-of 2019\n`},
	{`retract Nuptse height --all`, 2, `\n  stemectl retract Nuptse height\n`},
	{`erase Nuptse height`, 2, `\n  stemectl claim list Nuptse height\n`},
	{`list all`, 2, `\n  stemectl table\n`},
	{`table --where height gt 8000`, 2, `\n  stemectl table --where 'height > 8000'$`},
	{`table --where height "<" 8000`, 2, `\n  stemectl table --where 'height < 8000'$`},
	{`find height above 8000`, 2, `\n  stemectl answer find 'height > 8000'\n`},
	{`answer find height at most 8000`, 2, `\n  stemectl answer find 'height <= 8000'\n`},
	{`search --value 7861`, 2, `\n  stemectl search 7861\n`},
	{`backup restore --latest`, 2, `\n  stemectl backup list\n`},
	{`prefer survey --for height`, 2, `\n  stemectl names predicate set height --prefer survey\n`},
	{`ask Nuptse height --prefer-source map`, 2, `\n  stemectl names predicate set height --prefer map\n`},
	{`source default survey`, 2, `\n  stemectl names predicate set PREDICATE --prefer survey\n`},
	{`import lakes.csv --remove`, 2, `\n  stemectl source imports undo lakes.csv$`},
	{`assert Pumori country Nepal --source survey --published 2019`, 0, `created`},
	{`ask Nuptse height --before 2020`, 2, `\n  stemectl ask Nuptse height --as-of 2020\n`},
	{`list values Nuptse height`, 0, `7861`},
	{`table height --gt 8000`, 2, `\n  stemectl table --where 'height > 8000'$`},
	{`table --min height=8000`, 2, `\n  stemectl table --where 'PREDICATE >= NUMBER'$`},
	{`cluster drain db2`, 2, `\n  stemectl cluster transfer\n  stemectl cluster demote db2\n  stemectl cluster remove db2\nFor maintenance, stop the node`},
	{`cluster drain`, 2, `\n  stemectl cluster remove NODE\nFor maintenance`},
	{`drain db2`, 2, `\n  stemectl cluster remove db2\nFor maintenance`},
	{`node drain db2`, 2, `\n  stemectl cluster remove db2\nFor maintenance`},
	{`nodes decommission db2`, 2, `\n  stemectl cluster remove db2\nFor maintenance`},
	{`backup load nightly`, 2, `\n  stemectl backup restore nightly\n`},

	// Restoring.
	{`backup create`, 0, `backups/stemedb-backup-`},
	{`restore $BACKUP`, 1, `\n  stemectl backup restore backups/stemedb-backup-\S+ --yes\n.*\n  stemedb restore backups/stemedb-backup-\S+ --data-dir FOLDER --force$`},
	{`restore $BACKUP --with-keys --apply-api-key-changes --skip-key-changes`, 1,
		`\n  stemectl backup restore \S+ --with-keys --apply-api-key-changes --skip-key-changes --yes\n.*\n  stemedb restore \S+ --apply-api-key-changes --skip-key-changes --data-dir FOLDER --force$`},
	{`backup restore $BACKUP -y`, 0, `added +0`},
	{`restore latest`, 1, `stemectl backup restore backups/stemedb-backup-`},
	{`restore`, 2, `\n  stemectl backup list\n`},
	{`restore all.ndjson`, 1, `run stemectl import all.ndjson$`},
}

func TestEveryCorrectionGivesValidLines(t *testing.T) {
	root := rootCommand()
	for _, c := range corrections {
		for _, line := range c.Meant {
			cmd, rest, err := root.Find(strings.Fields(line))
			if err == nil {
				err = cmd.ParseFlags(rest)
			}
			if err != nil || !cmd.Runnable() {
				t.Errorf("%q gives %q, which is not a line as the help shows it: %v", c.Typed, line, err)
			}
		}
	}
}

// checkFileModes needs the node and the folder of TestFirstGuesses.
func checkFileModes(t *testing.T) {
	if err := os.WriteFile("any", nil, 0o666); err != nil {
		t.Fatal(err)
	}
	mode := func(file string) os.FileMode {
		info, err := os.Stat(file)
		if err != nil {
			t.Fatal(err)
		}
		return info.Mode().Perm()
	}
	for line, want := range map[string]os.FileMode{
		"table mode1.csv": mode("any"), "disputes -o mode2.xlsx": mode("any"), "source list -o mode3.json": mode("any"), "export mode4.csv": mode("any"),
		"export mode5.ndjson": 0o600, "keys create --name k --role write -o mode6.json": 0o600,
	} {
		words := strings.Fields(line)
		if got, exit := inProcess(t, words...); exit != 0 {
			t.Fatalf("%s: %s", line, got)
		}
		if got := mode(words[len(words)-1]); got != want {
			t.Errorf("%s writes a file with the mode %o, want %o", line, got, want)
		}
	}
}
