// The bytes and hashes of the signed entries other than claims, as docs/reference/signing.md defines them.
import * as cbor from "./cbor.js";
import * as fields from "./fields.js";

const MAX_REASON_BYTES = 1024;
const SUPERSESSION_TYPES = ["Replaces", "Refines", "Retracts", "Restores"];

const hashOf = (entry: fields.Fields, field: string) =>
  cbor.hex(fields.optional(entry[field], (hash) => fields.hex(hash, field)));

/** Each encoder returns the elements of its content array, up to the timestamp with which they all end. */
const encoders = {
  vote(input: unknown) {
    const vote = fields.members(input, ["assertion_hash", "agent_id", "weight", "timestamp"], ["signature"]);
    const weight = fields.fraction(vote.weight, "weight", "vote_invalid");
    return [hashOf(vote, "assertion_hash"), hashOf(vote, "agent_id"), cbor.float(weight)];
  },

  endorsement(input: unknown) {
    const code = "endorsement_invalid";
    const entry = fields.members(input, ["agent_id", "endorsed", "weight", "timestamp"], ["signature"]);
    if (entry.agent_id === entry.endorsed) fields.refuse(code, "endorsed", "an agent cannot endorse itself");
    const weight = fields.fraction(entry.weight, "weight", code);
    return [hashOf(entry, "agent_id"), hashOf(entry, "endorsed"), cbor.float(weight)];
  },

  epoch(input: unknown) {
    const code = "epoch_invalid";
    const epoch = fields.members(
      input,
      ["name", "agent_id", "timestamp"],
      ["supersedes", "supersession_type", "signature"],
    );
    const type = fields.optional(epoch.supersession_type, (given) =>
      fields.oneOf(given, SUPERSESSION_TYPES.slice(0, 3), "supersession_type", code),
    );
    if ((epoch.supersedes == null) !== (type === undefined)) {
      fields.refuse(code, "supersession_type", "give it together with supersedes, or neither");
    }
    return [
      cbor.text(fields.name(epoch.name, "name", code)),
      hashOf(epoch, "supersedes"),
      cbor.unsigned(type ? SUPERSESSION_TYPES.indexOf(type) + 1 : 0),
      hashOf(epoch, "agent_id"),
    ];
  },

  supersession(input: unknown) {
    const code = "supersession_invalid";
    const entry = fields.members(input, ["superseded", "type", "agent_id", "timestamp"], ["by", "reason", "signature"]);
    const type = fields.oneOf(entry.type, SUPERSESSION_TYPES, "type", code);
    if ((type === "Replaces" || type === "Refines") !== (entry.by != null)) {
      fields.refuse(code, "by", "required with Replaces and Refines, and not allowed otherwise");
    }
    if (entry.by === entry.superseded) fields.refuse(code, "by", "a claim cannot supersede itself");
    return [
      hashOf(entry, "superseded"),
      hashOf(entry, "by"),
      cbor.unsigned(SUPERSESSION_TYPES.indexOf(type) + 1),
      cbor.text(fields.text(entry.reason ?? "", "reason", code, MAX_REASON_BYTES)),
      hashOf(entry, "agent_id"),
    ];
  },
};

export type EntryKind = keyof typeof encoders;

export function isEntryKind(kind: string): kind is EntryKind {
  return Object.hasOwn(encoders, kind);
}

/**
 * Validates a vote, endorsement, epoch or supersession in its JSON form, and returns its canonical CBOR and hash.
 * @throws ValidationError
 */
export function encodeEntry(kind: EntryKind, input: unknown): { content: Uint8Array; hash: string } {
  const elements = encoders[kind](input);
  const content = cbor.array(...elements, cbor.unsigned(fields.seconds((input as fields.Fields).timestamp)));
  return { content, hash: cbor.hashContent(`stemedb 2026 ${kind} content v1`, content) };
}
