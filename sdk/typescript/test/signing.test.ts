// What only JavaScript can get wrong. The rest is in the conformance set.
import assert from "node:assert/strict";
import { generateKeyPairSync } from "node:crypto";
import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { type ClaimDraft, encodeClaim, Key, parseJson, signClaim, solveWork, verifyClaim, verifyExport } from "stemedb";
import { Keyring, loadKey, saveKey } from "stemedb/node";
import { temporaryFolder } from "./support/system.js";

const key = await Key.generate();
const draft = { subject: "s", predicate: "p", value: 1, source: "survey" };

test("input that JSON would alter is refused, not signed", async () => {
  const cyclic: Record<string, unknown> = {};
  cyclic.self = cyclic;
  const cases: [object, string][] = [
    [{ value: Number.NaN }, "number_not_finite"],
    [{ value: null }, "object_invalid"],
    [{ value: 1n }, "object_invalid"],
    [{ value: [1] }, "object_invalid"],
    [{ value: "😀".slice(0, 1) }, "invalid_json"],
    [{ value: "x".repeat(64_000) }, "too_large"],
    [{ source: "" }, "missing_field"],
    [{ sourceClass: "Expert" }, "unknown_field"],
    [{ timestamp: new Date("never") }, "invalid_field"],
    [{ vector: new Array(2) }, "invalid_field"],
    ...[Number.NaN, 1n, new Map(), [undefined], cyclic].map((member): [object, string] => [
      { source_metadata: { member } },
      "source_metadata_invalid",
    ]),
  ];
  for (const [change, code] of cases)
    await assert.rejects(signClaim(key, { ...draft, ...change } as ClaimDraft), { code });
});

test("a signed claim does not share memory with its draft", async () => {
  const source_metadata = { page: 1 };
  const claim = await signClaim(key, { ...draft, source_metadata });
  source_metadata.page = 2;
  assert.equal(await verifyClaim(claim), encodeClaim(claim).hash);
});

test("parseJson refuses what readers would disagree on", () => {
  assert.throws(() => parseJson('{"a":{"b":1},"\\u0061":2}'), { code: "duplicate_field" });
  assert.throws(() => parseJson('{"source_metadata":{"id":[9007199254740993]}}'), { code: "source_metadata_invalid" });
  const harmless = { a: [{ a: '"a":{' }, { a: "\n".repeat(2 ** 20) }] };
  assert.deepEqual(parseJson(JSON.stringify(harmless)), harmless);
});

test("an export with an endless line is refused", async () => {
  const endless = new ReadableStream({ pull: (stream) => stream.enqueue(new Uint8Array(2 ** 16)) });
  await assert.rejects(verifyExport(endless), /line 1: longer than/);
});

test("a proof of work can be cancelled", async () => {
  await assert.rejects(solveWork(key.agentId, 1, 60, AbortSignal.timeout(1)), { name: "TimeoutError" });
});

test("a keyring makes one private file for a name, however many ask at once", async () => {
  const keyring = new Keyring(join(temporaryFolder(), "keys"));
  const keys = await Promise.all(Array.from({ length: 8 }, () => keyring.key("../Zoë 😀")));
  assert.equal(new Set(keys.map(({ agentId }) => agentId)).size, 1);
  assert.match(readdirSync(keyring.folder).join(), /^---zo----[0-9a-f]{16}\.pem$/);
  assert.equal(statSync(keyring.path("../Zoë 😀")).mode & 0o777, 0o600);
});

test("a key file is never overwritten, and other kinds of key are refused", async () => {
  const path = join(temporaryFolder(), "agent.pem");
  await saveKey(path, key);
  await assert.rejects(saveKey(path, await Key.generate()), { code: "EEXIST" });
  assert.equal((await loadKey(path)).agentId, key.agentId);
  const other = generateKeyPairSync("x25519").privateKey.export({ type: "pkcs8", format: "pem" });
  for (const text of ["", String(other)]) await assert.rejects(Key.fromPem(text), { code: "key_invalid" });
});
