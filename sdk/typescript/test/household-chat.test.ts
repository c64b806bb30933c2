// A model-labelled chat, with the replies of a model that had seen only the prompts.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { Key, Memory } from "stemedb";
import { Cluster } from "./support/cluster.js";
import { REPOSITORY } from "./support/paths.js";

interface Chat {
  turns: Record<"time" | "user" | "assistant", string>[];
  forgotten: string[];
  checks: ({ ask: string; of?: string } & Partial<Record<"facts" | "line" | "current" | "not_current", string[]>>)[];
}

const read = (name: string) => JSON.parse(readFileSync(join(REPOSITORY, "sdk/conformance/chats", name), "utf8"));
const chat: Chat = read("household.json");
const recorded: string[][] = read("household_replies.json");
/** A line without its notes. */
const VALUES = /^(?:"[^"]*"|[^"(])* = (?:"[^"]*"|[^"(])*/;
const missing = (text: string, words: string[] = []) => words.filter((word) => !text.includes(word.toLowerCase()));

const cluster = await Cluster.start();
after(() => cluster.stop());

test("the model-labelled chat", async () => {
  const memory = new Memory({ url: cluster.url, scope: "noor", key: await Key.generate() });
  const history: object[] = [];
  for (const [i, turn] of chat.turns.entries()) {
    for (const role of ["user", "assistant"] as const)
      history.push({ role, content: turn[role], timestamp: turn.time });
    const model = () => recorded[i]?.shift();
    const stored = await memory.rememberText(history, { source: "chat", conversation: "home", model });
    assert.ok(stored.complete, String(stored.notes));
  }
  assert.deepEqual(recorded.flat(), []);

  for (const check of chat.checks) {
    const block = (await memory.context(check.ask)).toLowerCase();
    const [facts = ""] = block.split(/^what .*:$|^no match/m);
    const lines = facts.split("\n");
    const asked = lines.filter((line) => line.includes(check.of ?? ""));
    const current = asked.map((line) => VALUES.exec(line)?.[0]).join(" ");

    assert.deepEqual(missing(block, chat.forgotten), chat.forgotten, block);
    assert.deepEqual(missing(facts, check.facts), [], block);
    assert.ok(
      lines.some((line) => missing(line, check.line).length === 0),
      block,
    );
    assert.deepEqual(missing(current, check.current), [], block);
    assert.deepEqual(missing(current, check.not_current), check.not_current ?? [], block);
  }
});
