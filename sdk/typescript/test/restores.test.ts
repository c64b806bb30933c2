// The cases of sdk/conformance/client/restores.json: a cluster that is restored while its clients run.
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
  status: number;
  headers: Record<string, string>;
  body: string;
  meanwhile?: Call;
}

const cases: { name: string; calls: Call[]; exchanges: Exchange[] }[] = JSON.parse(
  readFileSync(join(REPOSITORY, "sdk/conformance/client/restores.json"), "utf8"),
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

for (const { name, calls, exchanges } of cases) {
  test(name, async (t) => {
    const sent: unknown[] = [];
    const url = await serve(t, async (request, response) => {
      const exchange = exchanges[sent.length];
      const target = new URL(request.url ?? "", url);
      target.searchParams.sort();
      sent.push([`${request.method} ${target.pathname}${target.search}`, request.headers["x-stemedb-cluster"] ?? ""]);
      if (exchange?.meanwhile) await check(db, exchange.meanwhile);
      response.writeHead(exchange?.status ?? 400, exchange?.headers).end(exchange?.body);
    });
    const db = new Client(url, { readYourWrites: true });
    for (const call of calls) await check(db, call);
    assert.deepEqual(
      sent,
      exchanges.map(({ request, cluster }) => [request, cluster]),
    );
  });
}
