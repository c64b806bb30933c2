// What is particular to the writer in TypeScript. tests/writers checks what all SDKs share.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Client, Key, type SignedClaim } from "stemedb";

const key = await Key.fromSeed("07".repeat(32));

/** A client whose node accepts some requests, and then is gone. */
function fakeNode(requests: number) {
  const sent: (SignedClaim & { source: string })[][] = [];
  const fetch = async (_url: unknown, init?: RequestInit) => {
    if (sent.length === requests) throw new Error("gone");
    const claims = JSON.parse(String(init?.body));
    sent.push(claims);
    return Response.json({ index: 1, results: claims.map(() => ({ status: "created" })) });
  };
  return { db: new Client("http://127.0.0.1:1", { fetch, attempts: 1 }), sent };
}

test("the key comes from the environment, and is never made", async () => {
  const { db, sent } = fakeNode(1);
  process.env.STEMEDB_SIGNING_KEY = "";
  assert.throws(() => db.writer("shop"), /STEMEDB_SIGNING_KEY/);

  process.env.STEMEDB_SIGNING_KEY = "no key";
  await assert.rejects(db.writer("shop").set("kettle", "price", 20), { code: "key_invalid" });

  process.env.STEMEDB_SIGNING_KEY = "07".repeat(32);
  await db.writer("shop").set("kettle", "price", 20);
  const [claim] = sent.flat();
  assert.deepEqual([claim?.source, claim?.signatures[0]?.agent_id], ["shop", key.agentId]);
});

test("all forms of a time give one claim, and others are refused", async () => {
  const { db, sent } = fakeNode(4);
  const shop = db.writer("shop", { key });
  const due = new Date("2024-03-01");
  const first = await shop.set("bill", "due", due, { timestamp: 1709251200.5, valid_from: "2024-03-01" });
  assert.equal(sent[0]?.[0]?.object.value, "2024-03-01T00:00:00Z");

  for (const form of ["2024-03", "2024-03-01T02:00:00+02:00", due]) {
    assert.equal((await shop.set("bill", "due", due, { timestamp: form, valid_from: form })).hash, first.hash);
  }
  for (const valid_until of ["soon", "2024-02-30", "2024-03-01T10:00:00", new Date(Number.NaN)]) {
    await assert.rejects(shop.set("bill", "due", due, { valid_until }), { field: "valid_until" });
  }
});

test("a failed request names the rows before it", async () => {
  const { db, sent } = fakeNode(1);
  const rows = ["a", "b"].map((subject) => ({ subject, predicate: "ports", value: [...Array(600).keys()] }));
  await assert.rejects(db.writer("scan", { key }).setMany(rows), {
    name: "WriteError",
    code: "unreachable",
    stored: [0],
  });
  assert.equal(sent[0]?.length, 600);
});

test("an unchecked row goes to the next node", async () => {
  const results = [
    { status: "created", counts: false, why_not: { reason: "unchecked" } },
    { status: "exists", counts: true },
  ];
  const ports: string[] = [];
  const fetch = async (url: unknown) => {
    ports.push(new URL(String(url)).port);
    return Response.json({ index: 1, results: [results.shift()] });
  };

  const db = new Client(["http://127.0.0.1:1", "http://127.0.0.1:2"], { fetch });
  const written = await db.writer("shop", { key }).set("kettle", "price", 20);
  assert.equal(written.counts, true);
  assert.deepEqual(ports, ["1", "2"]);
});
