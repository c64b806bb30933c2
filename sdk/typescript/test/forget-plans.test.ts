// What Memory signs of a node's plan for forgetting. The plans themselves are tested in query/texts.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { test } from "node:test";
import { type Forgotten, Key, Memory } from "stemedb";
import { REPOSITORY } from "./support/paths.js";
import { serve } from "./support/system.js";

interface ShortRecord {
  type: string;
  claim: string;
  superseded?: string;
  replacement?: string;
  cause?: string;
  age?: number;
}

interface Exchange {
  request: string;
  status?: number;
  body?: object;
  records?: ShortRecord[];
  claims?: string[];
}

interface Case {
  name: string;
  forget: { subject?: string; predicate?: string; text?: string; all?: boolean };
  exchanges: Exchange[];
  faulty?: boolean;
  restored?: string[];
}

const { claims, cases }: { claims: Record<string, { hash: string; content: object }>; cases: Case[] } = JSON.parse(
  readFileSync(join(REPOSITORY, "sdk/conformance/client/forget_plans.json"), "utf8"),
);
const nameOf = (hash: string) => Object.keys(claims).find((name) => claims[name]?.hash === hash);

function bodyOf({ body, records, claims: listed }: Exchange): object | undefined {
  if (!records) return body;
  const planned = records.map(({ type, claim, superseded = claim, replacement = "", cause = "", age = 0 }) => ({
    type,
    superseded: claims[superseded]?.hash,
    timestamp: Math.floor(Date.now() / 1000) - age,
    claim: claims[claim]?.content,
    replacement: claims[replacement]?.content,
    cause: claims[cause]?.content,
  }));
  return { records: planned, claims: listed?.map((name) => claims[name]?.hash), others: [], ...body };
}

function forget(memory: Memory, { subject = "", predicate = "", text, all }: Case["forget"]): Promise<Forgotten> {
  const reason = "asked";
  if (text) return memory.forgetText(text, { reason });
  return all ? memory.forgetAll({ reason }) : memory.forget(subject, predicate, { reason, report: true });
}

for (const { name, exchanges, faulty, restored, forget: what } of cases) {
  test(name, async (t) => {
    const requests: string[] = [];
    const url = await serve(t, async (request, response) => {
      const body = JSON.parse((await text(request)) || "{}");
      const { type, superseded, reason } = body.supersessions?.[0] ?? body;
      const [path = ""] = String(request.url).split("?");
      const exchange = exchanges[requests.length] ?? { request: "", status: 400, body: { code: "end_of_script" } };
      const fitting = (reason === "asked") === (type === "Retracts") ? "" : " with the wrong reason";
      requests.push(superseded ? `${path} ${type} ${nameOf(superseded)}${fitting}` : path);
      response.writeHead(exchange.status ?? 200).end(JSON.stringify(bodyOf(exchange)));
    });
    const done = forget(new Memory({ url, scope: "ann", exactNames: true, key: await Key.generate() }), what);
    if (faulty) await assert.rejects(done, /nothing was signed/);
    else assert.deepEqual((await done).restored.map(nameOf), restored);
    assert.deepEqual(
      requests,
      exchanges.map(({ request }) => request),
    );
  });
}
