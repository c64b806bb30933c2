// The client against three real nodes with authentication.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { createReadStream } from "node:fs";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { after, test } from "node:test";
import {
  type ClaimDraft,
  Client,
  cosign,
  encodeClaim,
  Key,
  signClaim,
  signEndorsement,
  signEpoch,
  signVote,
  sourceHash,
  type Value,
  verifyClaim,
  verifyExport,
  verifyReceipt,
} from "stemedb";
import { Cluster } from "./support/cluster.js";
import { program } from "./support/paths.js";
import { run, temporaryFolder } from "./support/system.js";

const cluster = await Cluster.start({ size: 3, auth: true, flags: ["--defense=off"] });
after(() => cluster.stop());
const db = new Client(cluster.urls, { apiKey: cluster.apiKey, readYourWrites: true });
const [key, other] = [await Key.generate(), await Key.generate()];
const predicate = "size";
const claimOf = (subject: string, value: Value, more?: Partial<ClaimDraft>) =>
  signClaim(key, { subject, predicate, value, source: "survey", ...more });

test("a node agrees on the hashes of arbitrary claims, and they verify when read back", async () => {
  const characters = [...'e\u0301\u0323<&"\\\u2028ﬁ\u212b😀\u1100\u1161\u0897\u1acf\u{105d2}\u0307\u{16d67}'];
  const claims = [];
  for (let seed = 0; seed < 300; seed++) {
    const random = createHash("sha512").update(String(seed)).digest();
    const text = [...random.subarray(32, 44)].map((byte) => characters[byte % characters.length]).join("");
    const nearHalf = (random.readInt16BE() >> 3) * 2 ** ((random.readUInt8(2) % 36) - 28);
    const value = [text, nearHalf, random.readFloatBE() || 0, random.readDoubleBE() || 0][seed % 4] ?? 0;
    const vector = [random.readFloatBE(8) || 0, random.readInt32BE(12) / 1e9, -1e-60, 7.038531e-26];
    claims.push(await claimOf(`any/${text}`, value, { vector, source_metadata: { [text]: value, 10: 0, 9: [null] } }));
  }
  const hashes = claims.map((claim) => encodeClaim(claim).hash);
  assert.deepEqual(
    (await db.assertBatch(claims)).results.map(({ hash, code }) => code ?? hash),
    hashes,
  );
  const read = [];
  for await (const claim of db.all({ subject: "any/*" })) read.push(await verifyClaim(claim));
  assert.deepEqual(read.sort(), hashes.sort());
});

test("claims are corrected, retracted and restored, by short hashes too", async () => {
  const values = async () => (await db.query({ subject: "dock" })).assertions.map(({ object }) => object.value);
  const first = await db.assert(await claimOf("dock", 1));
  const { hash } = await db.correct(key, await claimOf("dock", 2), first.hash.slice(0, 12), {
    reason: "re\u0301vise\u0301",
  });
  for (let round = 0; round < 3; round++) {
    await db.retract(key, hash.slice(0, 12));
    assert.deepEqual(await values(), []);
    await db.restore(key, hash);
    assert.deepEqual(await values(), [2]);
  }
  assert.ok((await db.trace(first.hash)).edges.length > 0);
  assert.equal((await db.assert(await cosign(other, await db.get(hash)))).status, "cosigned");
});

test("questions are settled and reopened", async () => {
  const question = { subject: "pier", predicate };
  await db.assertBatch([await claimOf("pier", 0), await claimOf("pier", 5, { source: "blog" })]);
  assert.ok((await db.conflicts()).questions.some(({ subject }) => subject === "pier"));
  assert.equal((await db.conflicts({ subject: "pier", settled: false, sort: "dissent" })).total, 1);
  await db.settle({ ...question, value: 0, reason: "measured" });
  assert.equal((await db.layered(question)).settled?.value.value, 0);
  assert.equal((await db.decisions()).decisions.length, 1);
  await db.reopen({ ...question, reason: "in doubt" });
  assert.equal((await db.skeptic(question)).settled, undefined);
  const late = { ...question, value: 1, reason: "late" };
  await assert.rejects(db.settle({ ...late, last_decision: 0 }), { code: "decision_outdated" });
  await assert.rejects(db.settle({ ...late, unchanged_since: 1 }), { code: "changed_since" });
  await db.settle({ ...late, last_decision: (await db.answer(question)).last_decision });
  assert.equal((await db.decisionReport({ limit: 1 })).decisions, 1);
  const { decisions } = await db.decisionHistory(question);
  assert.deepEqual(
    decisions.map(({ reason }) => reason),
    ["late", "in doubt", "measured"],
  );
  await db.settle({ ...question, value: 1, also: [{ value: 2 }, { value: 3, denied: true }], reason: "a list" });
  assert.equal((await db.answer(question)).text, "1, 2, not 3");

  const end = new Date("2090-03-01");
  for (const valid_until of [end, "2090-03", end.getTime() / 1000]) {
    await db.settle({ ...late, reason: `until ${valid_until}`, valid_until });
    assert.equal((await db.answer(question)).settled?.valid_until, end.getTime() / 1000);
  }
  await assert.rejects(db.settle({ ...late, valid_until: new Date("soon") }), { code: "invalid_field" });
  assert.equal((await db.decisions({ ends_before: "2090-04" })).decisions.length, 1);
  assert.equal((await db.decisions({ ends_before: "2090-02" })).decisions.length, 0);
});

test("things are found without their names", async () => {
  const subject = "Tugboat 50%/a";
  const since = String(Math.floor(Date.now() / 1000) - 1);
  await db.assert(await claimOf(subject, 150, { predicate: "price", source: "list", vector: Float32Array.of(1, 0.1) }));
  const answers = {
    search: await db.search({ q: "tugbaot" }),
    searchByVector: await db.searchByVector([1, 0]),
    find: await db.find({ where: ["price<200", "price>100"] }),
    directory: await db.directory(),
    subjects: await db.subjects({ prefix: "Tug" }),
    impact: await db.impact(sourceHash("list")),
    bySource: await db.query({ source: "list" }),
    diff: await db.diff({ from: since, subject: "Tug*" }),
    feed: await db.feed({ since, limit: 1000 }),
    watch: await firstOf(db.watch({ since, predicate: "price" })),
    suggestions: (await db.skeptic({ subject: subject.toLowerCase(), predicate: "price" })).did_you_mean,
    warnings: (await db.assert(await claimOf(subject.toUpperCase(), 1))).warnings,
    lint: await db.lint({ kind: "near_subjects", limit: 1000 }),
  };
  for (const [name, answer] of Object.entries(answers)) assert.ok(JSON.stringify(answer)?.includes(subject), name);
  assert.deepEqual(
    (await db.sourceReport({ source: "list", predicate: "price" })).sources.map((source) => source.claims),
    [1],
  );
  assert.deepEqual(
    (await db.describe(subject)).answers.map((entry) => entry.predicate),
    ["price"],
  );
});

async function firstOf<T>(items: AsyncIterable<T>): Promise<T | undefined> {
  for await (const item of items) return item;
  return undefined;
}

test("receipts and an export of every kind of entry verify, here and with stemectl", async () => {
  const epoch = await db.epoch(await signEpoch(key, { name: "second edition" }));
  const { hash } = await db.assert(await claimOf("buoy", 3, { epoch: epoch.hash, source_metadata: { note: "<é>" } }));
  await db.vote(await signVote(other, { assertion_hash: hash, weight: 0.3 }));
  await db.endorse(await signEndorsement(key, { endorsed: other.agentId, weight: 1 }));
  await db.registerSource({ content: "survey", title: "The survey" });
  await db.setAlias({ alias: "marker", canonical: "buoy" });
  await db.describePredicate({ name: predicate, aliases: ["extent"] });
  await db.settle({ subject: "buoy", predicate, value: 3, reason: "measured" });
  assert.equal((await db.source(sourceHash("survey"))).title, "The survey");
  assert.equal((await db.trust(key.agentId)).endorses.length, 1);
  assert.ok((await db.predicates()).predicates.some(({ description }) => description?.name === predicate));

  const { receipt } = await db.query({
    subject: "marker",
    predicate: "extent",
    lens: "votes",
    agent_id: key.agentId,
    receipt: true,
  });
  assert.ok(receipt);
  assert.deepEqual(await verifyReceipt(receipt, await db.nodeKeys()), {
    claims: 1,
    votes: 1,
    signatures: 1,
    legacy: 0,
    ownerless: 0,
  });
  await assert.rejects(verifyReceipt(receipt, [key.agentId]), /not a key of the cluster/);

  const file = join(temporaryFolder(), "export.ndjson");
  await writeFile(file, db.export());
  const { digest } = await verifyExport(createReadStream(file, { highWaterMark: 500 }));
  assert.ok((await run(program("stemectl"), ["verify", file])).includes(digest));
});

test("a table has a row for each entity", async () => {
  await db.assertBatch([await claimOf("pier/a", 3), await claimOf("pier/b", 9), await claimOf("pier/c", 1)]);
  const seen = [];
  for await (const { row, end } of db.table({
    subject: "pier/",
    where: ["size=[3, 9, 1]", "!size<2"],
    sort: "-size",
  })) {
    if (row) seen.push(row.subject, row.cells[predicate]?.value);
    if (end) seen.push(end.total);
  }
  assert.deepEqual(seen, ["pier/b", 9, "pier/a", 3, 2]);
  let csv = "";
  for await (const bytes of db.tableFile({ subject: "pier/b", format: "csv" })) csv += Buffer.from(bytes);
  assert.equal(csv, `subject,${predicate}\npier/b,9\n`);
  assert.equal((await db.verdicts({ subject: "pier/" })).counts.single_source, 3);
  assert.equal((await db.verdicts({ subject: "pier/", by: predicate })).group_count, 3);
  assert.equal((await db.diff({ subject: "pier/b", predicate, steps: true })).steps?.[0]?.answer.text, "9");
  const [step] = (await db.diff({ subject: "pier/b", predicate, steps: true })).steps ?? [];
  assert.equal((await db.answer({ subject: "pier/b", predicate, since: true })).since, step?.at);
  await assert.rejects(db.retractSource("no such feed/*", "spam"), /no source has a name that begins/);
});

for (const sort of [undefined, "state"]) {
  test(`a loop over rows or matches may change those that it has read, by ${sort ?? "name"}`, async () => {
    const query = { subject: `berth/${sort}/`, sort, limit: 2 };
    const berths = ["a", "b", "c", "d", "e"].map((name) => query.subject + name);
    const writer = db.writer("harbour", { key, source_class: "Observational" });
    for (const berth of berths) await writer.set(berth, "state", "free");

    const rows = [];
    for await (const { subject } of db.rows({ ...query, where: ["state=free"] })) {
      rows.push(subject);
      await writer.set(subject, "state", "taken");
    }
    const matches = [];
    for await (const page of db.findPages({ ...query, where: ["state=taken"] })) {
      for (const { subject } of page.matches) {
        matches.push(subject);
        await writer.set(subject, "state", "closed");
      }
    }
    assert.deepEqual([rows, matches], [berths, berths]);
  });
}

test("a watch of all events has retractions", async () => {
  const question = { subject: "buoy", predicate: "depth" };
  const signer = await Key.generate();
  const { hash, index } = await db.assert(await signClaim(signer, { ...question, value: 4, source: "chart" }));
  await db.retract(signer, hash);
  const watch = db.watch({ subject: "buoy", events: "all", after: String(index) });
  const { value } = await watch.next();
  await watch.return(undefined);
  assert.deepEqual([value?.event?.kind, value?.event?.questions], ["supersession", [question]]);
});

test("a watch reads an answer of several megabytes", async () => {
  const text = "x".repeat(3 * 2 ** 20);
  const event = `id: 7\nevent: resolution\ndata: ${JSON.stringify({ after: { answer: { text } } })}\n\n`;
  const body = new ReadableStream({
    start(stream) {
      for (const part of [event.slice(0, -10), event.slice(-10)]) stream.enqueue(new TextEncoder().encode(part));
    },
  });
  const client = new Client(cluster.urls, { fetch: async () => new Response(body) });
  for await (const { resolution } of client.watch({ subject: "s", predicate: "p", lens: "skeptic", after: "1" })) {
    assert.equal(resolution?.after.answer?.text, text);
    break;
  }
});

test("writes and a watch go on when the leader that they use is killed", async () => {
  const leader = await cluster.leader();
  const client = new Client([leader.url, ...cluster.urls], { apiKey: cluster.apiKey });
  const { index } = await client.assert(await claimOf("counter", 0));
  const seen = [];
  for await (const { event } of client.watch({ subject: "counter", after: String(index - 1) })) {
    if (seen.push(event?.assertion?.object.value) === 6) break;
    if (seen.length === 3) await leader.kill();
    await client.assert(await claimOf("counter", seen.length));
  }
  assert.deepEqual(seen, [0, 1, 2, 3, 4, 5]);
});

test("each kind of value is read back as it was meant, or refused by name", async () => {
  class Money {}
  class Day extends Date {}
  enum Size {
    Large = 3,
  }
  enum Field {
    Size = "size",
  }
  const cases: [given: unknown, wanted: string | number | boolean | RegExp][] = [
    [Size.Large, 3],
    [Field.Size, "size"],
    [false, false],
    [-0, 0],
    [6.02e23, 6.02e23],
    [2 ** 53, 2 ** 53],
    [new Day("2024-03-01T02:00:00.5+02:00"), "2024-03-01T00:00:00.5Z"],
    [new Date(Number.NaN), /valid Date/],
    [Number.NaN, /finite/],
    [7310554420917760013n, /not BigInt/],
    [new Money(), /not Money/],
    [new (class Tag extends String {})("price"), /not Tag/],
    [new Set([1]), /not Set/],
    [new Float32Array([19.99]), /not Float32Array/],
    [[null], /not null/],
  ];

  const shop = db.writer("kinds of values", { key: await Key.generate() });
  for (const [at, [given, wanted]] of cases.entries()) {
    const question = { subject: `kind of value ${at}`, predicate: Field.Size };
    const written = shop.set(question.subject, question.predicate, given as Value);
    await (wanted instanceof RegExp ? assert.rejects(written, wanted) : written);

    const { assertions } = await db.query({ ...question, limit: Size.Large });
    assert.deepEqual(
      assertions.map(({ object }) => object.value),
      wanted instanceof RegExp ? [] : [wanted],
    );
  }
});
