// Runs sdk/conformance. It uses nothing of Node, so that the same code runs in a browser.
import { bytesToHex, hexToBytes } from "@noble/hashes/utils.js";
import * as sdk from "stemedb";

type Kind = "assertion" | sdk.EntryKind;

interface Cases {
  vectors: {
    kind: Kind;
    input: sdk.SignedClaim;
    seeds: string[];
    signature_version: 1 | 2;
    content: string;
    hash: string;
    message: string;
    signatures: { agent_id: string; signature: string }[];
  };
  signatures: { agent_id: string; message: string; signature: string; verdict: string };
  refusals: { kind: Kind; input: sdk.SignedClaim; code: string };
  work: { agent_id: string; nonce: number; timestamp: number; bits: number };
  exports: { text: string; valid: boolean; digest?: string };
  receipts: { receipt: sdk.Schemas["Receipt"]; node_keys: sdk.Schemas["NodeKeysResponse"]; valid: boolean };
  answers: {
    claims: { seed: string; input: sdk.SignedClaim }[];
    questions: { route: "/v1/query"; parameters: sdk.Query<"/v1/query">; expect: unknown }[];
  };
}

/** Throws unless the values are equal, except that objects in `actual` may have more members. */
function expect(actual: unknown, expected: unknown, path = "result"): void {
  if (typeof expected !== "object" || expected === null) {
    if (actual !== expected) throw new Error(`${path} is ${JSON.stringify(actual)}, want ${JSON.stringify(expected)}`);
    return;
  }
  if (Array.isArray(expected)) expect(Object(actual).length, expected.length, `${path}.length`);
  for (const [name, member] of Object.entries(expected)) expect(Object(actual)[name], member, `${path}.${name}`);
}

const verdictOf = (verification: Promise<unknown>) =>
  verification.then(
    () => "valid",
    (error) => error.code ?? String(error),
  );

const checks: { [Name in keyof Cases]: (given: Cases[Name], url: string) => Promise<void> } = {
  async vectors({ kind, input, seeds, signature_version: version, message, signatures, ...expected }) {
    const { content, hash } = kind === "assertion" ? sdk.encodeClaim(input) : sdk.encodeEntry(kind, input);
    expect(bytesToHex(content), expected.content, "content");
    expect(hash, expected.hash, "hash");
    for (const [i, seed] of seeds.entries()) {
      const key = await sdk.Key.fromSeed(seed);
      expect({ agent_id: key.agentId, signature: bytesToHex(await key.sign(hexToBytes(message))) }, signatures[i]);
    }
    const verify = (entry: sdk.SignedClaim) =>
      kind === "assertion"
        ? sdk.verifyClaim(
            { ...entry, signatures: signatures.map((each) => ({ ...each, version })) },
            { acceptLegacy: true },
          )
        : sdk.verifyEntry(kind, { ...entry, ...signatures[0] });
    expect(await verify(input), hash);
    const changed = version === 1 ? { ...input, subject: "other" } : { ...input, timestamp: input.timestamp + 1 };
    expect(await verdictOf(verify(changed)), "signature_invalid");
  },

  async signatures({ agent_id, message, signature, verdict }) {
    expect(await verdictOf(sdk.verifySignature(agent_id, hexToBytes(message), signature)), verdict);
  },

  async refusals({ kind, input, code }) {
    expect(await verdictOf(kind === "assertion" ? sdk.verifyClaim(input) : sdk.verifyEntry(kind, input)), code);
  },

  async work({ agent_id, nonce, timestamp, bits }) {
    expect(sdk.workBits({ agentId: agent_id, nonce: BigInt(nonce), timestamp }), bits);
  },

  async exports({ text, valid, digest }) {
    const verification = sdk.verifyExport(new Blob([text]).stream());
    if (valid) expect(await verification, { digest });
    else expect(await verdictOf(verification), "verification_failed");
  },

  async receipts({ receipt, node_keys, valid }) {
    const verification = sdk.verifyReceipt(receipt, node_keys);
    if (valid) expect(await verification, { claims: receipt.statement.claims.length });
    else expect(await verdictOf(verification), "verification_failed");
  },

  async answers({ claims, questions }, url) {
    const db = new sdk.Client(url);
    for (const { seed, input } of claims) await db.assert(await sdk.cosign(await sdk.Key.fromSeed(seed), input));
    for (const question of questions) {
      expect(await db.request("get", question.route, { query: question.parameters }), question.expect, question.route);
    }
  },
};

/** Runs the cases of one file, given as its text, and describes those that fail. */
export async function failuresOf(file: string, text: string, url: string): Promise<string[]> {
  const check = checks[file.replace(".json", "") as keyof Cases];
  const cases = JSON.parse(text);
  if (!check || cases.length === 0) return [`${file} has no cases that this runner knows`];
  const failures: string[] = [];
  for (const given of cases) await check(given, url).catch((error) => failures.push(`${given.name}: ${error}`));
  return failures;
}
