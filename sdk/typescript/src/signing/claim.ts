// The normal form, bytes and hash of a claim, as docs/reference/signing.md defines them.
import { blake3 } from "@noble/hashes/blake3.js";
import { bytesToHex, utf8ToBytes } from "@noble/hashes/utils.js";
import { messageOf } from "../errors.js";
import type { Schemas } from "../types.js";
import * as cbor from "./cbor.js";
import * as fields from "./fields.js";
import { canonicalJson } from "./json.js";
import { utf8Length } from "./utf8.js";
import { encodeObject, normalObject, type ObjectValue } from "./value.js";
import { normalVector, vectorBytes } from "./vector.js";

/** The content of a claim in normal form: everything that a signature covers. */
export interface Claim {
  subject: string;
  predicate: string;
  object: ObjectValue;
  /** The author's own, from 0 to 1. */
  confidence: number;
  source_class: Schemas["SourceClass"];
  source_hash: string;
  /** At most 8 KiB of JSON. */
  source_metadata?: Record<string, unknown>;
  lifecycle: Schemas["Lifecycle"];
  /** Makes this claim a lifecycle transition of that one. */
  parent_hash?: string;
  epoch?: string;
  visual_hash?: string;
  vector?: number[];
  /** Hashes of the claims that this one was concluded from. */
  derived_from?: string[];
  /** Unix seconds. */
  timestamp: number;
}

export interface SignedClaim extends Claim {
  signatures: Schemas["SignatureInput"][];
}

const CONTEXT = "stemedb 2026 assertion content v2";
const MAX_CONTENT_BYTES = 62 * 1024;
const MAX_METADATA_BYTES = 8 * 1024;
const MAX_METADATA_DEPTH = 32;
const MAX_DERIVED_FROM = 64;

// A name's position in these lists is its number in the signed bytes.
const SOURCE_CLASSES = ["Regulatory", "Clinical", "Observational", "Expert", "Community", "Anecdotal"] as const;
const STAGES = ["Proposed", "UnderReview", "Approved", "Deprecated", "Rejected"] as const;

const REQUIRED = ["subject", "predicate", "object", "confidence", "source_hash", "timestamp"];
const OPTIONAL = [
  "source_class",
  "source_metadata",
  "lifecycle",
  "parent_hash",
  "epoch",
  "visual_hash",
  "vector",
  "derived_from",
  "signatures",
];

/** The `source_hash` of a source, from its name, URL or text. */
export function sourceHash(source: string): string {
  return bytesToHex(blake3(utf8ToBytes(fields.string(source, "source"))));
}

/**
 * Validates a claim in its JSON form, and returns its normal form, its canonical CBOR and the hash that identifies
 * it. Signatures are ignored.
 * @throws ValidationError
 */
export function encodeClaim(input: unknown): { claim: Claim; content: Uint8Array; hash: string } {
  const claim = normalClaim(fields.members(input, REQUIRED, OPTIONAL));
  const content = cbor.array(
    cbor.text(claim.subject),
    cbor.text(claim.predicate),
    encodeObject(claim.object),
    cbor.float(claim.confidence),
    cbor.unsigned(SOURCE_CLASSES.indexOf(claim.source_class)),
    cbor.hex(claim.source_hash),
    cbor.text(claim.source_metadata && canonicalJson(claim.source_metadata)),
    cbor.unsigned(STAGES.indexOf(claim.lifecycle)),
    cbor.hex(claim.parent_hash),
    cbor.hex(claim.epoch),
    cbor.hex(claim.visual_hash),
    cbor.bytes(claim.vector && vectorBytes(claim.vector)),
    cbor.array(...(claim.derived_from ?? []).map(cbor.hex)),
    cbor.unsigned(claim.timestamp),
  );
  if (content.length > MAX_CONTENT_BYTES) {
    const size = `${content.length} bytes of content, more than ${MAX_CONTENT_BYTES}`;
    fields.refuse("too_large", "", `${size}; shorten the text, the metadata or the vector`);
  }
  return { claim, content, hash: cbor.hashContent(CONTEXT, content) };
}

/** Reduces a claim from an answer to what its signers sent. Any other claim is returned as it is. */
export function asSubmitted(claim: SignedClaim | Schemas["Assertion"]): unknown {
  if (!fields.isObject(claim) || !("stated_lifecycle" in claim)) return claim;
  return {
    ...Object.fromEntries(Object.entries(claim).filter(([name]) => REQUIRED.includes(name) || OPTIONAL.includes(name))),
    lifecycle: claim.stated_lifecycle,
    signatures: claim.signatures.map(({ agent_id, signature, version }) => ({ agent_id, signature, version })),
  };
}

function normalClaim(input: fields.Fields): Claim {
  const sourceClass = input.source_class === "PeerReviewed" ? "Clinical" : (input.source_class ?? "Anecdotal");
  return {
    subject: fields.name(input.subject, "subject", "subject_invalid"),
    predicate: fields.name(input.predicate, "predicate", "predicate_invalid"),
    object: normalObject(input.object),
    confidence: fields.fraction(input.confidence, "confidence", "confidence_out_of_range"),
    source_class: fields.oneOf(sourceClass, SOURCE_CLASSES, "source_class", "source_class_invalid"),
    source_hash: fields.hex(input.source_hash, "source_hash"),
    source_metadata: fields.optional(input.source_metadata, normalMetadata),
    lifecycle: fields.oneOf(input.lifecycle ?? "Proposed", STAGES, "lifecycle", "lifecycle_invalid"),
    parent_hash: fields.optional(input.parent_hash, (hash) => fields.hex(hash, "parent_hash")),
    epoch: fields.optional(input.epoch, (hash) => fields.hex(hash, "epoch")),
    visual_hash: fields.optional(input.visual_hash, (hash) => fields.hex(hash, "visual_hash", 8)),
    vector: normalVector(input.vector),
    derived_from: normalPremises(input.derived_from),
    timestamp: fields.seconds(input.timestamp),
  };
}

function normalMetadata(input: unknown): fields.Fields {
  const refuse = (detail: string) => fields.refuse("source_metadata_invalid", "source_metadata", detail);
  if (!fields.isObject(input)) return refuse("must be an object");
  let json: string;
  try {
    json = canonicalJson(input, MAX_METADATA_DEPTH);
  } catch (error) {
    return refuse(messageOf(error));
  }
  if (utf8Length(json) > MAX_METADATA_BYTES) return refuse(`more than ${MAX_METADATA_BYTES} bytes; shorten it`);
  if (/\p{Noncharacter_Code_Point}/u.test(json)) return refuse("contains a Unicode noncharacter; remove it");
  return JSON.parse(json);
}

function normalPremises(input: unknown): string[] | undefined {
  const hashes = fields
    .list(input, "derived_from", "derived_from_invalid", MAX_DERIVED_FROM)
    .map((hash, i) => fields.hex(hash, `derived_from[${i}]`));
  if (new Set(hashes).size < hashes.length)
    fields.refuse("derived_from_invalid", "derived_from", "names a claim twice");
  return hashes.length > 0 ? hashes : undefined;
}
