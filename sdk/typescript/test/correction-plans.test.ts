import assert from "node:assert/strict";
import { test } from "node:test";
import { Client, Key, signClaim, VerificationError } from "stemedb";

const WRONG = "a".repeat(64);

test("a plan that changes more than the correction leaves open is not signed", async () => {
  const key = await Key.generate();
  const right = await signClaim(key, { subject: "shed", predicate: "colour", value: "teal", source: "paint log" });
  const { timestamp, source_class, confidence, source_hash } = right;
  const faults: [object, string][] = [
    [{ timestamp: timestamp + 200_000 }, WRONG],
    [{ source_class: "Regulatory" }, WRONG],
    [{ confidence: 0.5 }, WRONG],
    [{ source_hash: "b".repeat(64) }, WRONG],
    [{ marks: { denies: true } }, WRONG],
    [{ of: 1 }, WRONG],
    [{}, "c".repeat(64)],
  ];

  for (const [change, hash] of faults) {
    const claims = [{ of: 0, timestamp, source_class, confidence, source_hash, ...change }];
    let requests = 0;
    const fetch = async () => {
      requests++;
      return Response.json({ claims, withdrawn: [{ hash }], index: 1 });
    };
    await assert.rejects(new Client("http://127.0.0.1:1", { fetch }).correct(key, right, WRONG), VerificationError);
    assert.equal(requests, 1);
  }
});
