package access

// The tables in this file say how a team, whose API keys are restricted to a prefix, calls each route,
// MCP tool and console page. tests/clustertest makes every call three times: with the team's own
// names, which must work; with those of another team; and with names that do not exist. The last
// two must end alike, and no answer may hold a word or a hash of the other team.
//
// A call is a query string, a body, or both with a space between them. It may use these names, as
// may the path:
//
//	{subject} {alias} {prefix}   a disputed and settled subject, its other name, and the team's prefix
//	{claim} {held} {passage}     a claim on it, one in quarantine, and a passage of a text
//	{source} {agent} {epoch} {import}
//	{decided}                    the log index of the calling team's last decision on the price of its subject
//	{shared}                     a source that both teams cite, and the other one has described
//	{assertion} {vote} {retraction} {step}   entries about those, signed by the calling team
//
// A call that begins with a slash replaces the path. Both teams have the predicate "price".

// Two calls are special. Both are made without parameters, and their answers are searched too.
const (
	// Closed says that a restricted key is refused.
	Closed = "closed"
	// Bare says that the call need not succeed, because it takes what a table cannot give, such as an upload.
	Bare = "bare"
)

// Calls are the ways in which one route, tool or page is called.
type Calls = []string

const question = "?subject={subject}&predicate=price"

// TeamRoutes has every route that the rights Read, Write and Review open, by method and path as in
// OpenAPI. The other routes are called without parameters.
func TeamRoutes() map[string]Calls {
	return map[string]Calls{
		"GET /v1/admin/quarantine":       {"", "?limit=1", "?state=rejected"},
		"GET /v1/admission/status":       {"?agent_id={agent}"},
		"GET /v1/answer":                 {question + "&receipt=true", "?subject={subject}&predicate=owner&receipt=true", "?subject={subject}&predicate=nothing"},
		"GET /v1/assertions/{hash}":      {"/v1/assertions/{claim}", "/v1/assertions/{held}"},
		"GET /v1/cluster/keys":           {""},
		"GET /v1/concepts/{path}":        {"/v1/concepts/{subject}"},
		"GET /v1/concepts/aliases":       {"", "?limit=1", "?newest_row={prefix}"},
		"GET /v1/conflicts":              {"", "?limit=1", "?subject={subject}", "?source_hash={source}", "?sort=truth"},
		"GET /v1/conflicts/recurring":    {"", "?subject={subject}", "?source_hash={source}"},
		"GET /v1/constraints":            {"?subject={subject}"},
		"GET /v1/decisions":              {"", "?limit=1&cursor="},
		"GET /v1/decisions/history":      {"", "?limit=1", "?subject={subject}"},
		"GET /v1/decisions/preview":      {"?prefer={source}", "?prefer={shared}"},
		"GET /v1/decisions/report":       {"", "?limit=1"},
		"GET /v1/diff":                   {"?from=1", "?from=1&limit=1", "?from=1&axis=as_of", "?from=1&subject={subject}", "?import={import}", "?steps=true&subject={subject}&predicate=price"},
		"GET /v1/directory":              {"", "?subject={prefix}"},
		"GET /v1/epochs/{hash}":          {"/v1/epochs/{epoch}"},
		"GET /v1/feed":                   {"?limit=1000", "?limit=1"},
		"GET /v1/find":                   {"?where=price>0", "?where=owner:nobody", "?where=zebr:1"},
		"GET /v1/follow":                 {"?subject={subject}&path=owner&path=price"},
		"GET /v1/hashes/{prefix}":        {"/v1/hashes/{claim}", "/v1/hashes/{source}?kind=source", "/v1/hashes/{agent}?kind=agent", "/v1/hashes/{epoch}?kind=epoch"},
		"GET /v1/imports":                {"", "?limit=1", "?source_hash={source}", "?source_hash={source}&unchanged_since=1"},
		"GET /v1/imports/{hash}":         {"/v1/imports/{import}"},
		"GET /v1/imports/{hash}/records": {"/v1/imports/{import}/records"},
		"GET /v1/layered":                {question + "&receipt=true"},
		"GET /v1/lenses":                 {""},
		"GET /v1/lint":                   {"", "?limit=1"},
		"GET /v1/log/checkpoint":         {""},
		"GET /v1/log/consistency":        {Bare},
		"GET /v1/log/inclusion/{hash}":   {"/v1/log/inclusion/{claim}"},
		"GET /v1/predicates":             {"", "?limit=1", "?name=price"},
		"GET /v1/query":                  {"", "?limit=1", "?agent_id={agent}", "?source_hash={source}", question + "&lens=trust&receipt=true&hierarchy=true", "?subject=agent:*&predicate=name", "?subject=agent:*&predicate=name&limit=1", "?subject=agent:{agent}&predicate=name"},
		"GET /v1/search":                 {"?q=price", "?q=deal", "?q=zebr", "?source_hash={source}", "?q=price&by=recall", "?q=price&by=context"},
		"GET /v1/skeptic":                {question + "&explain=true&receipt=true", "?subject={alias}&predicate=price"},
		"GET /v1/source-report":          {"", "?source_hash={source}"},
		"GET /v1/sources":                {"", "?limit=1"},
		"GET /v1/sources/{hash}":         {"/v1/sources/{source}", "/v1/sources/{shared}"},
		"GET /v1/sources/{hash}/impact":  {"/v1/sources/{source}/impact", "/v1/sources/{shared}/impact"},
		"GET /v1/subjects":               {"", "?limit=1", "?prefix={prefix}"},
		"GET /v1/subjects/{name}":        {"/v1/subjects/{subject}"},
		"GET /v1/table":                  {"", "?format=csv", "?subject={prefix}*", "?imports={import}"},
		"GET /v1/trace/{hash}":           {"/v1/trace/{claim}"},
		"GET /v1/trust/{agent}":          {"/v1/trust/{agent}"},
		"GET /v1/verdicts":               {"", "?subject={prefix}", "?by=price"},
		"GET /v1/watch":                  {"?after=0", "?after=0&events=all", "?after=0&predicate=price&events=all", "?after=0&predicate=price", "?after=0&subject={subject}", question + "&lens=consensus"},

		"POST /v1/admin/quarantine/{hash}/approve": {`/v1/admin/quarantine/{held}/approve {"reason":"read"}`},
		"POST /v1/admin/quarantine/{hash}/reject":  {`/v1/admin/quarantine/{held}/reject {"reason":"read"}`},
		"POST /v1/assert":                          {"{assertion}"},
		"POST /v1/assert/batch":                    {"[{assertion}]"},
		"POST /v1/assert/prepare":                  {`{"subject":"{subject}","predicate":"price","object":{"type":"Number","value":1},"confidence":0.5,"source":"x","source_class":"Expert","timestamp":1}`},
		"POST /v1/blocks/check":                    {`{"source_hash":"{source}","agent_id":"{agent}","claims":[{"subject":"{subject}","predicate":"price","object":{"type":"Number","value":1}}]}`},
		"POST /v1/concepts/aliases":                {`{"alias":"sales/new","canonical":"{subject}"}`, `{"alias":"sales/new","canonical":"{subject}","removed":true}`},
		"POST /v1/concepts/aliases/batch":          {`[{"alias":"sales/new","canonical":"{subject}"},{"alias":"sales/new","canonical":"{subject}","removed":true}]`},
		"POST /v1/decisions":                       {`{"subject":"{subject}","predicate":"price","value":{"type":"Number","value":2},"reason":"checked"}`},
		"POST /v1/decisions/batch":                 {`{"reason":"checked","decisions":[{"subject":"{subject}","predicate":"price","value":{"type":"Number","value":1},"last_decision":{decided}}]}`},
		"POST /v1/decisions/undo":                  {`{"subject":"{subject}","predicate":"price","log_index":{decided},"reason":"again"}`},
		"POST /v1/epoch":                           {Closed},
		"POST /v1/correct/prepare": {`{"claims":[{"subject":"{subject}","predicate":"price","object":{"type":"Number","value":1},"confidence":1,"source_class":"Expert","source_hash":"1111111111111111111111111111111111111111111111111111111111111111","lifecycle":"Proposed","timestamp":1,"signatures":[]}],"agent_id":"{agent}"}`,
			`{"claims":[{"subject":"{subject}","predicate":"price","object":{"type":"Number","value":1},"confidence":1,"source_class":"Expert","source_hash":"1111111111111111111111111111111111111111111111111111111111111111","lifecycle":"Proposed","timestamp":1,"signatures":[]}],"corrects":["{passage}"],"agent_id":"{agent}"}`},
		"POST /v1/signers/check":      {`{"all":true,"agent_id":"{agent}"}`, `{"others":["{passage}"],"agent_id":"{agent}"}`},
		"POST /v1/forget/prepare":     {`{"all":true,"records":true,"agent_id":"{agent}"}`, `{"passage":"{passage}","records":true,"agent_id":"{agent}"}`, `{"subject":"{subject}","predicate":"price","records":true,"agent_id":"{agent}"}`},
		"POST /v1/imports":            {`{"steps":[{step}]}`},
		"POST /v1/imports/{hash}":     {`/v1/imports/{shared} {"action":"note"}`},
		"POST /v1/search":             {`{"vector":[1,0]}`},
		"POST /v1/sources":            {`{"hash":"{shared}","title":"Page 42"}`},
		"POST /v1/predicates/check":   {Closed},
		"POST /v1/spellings":          {`{"subjects":["{subject}s"],"predicates":["Zebr fee"],"sources":["zebr memo"]}`},
		"POST /v1/supersede":          {"{retraction}"},
		"POST /v1/texts/extract":      {`{"passages":["{passage}"],"agent_id":"{agent}"}`},
		"POST /v1/texts/prepare":      {`{"messages":[{"text":"The deal is on."}],"source":"chat","agent_id":"{agent}"}`},
		"GET /v1/signing-keys":        {"", "?agent_id={agent}"},
		"POST /v1/successions":        {Bare},
		"POST /v1/revocations":        {Bare},
		"POST /v1/trust/endorsements": {Closed},
		"POST /v1/vote":               {"{vote}"},
	}
}

// TeamTools has the arguments for every MCP tool.
func TeamTools() map[string]Calls {
	const asked, stated = `{"subject":"{subject}","predicate":"price"}`, `{"subject":"{subject}","predicate":"size","value":"3","source":"call"}`
	return map[string]Calls{
		"ask":       {asked},
		"changes":   {`{"since":"8h"}`, `{"since":"8h","subject":"{subject}"}`},
		"conflicts": {`{}`, `{"subject":"{prefix}*"}`},
		"correct":   {`{"subject":"{subject}","predicate":"size","value":"4","source":"call"}`},
		"describe":  {`{}`, `{"subject":"{subject}"}`},
		"find":      {`{"where":["price>0"]}`},
		"follow":    {`{"subject":"{subject}","path":["owner","price"]}`},
		"remember":  {`{"text":"The deal is on."}`},
		"retract":   {`{"subject":"{subject}","predicate":"size"}`},
		"search":    {`{"query":"price"}`, `{"source":"https://wiki.example/42"}`, `{"agent":"{agent}"}`},
		"settle":    {`{"subject":"{subject}","predicate":"price","value":"1","reason":"checked"}`},
		"state":     {`{"claims":[` + stated + `]}`},
		"trace":     {`{"hash":"{claim}"}`},
		"vote":      {`{"hash":"{claim}"}`},
	}
}

// TeamPages has every page and action of the console, by its pattern. The body of an action is its form.
func TeamPages() map[string]Calls {
	const asked = "subject={subject}&predicate=price&last_decision={decided}"
	return map[string]Calls{
		"GET /{$}":                       {"/", "/?q=price", "/?q=zebr"},
		"GET /console/{$}":               {"/console/"},
		"GET /console/access":            {Closed},
		"GET /console/agent/{hash}":      {"/console/agent/{agent}"},
		"GET /console/audit":             {Closed},
		"GET /console/check":             {""},
		"GET /console/claim/{hash}":      {"/console/claim/{claim}"},
		"GET /console/claim/{hash}/text": {"/console/claim/{passage}/text"},
		"GET /console/cluster":           {Closed},
		"GET /console/decisions":         {""},
		"GET /console/entity":            {"?name={subject}"},
		"GET /console/import":            {""},
		"GET /console/imports":           {""},
		"GET /console/imports/{hash}":    {"/console/imports/{import}"},
		"GET /console/key":               {""},
		"GET /console/link":              {Bare},
		"GET /console/memory":            {"", "?only=texts", "?find=deal", "?find=zebr", "?scope=/", "?scope=/&only=texts"},
		"GET /console/predicate":         {"?name=price"},
		"GET /console/prefer":            {"?prefer={shared}"},
		"GET /console/proof":             {question},
		"GET /console/question":          {question, question + "&withdrawn=1", question + "&history=known_at", question + "&brief=true"},
		"GET /console/receipt":           {question},
		"GET /console/rules":             {""},
		"GET /console/runbook/{name}":    {"/console/runbook/purge"},
		"GET /console/sign-in":           {""},
		"GET /console/source/{hash}":     {"/console/source/{source}", "/console/source/{shared}"},
		"GET /console/sources":           {""},
		"GET /console/state":             {""},
		"GET /console/state/names":       {"?field=subject&subject={prefix}", "?field=predicate&predicate=z", "?field=source&source=z"},
		"GET /console/state/near":        {question},
		"GET /console/static/{name}":     {Bare},
		"GET /console/table":             {"", "?all=true", "?entity={prefix}*", "?import={import}", "?by=price"},
		"GET /console/table/file":        {"?format=csv"},
		"GET /console/work":              {"", "?kind=new", "?kind=names", "?kind=recurring", "?kind=pairs", "?kind=quarantine"},

		"POST /console/access":                     {Closed},
		"POST /console/accept-rule":                {Bare},
		"POST /console/approve":                    {"hash={held}"},
		"POST /console/check":                      {Bare},
		"POST /console/correct":                    {Closed},
		"POST /console/forget":                     {Closed},
		"POST /console/link":                       {Bare},
		"POST /console/demo":                       {Closed},
		"POST /console/describe":                   {Closed},
		"POST /console/dismiss":                    {Bare},
		"POST /console/equal":                      {"alias={alias}&canonical={subject}&predicate=price"},
		"POST /console/pair":                       {Bare},
		"POST /console/part":                       {Bare},
		"POST /console/import":                     {Bare},
		"POST /console/import/prepare":             {Bare},
		"POST /console/import/run":                 {Bare},
		"POST /console/imports/{hash}/undo-import": {Closed},
		"POST /console/imports/{hash}/undo-steps":  {Bare},
		"POST /console/import/refused":             {Bare},
		"POST /console/join":                       {"name={subject}&name={alias}"},
		"POST /console/keep":                       {Bare},
		"POST /console/prefer-always":              {Bare},
		"POST /console/prefer":                     {Bare},
		"POST /console/reinstate-source":           {Closed},
		"POST /console/reject":                     {"hash={held}"},
		"POST /console/reopen":                     {asked + "&reason=again"},
		"POST /console/retract-source":             {Closed},
		"POST /console/revoke-key":                 {Closed},
		"POST /console/seen":                       {""},
		"POST /console/separate":                   {"alias={alias}&canonical={subject}"},
		"POST /console/settle":                     {asked + "&value=2&reason=checked"},
		"POST /console/undo-decision":              {asked + "&reason=again"},
		"POST /console/sign-in":                    {Bare},
		"POST /console/sign-out":                   {Bare},
		"POST /console/sign-out-person":            {Closed},
	}
}
