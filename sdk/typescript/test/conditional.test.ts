// Conditional writes through a writer.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { ChangedSinceError, Client, type Condition, Key } from "stemedb";
import { Cluster } from "./support/cluster.js";

const cluster = await Cluster.start({ size: 3 });
after(() => cluster.stop());

const key = await Key.fromSeed("07".repeat(32));
const db = new Client(cluster.urls);
const shop = db.writer("shop", { key });

async function text(subject: string, predicate: string): Promise<string | undefined> {
  return (await db.answer({ subject, predicate })).text;
}

/** A writer whose node gives these problems in turn. For `undefined`, the answer is lost. */
function scripted(...problems: ({ status: number; code: string; [member: string]: unknown } | undefined)[]) {
  const sent: { query: string; body: unknown }[] = [];
  const fetch = async (url: unknown, init?: RequestInit) => {
    if (init?.method !== "POST") return Response.json({ members: [] });
    sent.push({ query: new URL(String(url)).search, body: init.body });
    const problem = problems.shift();
    if (!problem) throw new Error("lost");
    return Response.json(problem, { status: problem.status, headers: { "X-Stemedb-Node": "a" } });
  };
  return { writer: new Client("http://127.0.0.1:1", { fetch }).writer("shop", { key }), sent };
}

test("of two replicas that race to claim a device, one gets it", async () => {
  const replicas = cluster.urls.slice(1).map((url) => new Client(url));
  for (let number = 0; number < 20; number++) {
    const subject = `device/${number}`;
    await shop.set(subject, "status", "free");
    const seen = await Promise.all(replicas.map((replica) => replica.answer({ subject, predicate: "status" })));

    const outcomes = await Promise.allSettled(
      replicas.map((replica, user) => {
        const rows = [
          { subject, predicate: "status", value: "taken" },
          { subject, predicate: "user", value: user },
        ];
        return replica.writer("shop", { key }).setMany(rows, { unchanged_since: seen[user]?.index });
      }),
    );

    const winner = outcomes.findIndex(({ status }) => status === "fulfilled");
    const lost = outcomes[1 - winner];
    assert.ok(lost?.status === "rejected" && lost.reason instanceof ChangedSinceError);
    assert.equal(await text(subject, "user"), String(winner));
  }
});

test("a conflict names its questions, and stores nothing", async () => {
  const { index } = await shop.set("kettle", "price", 20, { unchanged_since: 0 });
  await shop.unset("kettle", "price", { unchanged_since: index });

  const rows = ["stock", "price"].map((predicate) => ({ subject: "kettle", predicate, value: 3 }));
  await assert.rejects(shop.setMany(rows, { unchanged_since: index }), {
    name: "ChangedSinceError",
    code: "changed_since",
    message: /price/,
    questions: [{ subject: "kettle", predicate: "price" }],
    stored: [],
  });
  await assert.rejects(shop.unset("kettle", "price", { unchanged_since: 0 }), ChangedSinceError);
  assert.equal(await text("kettle", "stock"), "");
});

test("other sources never conflict, and other signers fail", async () => {
  const { index } = await shop.set("pan", "price", 20);
  await db.writer("market", { key }).set("pan", "price", 21);
  const replica = db.writer("shop", { key: await Key.generate() });
  await assert.rejects(replica.set("pan", "price", 22, { unchanged_since: index }), {
    code: "other_signer",
    stored: [],
  });

  assert.equal((await shop.set("pan", "price", 23, { unchanged_since: index })).counts, true);
});

test("a dated row is a new event", async () => {
  const set = () => shop.set("cup", "sizes", [1, 2], { timestamp: "2024", unchanged_since: 0 });
  assert.equal((await set()).counts, true);
  await assert.rejects(set(), ChangedSinceError);
});

test("a row that would not count stops all", async () => {
  const { index } = await shop.set("pot", "price", 20);
  const rows = [
    { subject: "pot", predicate: "sizes", value: [1, 2, 3] },
    { subject: "pot", predicate: "price", value: 18, timestamp: "2024" },
  ];
  await assert.rejects(shop.setMany(rows, { unchanged_since: index }), {
    name: "WriteError",
    code: "would_not_count",
    message: /^row 1 .*price/,
  });
  assert.equal(await text("pot", "sizes"), "");
});

test("it gets past a faster clock", async () => {
  const { index } = await shop.set("jug", "price", 20, { timestamp: Date.now() / 1000 + 50 });
  const rows = [
    { subject: "jug", predicate: "sizes", value: [1, 2] },
    { subject: "jug", predicate: "price", value: 21 },
    { subject: "jug", predicate: "price", value: 22 },
  ];

  const written = await shop.setMany(rows, { unchanged_since: index });
  assert.deepEqual(
    written.map(({ hashes, counts }) => counts && hashes.length),
    [2, 1, 1],
  );
  assert.equal(await text("jug", "price"), "22");
});

test("every try has the condition", async () => {
  const why_not = { reason: "slower_clock", detail: "behind", fix: "wait", wins_at: 2_000_000_000 };
  const behind = { status: 422, code: "would_not_count", lines: [{ line: 1, why_not }] };
  const { writer, sent } = scripted(undefined, behind, behind);
  await assert.rejects(writer.set("kettle", "price", 20, { unchanged_since: 0, cluster_id: "c" }), /behind/);

  assert.deepEqual(
    sent.map(({ query }) => query),
    Array(3).fill("?standing=true&unchanged_since=0&cluster_id=c"),
  );
  assert.equal(sent[0]?.body, sent[1]?.body);
  assert.notEqual(sent[1]?.body, sent[2]?.body);
});

test("a lost answer leaves the outcome open", async () => {
  const fetch = () => Promise.reject(new Error("lost"));
  const writer = new Client("http://127.0.0.1:1", { fetch, attempts: 1 }).writer("shop", { key });
  await assert.rejects(writer.set("kettle", "price", 20, { unchanged_since: 7 }), {
    code: "unreachable",
    message: /either all rows are stored or none/,
  });
});

test("an index of another cluster is refused", async () => {
  const { cluster_id = "" } = await db.request("get", "/v1/health");
  const { index } = await shop.set("lid", "price", 20, { unchanged_since: 0, cluster_id });

  const other = { unchanged_since: index, cluster_id: "0".repeat(cluster_id.length) };
  await assert.rejects(shop.unset("lid", "price", other), { code: "history_mismatch" });
});

test("it is never split", async () => {
  const set = (count: number) => shop.set("host", "ports", [...Array(count).keys()], { unchanged_since: 0 });
  await assert.rejects(set(513), { name: "ValidationError", code: "too_large" });
  assert.deepEqual(await shop.setMany([], { unchanged_since: 0 }), []);
  assert.equal((await set(512)).counts, true);
});

test("a bad condition sends nothing", async () => {
  const { writer, sent } = scripted();
  const indexes = [-1, 1.5, Number.NaN, "7", true, []].map((unchanged_since) => ({ unchanged_since }));
  for (const condition of [...indexes, { cluster_id: "c" }, { unchangedSince: 7 }]) {
    const write = writer.setMany([{ subject: "kettle", predicate: "price", value: 20 }], condition as Condition);
    await assert.rejects(write, { name: "ValidationError", message: /unchanged_since/ });
  }
  assert.deepEqual(sent, []);
});
