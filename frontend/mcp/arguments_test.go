package mcp

import (
	"encoding/json"
	"strings"
	"testing"
)

func TestArgumentsAsClientsSendThem(t *testing.T) {
	const claim = `{"predicate":"p","source":"x","subject":"s","value":"4.2"}`
	encoded, _ := json.Marshal("[" + claim + "]")
	for _, tc := range []struct {
		tool       tool
		sent, want string
	}{
		{findTool(), ``, `find {}`},
		{findTool(), `null`, `find {}`},
		{findTool(), `{"where":null,"sort":" ","limit":"","other":null}`, `find {}`},
		{findTool(), `{"limit":" 10 ","max_tokens":200.0,"sort":"\u00a0price\n"}`, `{"limit":10,"max_tokens":200,"sort":"price"}`},
		{findTool(), `{"where":"a<2","show":"[\"b\", null]"}`, `{"show":["b"],"where":["a<2"]}`},
		{findTool(), `{"subject":12345678901234567891}`, `"12345678901234567891"`},
		{retractTool(), `{"hash":123456789012,"restore":"True"}`, `{"hash":"123456789012","restore":true}`},
		{stateTool(), claim, `{"claims":[` + claim + `]}`},
		{stateTool(), `{"claims":` + claim + `}`, `{"claims":[` + claim + `]}`},
		{stateTool(), `{"claims":` + string(encoded) + `}`, `{"claims":[` + claim + `]}`},
		{correctTool(), strings.Replace(claim, `"4.2"`, `4.20`, 1), claim},
		{correctTool(), strings.Replace(claim, `"4.2"`, `9007199254740993`, 1), `"9007199254740993"`},

		{findTool(), `[]`, `expected a JSON object`},
		{findTool(), `{"were":"a"}`, `unknown argument "were"; the arguments are where`},
		{findTool(), `{"limit":-1}`, `limit: "-1" is not`},
		{findTool(), `{"limit":1.5}`, `limit: "1.5" is not`},
		{findTool(), `{"where":[{}]}`, `where: item 1: expected a string`},
		{findTool(), `{"where":[1` + strings.Repeat(",1", maxListItems) + `]}`, `more than 100 items`},
		{stateTool(), strings.Replace(claim, "4.2", `\ud800`, 1), `surrogate`},
		{rememberTool(), `{"text":"kiwi \ud83d","source":"\ud83d"}`, `surrogate`},
		{rememberTool(), `{"messages":["kiwi \ud83d"],"source":"chat"}`, `"source":"chat"`},
		{rememberTool(), `{"text":"` + strings.Repeat("kiwi ", 60_000) + `\ud83d"}`, "kiwi \ufffd"},
		{searchTool(), `{"query":"kiwi \ud83d"}`, "kiwi \ufffd"},
		{voteTool(), `{"hash":"a","weight":"NaN"}`, `not a number`},
		{stateTool(), `{"claims":[` + claim + `,null]}`, `claims: item 2: subject is missing`},
	} {
		args, err := decodeArguments(tc.tool.params, json.RawMessage(tc.sent))
		got := callText(tc.tool.name, args)
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, tc.want) {
			t.Errorf("%s: got %s, want %s", tc.sent, got, tc.want)
		}
	}
}
