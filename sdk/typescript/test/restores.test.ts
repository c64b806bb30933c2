// The cases of restores.json and databases.json in sdk/conformance/client: a database that is restored or replaced while
// its clients run.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { ApiError, Client } from "stemedb";
import { REPOSITORY } from "./support/paths.js";
import { serve } from "./support/system.js";

interface Call {
  call: "write" | "read" | "health" | "feed" | "watch";
  after?: string;
  cluster_id?: string;
  positions?: string[];
  error?: string;
}

interface Exchange {
  request: string;
  cluster: string;
  database?: string;
  status: number;
  headers: Record<string, string>;
  body: string;
  meanwhile?: Call;
}

interface Case {
  name: string;
  attempts?: number;
  calls: Call[];
  exchanges: Exchange[];
}

const cases = ["restores.json", "databases.json"].flatMap((file): Case[] =>
  JSON.parse(readFileSync(join(REPOSITORY, "sdk/conformance/client", file), "utf8")),
);

async function check(db: Client, { call, positions = [], error, ...query }: Call): Promise<void> {
  const seen: string[] = [];
  const calls = {
    write: () => db.request("post", "/v1/concepts/aliases", { body: { alias: "a", canonical: "b" } }),
    read: () => db.query({ ...query, consistency: "local" }),
    health: () => db.request("get", "/v1/health"),
    feed: () => db.feed(query),
    watch: async () => {
      for await (const { position } of db.watch(query)) seen.push(position);
    },
  };
  const code = await calls[call]().then(
    () => undefined,
    (thrown) => (thrown instanceof ApiError ? thrown.code : thrown),
  );
  assert.deepEqual([seen, code], [positions, error]);
}

for (const { name, attempts, calls, exchanges } of cases) {
  test(name, async (t) => {
    const sent: unknown[] = [];
    const url = await serve(t, async (request, response) => {
      const exchange = exchanges[sent.length];
      const target = new URL(request.url ?? "", url);
      target.searchParams.sort();
      const { "x-stemedb-cluster": cluster = "", "x-stemedb-database": database = "" } = request.headers;
      sent.push([`${request.method} ${target.pathname}${target.search}`, cluster, database]);
      if (exchange?.meanwhile) await check(db, exchange.meanwhile);
      response.writeHead(exchange?.status ?? 400, exchange?.headers).end(exchange?.body);
    });
    const db = new Client(url, { readYourWrites: true, attempts });
    for (const call of calls) await check(db, call);
    assert.deepEqual(
      sent,
      exchanges.map(({ request, cluster, database = "" }) => [request, cluster, database]),
    );
  });
}

const OTHER_DATABASE = JSON.stringify({ code: "other_database", status: 503 });

test("a watch outlasts its timeout after a refusal by another database", async (t) => {
  let requests = 0;
  const url = await serve(t, (_, response) => {
    requests++;
    if (requests === 1) response.writeHead(503).end(OTHER_DATABASE);
    if (requests > 2) response.writeHead(400).end(JSON.stringify({ code: "end_of_script", status: 400 }));
  });
  const db = new Client(url, { timeoutMs: 500 });
  await check(db, { call: "watch", after: "4", error: "end_of_script" });
});

test("a position is not lost while a node is skipped", async (t) => {
  let requests = 0;
  const own = await serve(t, () => {});
  const stray = await serve(t, (_, response) => {
    if (++requests <= 5) response.writeHead(503).end(OTHER_DATABASE);
    else response.writeHead(400).end(JSON.stringify({ code: "end_of_script", status: 400 }));
  });
  const db = new Client([own, stray], { attempts: 2 });
  await assert.rejects(db.feed({ after: "4" }, { timeoutMs: 100 }), { code: "deadline_exceeded" });

  await check(db, { call: "feed", after: "4", error: "other_database" });
  await check(db, { call: "watch", after: "4", error: "end_of_script" });
});
