import { bytesToHex, hexToBytes } from "@noble/hashes/utils.js";
import type { Schemas } from "../types.js";
import { asSubmitted, type Claim, encodeClaim, type SignedClaim, sourceHash } from "./claim.js";
import { type EntryKind, encodeEntry } from "./entries.js";
import { refuse } from "./fields.js";
import type { Signer } from "./key.js";
import { toObject, type Value } from "./value.js";

/** A claim to sign. Unless it says otherwise, it is made now, with confidence 1, on an Anecdotal source. */
export interface ClaimDraft extends Partial<Omit<Claim, "object" | "timestamp" | "vector">> {
  subject: string;
  predicate: string;
  value: Value;
  /** The name or URL of the source, of which only the hash is stored. Give either this or `source_hash`. */
  source?: string;
  /** A date, or unix seconds. */
  timestamp?: Date | number;
  /** An embedding of at most 4,096 numbers. */
  vector?: readonly number[] | Float32Array | Float64Array;
}

type Draft<Entry> = Omit<Entry, "agent_id" | "signature" | "timestamp" | "reason"> & { timestamp?: Date | number };

export function unixSeconds(time: Date | number = new Date()): number {
  return time instanceof Date ? Math.floor(time.getTime() / 1000) : time;
}

const signHash = async (key: Signer, hash: string) => bytesToHex(await key.sign(hexToBytes(hash)));

/**
 * Normalises, validates and signs a claim. `encodeClaim(claim).hash` is its identity.
 * @throws ValidationError
 */
export async function signClaim(key: Signer | readonly Signer[], draft: ClaimDraft): Promise<SignedClaim> {
  const { value, source, ...rest } = draft;
  if (!source && !draft.source_hash) refuse("missing_field", "source", "say where the claim comes from");
  if (source && draft.source_hash) refuse("invalid_field", "source", "give either source or source_hash");
  return signContent([key].flat(), {
    ...rest,
    object: toObject(value),
    confidence: draft.confidence ?? 1,
    source_hash: source ? sourceHash(source) : draft.source_hash,
    timestamp: unixSeconds(draft.timestamp),
  });
}

/** Signs the content of somebody else's claim. Asserting the result adds the signature to theirs. */
export function cosign(key: Signer, claim: SignedClaim | Schemas["Assertion"]): Promise<SignedClaim> {
  return signContent([key], asSubmitted(claim));
}

async function signContent(keys: Signer[], content: unknown): Promise<SignedClaim> {
  const { claim, hash } = encodeClaim(content);
  const signatures: SignedClaim["signatures"] = [];
  for (const key of keys) signatures.push(await signatureOf(key, hash));
  return { ...claim, signatures };
}

/** Signs the claim that has a hash. */
export async function signatureOf(key: Signer, hash: string): Promise<Schemas["SignatureInput"]> {
  return { agent_id: key.agentId, signature: await signHash(key, hash), timestamp: unixSeconds(), version: 2 };
}

async function signEntry<T extends { timestamp?: Date | number }>(kind: EntryKind, key: Signer, draft: T) {
  const entry = { ...draft, agent_id: key.agentId, timestamp: unixSeconds(draft.timestamp) };
  return { ...entry, signature: await signHash(key, encodeEntry(kind, entry).hash) };
}

/** Signs a weight from 0 to 1 on a claim. */
export function signVote(key: Signer, vote: Draft<Schemas["VoteContent"]>): Promise<Schemas["VoteContent"]> {
  return signEntry("vote", key, vote);
}

/** Signs trust in another agent. A weight of 0 takes it back. */
export function signEndorsement(
  key: Signer,
  endorsement: Draft<Schemas["EndorsementContent"]>,
): Promise<Schemas["EndorsementContent"]> {
  return signEntry("endorsement", key, endorsement);
}

/** Signs a named state of knowledge, such as an edition of a guideline. */
export function signEpoch(key: Signer, epoch: Draft<Schemas["EpochContent"]>): Promise<Schemas["EpochContent"]> {
  return signEntry("epoch", key, epoch);
}

/** Signs that a claim is replaced, refined, retracted or restored. */
export function signSupersession(
  key: Signer,
  supersession: Draft<Schemas["SupersessionContent"]> & { reason?: string },
): Promise<Schemas["SupersessionContent"]> {
  return signEntry("supersession", key, { ...supersession, reason: supersession.reason ?? "" });
}
