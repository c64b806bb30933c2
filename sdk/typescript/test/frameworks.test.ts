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

const usage = {
  inputTokens: { total: 1, noCache: 1, cacheRead: 0, cacheWrite: 0 },
  outputTokens: { total: 1, text: 1, reasoning: 0 },
};
const step = { finishReason: { unified: "stop" as const, raw: "stop" }, usage, warnings: [] };

/** Loads the recipe with one version of the SDK, and with more options for `generateText`. */
async function recipeWith(sdk: string, variables: { memory: Memory; model: unknown; options?: object }) {
  Object.assign(globalThis, { options: {} }, variables);
  const page = readFileSync(join(REPOSITORY, "docs/use/frameworks.md"), "utf8");
  const code = /```js\n(.*?)```/s.exec(page)?.[1] ?? "";
  const file = join(PACKAGE, "build/vercel-recipe.mjs");
  writeFileSync(file, code.replace('"ai"', `"${sdk}"`).replace("{ model,", "{ model, ...options,"));
  return import(`${pathToFileURL(file).href}?${crypto.randomUUID()}`);
}

for (const sdk of ["ai", "ai-6"]) {
  test(`the recipe keeps the steps of tools with the package ${sdk}`, async () => {
    const { jsonSchema, stepCountIs } = await import(sdk);
    const memory = await memoryOf(sdk);
    let calls = 0;
    const model = new MockLanguageModelV3({
      doGenerate: async () => {
        calls += 1;
        if (calls > 1) return { ...step, content: [{ type: "text", text: "Done." }] };
        return {
          ...step,
          finishReason: { unified: "tool-calls", raw: "tool_calls" },
          content: [
            { type: "text", text: "I am deploying 2.4." },
            { type: "tool-call", toolCallId: "1", toolName: "deploy", input: "{}" },
          ],
        };
      },
    });
    const tools = { deploy: { inputSchema: jsonSchema({ type: "object" }), execute: () => "build 77 is live" } };
    const { chat } = await recipeWith(sdk, { memory, model, options: { tools, stopWhen: stepCountIs(3) } });
    await chat("Ship it.");
    await chat("Was it deployed?");
    const prompt = model.doGenerateCalls[2]?.prompt ?? [];
    assert.equal(prompt.map(({ role }) => role).join(), "system,user,assistant,tool,assistant,user");
    assert.match(JSON.stringify(prompt[0]), /I am deploying 2\.4/);
    assert.match(JSON.stringify(prompt[3]), /build 77 is live/);
  });
}

test("the recipe for the Vercel AI SDK recalls and remembers", async () => {
  const memory = await memoryOf("vercel");
  await memory.remember("kayak", "place", "the shed", "note");
  const model = new MockLanguageModelV3({
    doGenerate: {
      ...step,
      content: [
        { type: "reasoning", text: "It is in the shed." },
        { type: "text", text: "Noted." },
      ],
    },
  });
  const { chat } = await recipeWith("ai", { memory, model });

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
  assert.equal((await send([...history, "Fine."], () => ({ claims: claims.splice(0) }))).claims.length, 1);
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
