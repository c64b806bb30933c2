import assert from "node:assert/strict";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import { after, describe, test } from "node:test";
import { Memory, type Model } from "stemedb";
import { Cluster } from "./support/cluster.js";
import { temporaryFolder } from "./support/system.js";

interface Case {
  name: string;
  returns?: unknown;
  answers?: { status?: number; headers?: Record<string, string>; body?: unknown }[];
  values: string[];
  note?: string;
  formats?: (string | null)[];
}

process.env.STEMEDB_KEYRING = temporaryFolder();
const cluster = await Cluster.start({ auth: true });
after(() => cluster.stop());
const { url, apiKey } = cluster;
const cases: Case[] = JSON.parse(
  readFileSync(new URL("../../../conformance/client/model_replies.json", import.meta.url), "utf8"),
);

async function check({ name, values, note }: Case, model: Model | string) {
  const text = await new Memory({ url, apiKey, scope: name }).rememberText("The mill runs on water.", { model });
  assert.deepEqual([text.claims.map(({ value }) => value), text.complete], [values, !note]);
  assert.ok(text.notes.join().includes(note ?? ""), text.notes.join());
}

describe("the replies of models", { concurrency: true }, () => {
  for (const each of cases) {
    test(each.name, async (t) => {
      if (!each.answers) return check(each, () => each.returns);
      const formats: unknown[] = [];
      const server = createServer(async (request, response) => {
        const { status = 200, headers, body = {} } = each.answers?.[formats.length] ?? {};
        formats.push(Object(await json(request)).response_format?.type ?? null);
        response.writeHead(status, headers).end(JSON.stringify(body));
      }).listen(0, "127.0.0.1");
      t.after(() => server.close().closeAllConnections());
      await once(server, "listening");
      await check(each, `http://127.0.0.1:${(server.address() as AddressInfo).port}/v1`);
      assert.deepEqual(formats, each.formats);
    });
  }
});

test("erasing an update brings back what it replaced", async () => {
  const memory = new Memory({ url, apiKey, scope: "erasing" });
  const { hash } = await memory.remember("Noor", "city", "Malmo", "form");
  const model = () => [{ action: "update", subject: "Noor", predicate: "city", value: "Turku", quote: "Turku" }];
  const text = await memory.rememberText("Now in Turku.", { model });
  assert.deepEqual((await memory.forgetText(text, { erase: true })).restored, [hash]);
  assert.equal((await memory.explain("Noor", "city")).value, "Malmo");
});

test("erasing a fact takes its message, and stops for the other facts of that", async () => {
  const memory = new Memory({ url, apiKey, scope: "locker" });
  const fact = (predicate: string, value: string) => ({ subject: "Noor", predicate, value, quote: value });
  const model = () => [fact("locker", "zebra"), fact("city", "Turku")];
  await memory.rememberText("My code in Turku is zebra.", { model });

  const call = /"Noor" "city".*forget\("Noor", "locker", { erase: true, otherFacts: true }\)/;
  await assert.rejects(memory.forget("Noor", "locker", { erase: true }), call);
  const both = [await memory.explain("Noor", "locker"), await memory.explain("Noor", "city")];
  await assert.rejects(memory.forget(both.slice(0, 1), { erase: true }), { code: "backs_other_facts" });
  assert.equal(await memory.forget(both, { erase: true }), 3);

  await memory.rememberText("It is zebra again in Turku.", { model });
  const { id } = await memory.rememberText("A zebra has escaped.");
  const warned = once(process, "warning");
  assert.equal(await memory.forget("Noor", "locker", { erase: true, otherFacts: true }), 3);
  assert.match(String(await warned), new RegExp(`TextRemainsWarning.*${id}.*forgetText.*whole.*one message`));
  assert.equal((await memory.recall("zebra", { agent: "me" })).length, 1);
});

test("a service gets further parameters and a larger prompt, and its failure is a warning", async (t) => {
  const requests: { temperature: number; messages: { content: string }[] }[] = [];
  const server = createServer(async (request, response) => {
    requests.push(Object(await json(request)));
    response.writeHead(401).end();
  }).listen(0, "127.0.0.1");
  t.after(() => server.close().closeAllConnections());
  await once(server, "listening");
  const model = { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, parameters: { temperature: 0 } };
  const memory = new Memory({ url, apiKey, scope: "parameters", model });
  const warned = once(process, "warning");
  await memory.rememberText(`${"The pump runs well. ".repeat(250)}The end.`, { promptBudget: 8000 });
  assert.match(String(await warned), /UnreadTextWarning.*401/);
  assert.equal(requests[0]?.temperature, 0);
  assert.match(String(requests[0]?.messages[1]?.content), /The end/);
});
