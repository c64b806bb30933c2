// The recipe of docs/use/frameworks.md, and messages as objects.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { pathToFileURL } from "node:url";
import { MockLanguageModelV3 } from "ai/test";
import { Key, Memory } from "stemedb";
import { Cluster } from "./support/cluster.js";
import { PACKAGE, REPOSITORY } from "./support/paths.js";

const cluster = await Cluster.start();
after(() => cluster.stop());
const memoryOf = async (scope: string) => new Memory({ url: cluster.url, key: await Key.generate(), scope });

test("the recipe for the Vercel AI SDK recalls and remembers", async () => {
  const memory = await memoryOf("vercel");
  await memory.remember("kayak", "place", "the shed", "note");
  const model = new MockLanguageModelV3({
    doGenerate: {
      content: [
        { type: "reasoning", text: "It is in the shed." },
        { type: "text", text: "Noted." },
      ],
      finishReason: { unified: "stop", raw: "stop" },
      usage: {
        inputTokens: { total: 1, noCache: 1, cacheRead: 0, cacheWrite: 0 },
        outputTokens: { total: 1, text: 1, reasoning: 0 },
      },
      warnings: [],
    },
  });
  Object.assign(globalThis, { memory, model });
  const recipe = join(PACKAGE, "build/vercel-recipe.mjs");
  const page = readFileSync(join(REPOSITORY, "docs/use/frameworks.md"), "utf8");
  writeFileSync(recipe, /```js\n(.*?)```/s.exec(page)?.[1] ?? "");
  const { chat } = await import(pathToFileURL(recipe).href);

  const said = ["Where is my kayak?", "Thanks.", "Thanks."];
  for (const each of said) assert.equal(await chat(each), "Noted.");
  assert.match(JSON.stringify(model.doGenerateCalls[0]?.prompt), /the shed/);
  const { assertions } = await memory.client.query({ subject: "vercel/text:*" });
  assert.deepEqual(
    assertions.map(({ object }) => object.value),
    said.flatMap((each) => [`user: ${each}`, "assistant: Noted."]),
  );
});

test("messages may be instances, with large parts that are no text", async () => {
  class Message {
    constructor(
      private readonly kindOfIt: string,
      readonly content: unknown,
    ) {}
    _getType() {
      return this.kindOfIt;
    }
  }
  const large = "x".repeat(9 << 20);
  const text = await (await memoryOf("objects")).rememberText([
    new Message("system", "Be brief."),
    new Message("human", ["Half a pair: \ud83d", { type: "file", data: large }]),
    new Message("tool", large),
    { role: "assistant", content: "Hello", timestamp: new Date(1714521600_000) },
  ]);
  assert.deepEqual(
    text.passages.map((each) => each.text),
    ["user: Half a pair: \ufffd", "assistant: Hello"],
  );
});

test("what a model has missed is read at the next turn", async () => {
  const memory = await memoryOf("missed");
  const send = (history: string[], model: () => unknown) => memory.rememberText(history, { model });
  const claims = [{ subject: "kayak", predicate: "colour", value: "red", quote: "kayak is red" }];
  const history = ["The kayak is red."];
  assert.equal((await send(history, () => Promise.reject(new Error("offline")))).complete, false);
  assert.equal((await send([...history, "Fine."], () => ({ claims }))).claims.length, 1);
  let calls = 0;
  await send([...history, "Fine.", "Bye."], () => ++calls && { claims: [] });
  assert.equal(calls, 1);
});

test("the model of a memory extracts, unless a call gives another or none", async () => {
  const model = () => ({ claims: [{ subject: "user", predicate: "owns", value: "kayak", quote: "my kayak" }] });
  const memory = new Memory({ url: cluster.url, key: await Key.generate(), scope: "once", model });
  assert.deepEqual((await memory.rememberText("I sold my kayak.", { model: false })).claims, []);
  assert.deepEqual((await memory.rememberText("I miss my kayak.", { model: () => ({ claims: [] }) })).claims, []);
  assert.equal((await memory.rememberText("I love my kayak.", "chat")).claims.length, 1);
});
