package search

import (
	"slices"
	"strings"
	"testing"
)

// notes stores each text under a subject that is its key.
func notes(t *testing.T, texts map[string]string) running {
	s := newStore(t)
	for subject, text := range texts {
		s.write(claim(subject, "n", text))
	}
	return s.start(Config{})
}

func TestOtherScripts(t *testing.T) {
	r := notes(t, map[string]string{
		"cow": "农场里有一头奶牛", "milk": "她每天早上喝牛奶", "dog": "邻居养了一只狗", "phone": "新买的iPhone很贵",
		"society": "社会の問題を考える", "company": "会社まで歩きます", "glass": "ガラスが割れた", "crow": "カラスが鳴いた", "bird": "鳥が好きです",
		"coffee": "毎朝コーヒーを飲む", "sharp": "C#で書く",
		"rice": "ฉันชอบกินข้าวผัด", "news": "เขาอ่านข่าวทุกเช้า", "drug": "หมอให้ยามา",
		"school": "동생은 학교에서부터 걸었다", "home": "집에서 쉰다", "focus": "집중이 어렵다", "cat": "고양이가 잔다", "apple": "사과 두 개",
		"live": "거기 사는 사람", "go": "Rust를 공부한다", "busan": "고향은 부산입니다",
		"book": "قرأتُ الكِتابَ أمس", "car": "سيارتها حمراء", "pen": "كتب بقلم", "ministry": "يعمل في الوزارة", "school2": "ذهب إلى مدرسة",
	})
	for query, want := range map[string]string{
		"牛奶": "milk", "奶牛": "cow", "狗": "dog", "谁的狗叫了": "dog", "iphone": "phone", "场农": "",
		"会社": "company", "社会": "society", "ガラス": "glass", "ｶﾗｽ": "crow", "鳥の名前": "bird", "コーヒー": "coffee", "C#": "sharp",
		"ข้าว": "rice", "ข่าว": "news", "ยา": "drug", "วาข้": "",
		"학교": "school", "학교는": "school", "집": "home", "집으로": "home", "고양이": "cat", "고양이를": "cat", "사과": "apple", "사과를": "apple",
		"rust": "go", "공부": "go", "부산": "busan", "부산이었습니까": "busan",
		"كتاب": "book", "والكتاب": "book", "السيارة": "car", "القلم": "pen", "وزارة": "ministry", "بالمدرسة": "school2", "في مدرستهم": "school2",
	} {
		got := r.names(Query{Text: query})
		if want == "" && len(got) > 0 || want != "" && (len(got) == 0 || got[0] != want+"/n") {
			t.Errorf("%s finds %q, want %q first", query, got, want)
		}
	}
	for query, only := range map[string]string{"牛奶": "milk/n", "会社": "company/n", "집": "home/n", "사과": "apple/n", "في مدرسة": "school2/n"} {
		r.mustFind(Query{Text: query}, only)
	}
}

func TestIrregularForms(t *testing.T) {
	r := notes(t, map[string]string{"x": "She bought a kite", "y": "He is teaching children"})
	r.mustFind(Query{Text: "what did she buy"}, "x/n")
	r.mustFind(Query{Text: "who taught"}, "y/n")
}

func TestUnmatchedWords(t *testing.T) {
	r := notes(t, map[string]string{"ann/x": "a red kayak 牛奶", "bob/x": "a green canoe"})
	view, err := r.db.View()
	check(t, err)
	defer view.Close()
	for _, c := range []struct {
		Query
		want []string
	}{
		{Query{Text: "Where is the kayyak or the Zeppelin, the zeppelin?"}, []string{"zeppelin"}},
		{Query{Text: "kayak canoe", Scope: "ann/"}, []string{"canoe"}},
		{Query{Text: "kayak canoe", Filter: Filter{Subject: "bob/", SubjectPrefix: true}}, []string{"kayak"}},
		{Query{Text: "kayak canoe", Filter: Filter{Source: new(sourceOf("a green canoe"))}}, []string{"kayak"}},
		{Query{Text: "kayak canoe raft", ByValue: true, Filter: Filter{Source: new(sourceOf("a green canoe"))}}, []string{"raft"}},
		{Query{Text: "牛奶 图书馆"}, []string{"图书馆"}},
		{Query{Text: strings.Repeat("red ", maxShortBytes)}, nil},
	} {
		result, err := r.current().Search(view, c.Query)
		check(t, err)
		if !slices.Equal(result.Unmatched, c.want) || result.TooLong != (c.want == nil) {
			t.Errorf("%+v: %q are unmatched, want %q; too long: %t", c.Query, result.Unmatched, c.want, result.TooLong)
		}
	}
}
