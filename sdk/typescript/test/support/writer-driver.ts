// Makes the calls that tests/writers asks for, one for each line of JSON. The argument is the seconds by which the
// clock is wrong.
import { createInterface } from "node:readline";
import { type ClaimDraft, Client, Key, StemeDBError, signClaim, WriteError } from "stemedb";

interface Call {
  do: string;
  url: string;
  seed: string;
  source: string;
  rows: [ClaimDraft];
  hashes: [string];
}

const offsetMs = 1000 * Number(process.argv[2]);
const trueNow = Date.now;
Date.now = () => trueNow() + offsetMs;
globalThis.Date = new Proxy(Date, {
  construct: (target, given) => Reflect.construct(target, given.length > 0 ? given : [Date.now()]),
});

async function perform(db: Client, key: Key, call: Call): Promise<object[]> {
  const source_class = "Observational";
  const writer = db.writer(call.source, { source_class, key });
  if (call.do === "retract") return [await db.retract(key, call.hashes[0])];
  if (call.do === "set_many") return writer.setMany(call.rows);

  const { subject, predicate, value, ...options } = call.rows[0];
  if (call.do === "set") return [await writer.set(subject, predicate, value, options)];
  if (call.do === "unset") return [await writer.unset(subject, predicate, options)];

  const sign = (row: ClaimDraft) => signClaim(key, { ...row, source: call.source, source_class });
  if (call.do === "assert") return [await db.assert(await sign(call.rows[0]))];
  if (call.do === "correct") return [await db.correct(key, await sign(call.rows[0]), call.hashes)];
  return (await db.assertBatch(await Promise.all(call.rows.map(sign)))).results;
}

function failure(error: unknown): object {
  if (!(error instanceof StemeDBError)) throw error;
  return { code: error.code, message: error.message, stored: error instanceof WriteError ? error.stored : [] };
}

const clients = new Map<string, Client>();
const keys = new Map<string, Key>();
let warnings = 0;
for await (const line of createInterface({ input: process.stdin })) {
  const call: Call = JSON.parse(line);
  const db = clients.get(call.url) ?? new Client(call.url, { onWarning: () => warnings++ });
  clients.set(call.url, db);
  const key = keys.get(call.seed) ?? (await Key.fromSeed(call.seed));
  keys.set(call.seed, key);

  warnings = 0;
  const reply = await perform(db, key, call).then((results) => ({ results }), failure);
  console.log(JSON.stringify({ ...reply, warnings }));
}
