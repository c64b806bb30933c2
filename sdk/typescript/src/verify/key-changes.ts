// Successions and revocations of signing keys, as docs/reference/signing.md defines them.
import { hexToBytes } from "@noble/hashes/utils.js";
import * as cbor from "../signing/cbor.js";
import * as fields from "../signing/fields.js";
import type { Schemas } from "../types.js";
import { verifySignature } from "./signatures.js";

/** The fields that hold a key, each with the field of its signature. */
const SIGNERS = {
  succession: { agent_id: "signature", successor: "successor_signature" },
  revocation: { agent_id: "signature" },
};

/**
 * Verifies a succession or revocation. It has no signatures if an administrator made it.
 * @throws ValidationError
 */
export async function verifyKeyChange(
  kind: keyof typeof SIGNERS,
  input: unknown,
): Promise<{ hash: string; signatures: number }> {
  const signers = Object.entries(SIGNERS[kind]);
  const keys = signers.map(([key]) => key);
  const signatures = signers.map(([, field]) => field);
  const signed = signatures.some((field) => field in Object(input));
  const point = kind === "revocation" ? ["after", "voids"] : [];
  const record = fields.members(input, [...keys, "timestamp", ...(signed ? signatures : [])], signed ? [] : point);
  const content = cbor.array(
    ...keys.map((key) => cbor.hex(fields.hex(record[key], key))),
    cbor.unsigned(fields.seconds(record.timestamp)),
  );
  const hash = cbor.hashContent(`stemedb 2026 ${kind} content v1`, content);
  for (const [key, field] of signed ? signers : []) {
    await verifySignature(fields.hex(record[key], key), hexToBytes(hash), fields.string(record[field], field));
  }
  return { hash, signatures: signed ? signers.length : 0 };
}

/** The keys that are one voice with a key. */
export function lineOf(key: string, successions: readonly Schemas["SuccessionContent"][]): Set<string> {
  const later = new Map(successions.map(({ agent_id, successor }) => [agent_id, successor]));
  const earlier = new Map(successions.map(({ agent_id, successor }) => [successor, agent_id]));
  const line = new Set([key]);
  for (const known of line) line.add(later.get(known) ?? key).add(earlier.get(known) ?? key);
  return line;
}
