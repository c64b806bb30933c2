import { Point, verifyAsync } from "@noble/ed25519";
import { hexToBytes, utf8ToBytes } from "@noble/hashes/utils.js";
import { asSubmitted, encodeClaim, type SignedClaim } from "../signing/claim.js";
import { type EntryKind, encodeEntry } from "../signing/entries.js";
import * as fields from "../signing/fields.js";
import type { Schemas } from "../types.js";

/** Signatures that nodes refuse today, but that old data may hold. */
export interface VerifyOptions {
  /** Accept version 1, which does not cover the value of a claim. */
  acceptLegacy?: boolean;
  /** Accept keys that anybody can sign for. */
  acceptOwnerless?: boolean;
}

/** Exports and receipts report such signatures instead of failing. */
export const STORED: VerifyOptions = { acceptLegacy: true, acceptOwnerless: true };

export interface SignatureCounts {
  signatures: number;
  /** How many are of version 1, which does not cover the value of a claim. */
  legacy: number;
  /** How many are by keys that anybody can sign for, and so prove nothing. */
  ownerless: number;
}

export function countSignature(counts: SignatureCounts, signature: { agent_id: string; version?: number }): void {
  counts.signatures++;
  if (signature.version === 1) counts.legacy++;
  if (isOwnerless(signature.agent_id)) counts.ownerless++;
}

const MAX_SIGNATURES = 16;
const FIELD_PRIME = 2n ** 255n - 19n;
const ORDER_8_Y = 0x05fc536d880238b13933c6d305acdfd5f098eff289f4c345b027b2c28f95e826n;

/** Whether an id encodes a point of small order, or is not canonical. */
export function isOwnerless(agentId: string): boolean {
  const y = BigInt.asUintN(
    255,
    hexToBytes(agentId).reduceRight((sum, byte) => (sum << 8n) | BigInt(byte), 0n),
  );
  return y <= 1n || y >= FIELD_PRIME - 1n || y === ORDER_8_Y || y === FIELD_PRIME - ORDER_8_Y;
}

function isOwned(agentId: string): boolean {
  try {
    return !Point.fromHex(agentId).isSmallOrder();
  } catch {
    return false; // not a point of the curve
  }
}

async function holdsNatively(publicKey: Uint8Array, message: Uint8Array, signature: Uint8Array): Promise<boolean> {
  try {
    const key = await crypto.subtle.importKey("raw", new Uint8Array(publicKey), "Ed25519", false, ["verify"]);
    return await crypto.subtle.verify("Ed25519", key, new Uint8Array(signature), new Uint8Array(message));
  } catch {
    return false; // this runtime refuses the key, or has no Ed25519
  }
}

/**
 * Verifies an Ed25519 signature by the rules of ZIP 215, as every node does.
 * @throws ValidationError with the code `signature_invalid` or `agent_ownerless`
 */
export async function verifySignature(
  agentId: string,
  message: Uint8Array,
  signature: string,
  options: VerifyOptions = {},
): Promise<void> {
  const publicKey = hexToBytes(fields.hex(agentId, "agent_id"));
  const bytes = hexToBytes(fields.hex(signature, "signature", 64, "signature_invalid"));
  if (!options.acceptOwnerless && isOwnerless(agentId)) {
    fields.refuse("agent_ownerless", "agent_id", "anybody can sign for this key; use a key pair of your own");
  }
  // Web Crypto is much faster but stricter: ZIP 215 accepts all that it accepts, and a little more.
  if (await holdsNatively(publicKey, message, bytes)) return;
  if (await verifyAsync(bytes, message, publicKey, { zip215: true })) return;
  fields.refuse("signature_invalid", "signature", `not a signature of ${agentId} over this content`);
}

/**
 * Verifies a claim, as it is sent or as an answer shows it, and returns its hash.
 * @throws ValidationError
 */
export async function verifyClaim(claim: SignedClaim | Schemas["Assertion"], options?: VerifyOptions): Promise<string> {
  const hash = await verifySubmission(asSubmitted(claim), options);
  if ("hash" in claim && claim.hash !== hash) fields.refuse("hash_invalid", "hash", `the content has the hash ${hash}`);
  return hash;
}

/** Like {@link verifyClaim}, but only for the form that is sent. */
export async function verifySubmission(input: unknown, options: VerifyOptions = {}): Promise<string> {
  const { claim, hash } = encodeClaim(input);
  for (const { agent_id, signature, version } of readSignatures((input as fields.Fields).signatures, options)) {
    const message = version === 1 ? utf8ToBytes(`${claim.subject}:${claim.predicate}`) : hexToBytes(hash);
    await verifySignature(agent_id, message, signature, options);
  }
  return hash;
}

/** Verifies the signatures that remain of an erased record, and returns its hash. */
export async function verifyTombstone(input: unknown): Promise<string> {
  const tombstone = fields.members(input, ["of", "hash", "timestamp", "signatures"], ["supersedes", "type"]);
  const hash = fields.hex(tombstone.hash, "hash");
  const kind = fields.string(tombstone.of, "of");
  const ofClaim = kind === "assertion" || kind === "cosignature";
  const signatures = readSignatures(tombstone.signatures, { acceptLegacy: ofClaim });
  if (!ofClaim && (signatures.length > 1 || !["vote", "supersession", "epoch"].includes(kind))) {
    fields.refuse("invalid_field", "of", "the signatures do not fit a tombstone of this kind");
  }
  for (const { agent_id, signature, version } of signatures) {
    // Version 1 signed the erased names.
    if (version === 2 && !isOwnerless(agent_id)) await verifySignature(agent_id, hexToBytes(hash), signature);
  }
  return hash;
}

function readSignatures(input: unknown, options: VerifyOptions) {
  const refuse = (code: string, detail: string) => fields.refuse(code, "signatures", detail);
  const signatures = fields.list(input, "signatures", "too_many_signatures", MAX_SIGNATURES).map((item) => {
    const given = fields.members(item, ["agent_id", "signature"], ["timestamp", "version"]);
    const version = given.version ?? 2;
    if (version !== 1 && version !== 2) refuse("signature_version_unsupported", "sign with version 2");
    if (version === 1 && !options.acceptLegacy) refuse("signature_v1_disabled", "version 1 does not cover the value");
    return {
      agent_id: fields.hex(given.agent_id, "agent_id"),
      signature: fields.string(given.signature, "signature"),
      version,
    };
  });
  const distinct = (field: "agent_id" | "version") => new Set(signatures.map((signature) => signature[field])).size;
  if (signatures.length === 0) refuse("unsigned", "the claim has no signature");
  if (distinct("version") > 1) refuse("signature_versions_mixed", "sign with version 2 only");
  if (distinct("agent_id") < signatures.length) refuse("duplicate_signer", "an agent has signed twice");
  return signatures;
}

/**
 * Verifies a vote, endorsement, epoch or supersession, and returns its hash.
 * @throws ValidationError
 */
export async function verifyEntry(kind: EntryKind, entry: unknown, options: VerifyOptions = {}): Promise<string> {
  const { hash } = encodeEntry(kind, entry);
  const { agent_id, endorsed, signature } = entry as { agent_id: string; endorsed?: string; signature?: string };
  const tolerated = (agentId: string) => options.acceptOwnerless && isOwnerless(agentId);
  if (endorsed && ![agent_id, endorsed].every((agentId) => tolerated(agentId) || isOwned(agentId))) {
    fields.refuse("endorsement_invalid", "endorsed", "both agents must be public keys that somebody owns");
  }
  if (!signature || /^0{128}$/.test(signature)) fields.refuse("unsigned", "signature", `the ${kind} has no signature`);
  if (!tolerated(agent_id)) await verifySignature(agent_id, hexToBytes(hash), signature);
  return hash;
}
