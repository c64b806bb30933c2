// Whatever hands on less than a whole response fails or warns if that has marks.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { Client, Memory } from "stemedb";
import { serve } from "./support/system.js";

/** Reads from a node that has two pages with some notes, and returns the warnings. */
async function warningsOf(t: TestContext, notes: string[], read: (db: Client) => AsyncIterable<unknown>) {
  const url = await serve(t, async (request, response) => {
    const next_cursor = request.url?.includes("cursor") ? undefined : "1";
    response.setHeader("X-Stemedb-Complete-From", request.url?.startsWith("/v1/export") ? "7.2" : []);
    response.end(`${JSON.stringify({ assertions: [], thinned: [{}], next_cursor, end: { notes, next_cursor } })}\n`);
  });

  const warnings: string[] = [];
  for await (const _ of read(new Client(url, { onWarning: (message) => warnings.push(message) })));
  return warnings;
}

test("the rows of a table fail at a mark, unless strict is false", async (t) => {
  const other = '"milk has expired", "tea" has no answer in any column';
  const marked = [
    "1 cell is empty because its history at that time has expired",
    "2 cells rest on only the newest 100000 claims",
  ];
  const strictly = (db: Client) => db.rows({});
  for (const note of marked) await assert.rejects(warningsOf(t, [other, note], strictly), { code: "incomplete_table" });
  assert.deepEqual(await warningsOf(t, [other], strictly), []);
  assert.deepEqual(await warningsOf(t, marked, (db) => db.rows({ strict: false })), []);
});

test("claims and exports warn that some have expired", async (t) => {
  const reads: [(db: Client) => AsyncIterable<unknown>, number][] = [
    [(db) => db.all(), 1],
    [(db) => db.all({}, { warn: false }), 0],
    [(db) => db.export(), 1],
    [(db) => db.export({ since: 6 }), 1],
    [(db) => db.export({ since: 7 }), 0],
  ];
  for (const [read, want] of reads) assert.equal((await warningsOf(t, [], read)).length, want, String(read));
});

test("a recall says that it has stopped early", async (t) => {
  for (const truncated of [false, true]) {
    const page = JSON.stringify({ hits: [], total: 9, truncated, next_cursor: "1" });
    const url = await serve(t, async (_, response) => void response.end(page));

    const found = await new Memory({ url }).recall("tea", { source: "chat" });
    assert.equal(found.warnings.length, Number(truncated));
  }
});
