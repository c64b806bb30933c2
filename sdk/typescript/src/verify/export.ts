// Reads and verifies exports (docs/reference/export-format.md) line by line, in constant memory.
import { blake3 } from "@noble/hashes/blake3.js";
import { bytesToHex, concatBytes, hexToBytes, utf8ToBytes } from "@noble/hashes/utils.js";
import { messageOf, VerificationError } from "../errors.js";
import { type SignedClaim, sourceHash } from "../signing/claim.js";
import { isEntryKind } from "../signing/entries.js";
import { members } from "../signing/fields.js";
import { canonicalJson, parseJson } from "../signing/json.js";
import { type ByteSource, linesOf } from "../streams.js";
import type { Schemas } from "../types.js";
import { verifyImportStep } from "./import-step.js";
import { verifyKeyChange } from "./key-changes.js";
import {
  countSignature,
  type SignatureCounts,
  STORED,
  verifyEntry,
  verifySubmission,
  verifyTombstone,
} from "./signatures.js";

interface Records {
  revocation: Schemas["RevocationContent"];
  succession: Schemas["SuccessionContent"];
  source: Schemas["SourceContent"];
  epoch: Schemas["EpochContent"];
  alias: Schemas["AliasContent"];
  assertion: SignedClaim;
  cosignature: SignedClaim;
  source_status: Schemas["SourceStatusContent"];
  supersession: Schemas["SupersessionContent"];
  import_step: Schemas["ImportStepContent"];
  vote: Schemas["VoteContent"];
  endorsement: Schemas["EndorsementContent"];
  label: Schemas["LabelContent"];
  seeds: Schemas["SeedsContent"];
  decision: Schemas["DecisionContent"];
  predicate: Schemas["PredicateContent"];
  settlement: Schemas["SettlementContent"];
  erasure: {
    id: string;
    part: number;
    reason: string;
    blocks?: { of: string; hash: string; length?: number }[];
    /** The erased claims, in an export of changes. */
    claims?: string[];
  };
  horizon: { subject: string; predicate: string; as_of: number };
  tombstone: Schemas["Tombstone"];
}

/** One line between the header and the trailer. Only signed records have a `hash`. */
export type ExportRecord = {
  [Kind in keyof Records]: {
    kind: Kind;
    position: string;
    committed_at: number;
    hash?: string;
    authority?: string;
    /** Present, even if empty, on a claim that waits for a review. Answers do not count it. */
    quarantine?: { code: string; rule?: string }[];
    record: Records[Kind];
  };
}[keyof Records];

interface ExportHeader {
  stemedb_export: number;
  cluster_id: string;
  index: number;
  committed_at: number;
  software: string;
  selection?: { subject?: string; predicate?: string; since?: number };
  /** The claims that a selection lacks because of the content defence. */
  left_out?: { waiting: number; rejected: number };
}

export interface ExportReport extends SignatureCounts {
  header: ExportHeader;
  /** The number of records by kind. */
  records: Record<string, number>;
  /** The content digest, which is equal for clusters with equal content. */
  digest: string;
}

const MAX_LINE_BYTES = 7 * 2 ** 20;
const DIGEST_CONTEXT = "stemedb 2026 export content v1";
const DIGEST_BYTES = 2048;
/** The order of kinds in a file. Cosignatures go with assertions, and steps of imports with supersessions. */
const SECTIONS = [
  "revocation",
  "succession",
  "source",
  "epoch",
  "alias",
  "assertion",
  "source_status",
  "supersession",
  "vote",
  "endorsement",
  "label",
  "seeds",
  "decision",
  "predicate",
  "settlement",
  "erasure",
  "horizon",
];

/**
 * Checks every hash and signature of an export, the order of its lines, and its trailer.
 * @throws VerificationError naming the first faulty line
 */
export async function verifyExport(source: ByteSource): Promise<ExportReport> {
  const records = readExport(source);
  for (;;) {
    const next = await records.next();
    if (next.done) return next.value;
  }
}

/**
 * Yields each record of an export once it is verified. Only the end of the loop shows that the file is complete.
 * @throws VerificationError naming the first faulty line
 */
export async function* readExport(source: ByteSource): AsyncGenerator<ExportRecord, ExportReport> {
  const verifier = new Verifier();
  for await (const line of linesOf(source, MAX_LINE_BYTES)) {
    const record = await verifier.take(line).catch((cause) => {
      throw new VerificationError(`invalid export: line ${verifier.lines + 1}: ${messageOf(cause)}`, { cause });
    });
    if (record) yield record;
  }
  if (!verifier.report) throw new VerificationError("invalid export: it has no trailer, so it is incomplete");
  return verifier.report;
}

class Verifier {
  lines = 0;
  /** Set once the trailer has been verified. */
  report?: ExportReport;
  #header?: ExportHeader;
  #previous = { section: -1, index: 0, offset: 0 };
  readonly #decoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });
  readonly #checksum = blake3.create();
  readonly #lanes = new DataView(new ArrayBuffer(DIGEST_BYTES));
  readonly #records: Record<string, number> = {};
  readonly #counts = { signatures: 0, legacy: 0, ownerless: 0 };

  async take(bytes: Uint8Array): Promise<ExportRecord | undefined> {
    if (this.report) throw new Error("nothing may follow the trailer");
    if (bytes.length > MAX_LINE_BYTES) throw new Error(`longer than ${MAX_LINE_BYTES} bytes`);
    const text = this.#decoder.decode(bytes);
    let record: ExportRecord | undefined;
    if (!this.#header) this.#header = readHeader(text);
    else if (text.startsWith('{"end":')) this.report = { header: this.#header, ...this.#readTrailer(text) };
    else record = await this.#readRecord(text);
    this.#checksum.update(bytes);
    this.lines++;
    return record;
  }

  async #readRecord(text: string): Promise<ExportRecord> {
    const line = members(
      parseJson(text),
      ["kind", "position", "committed_at", "record"],
      ["hash", "authority", "quarantine"],
    ) as ExportRecord;
    this.#checkOrder(line);
    if ((await this.#verifyContent(line)) !== line.hash) throw new Error("the hash is not that of the record");
    this.#records[line.kind] = (this.#records[line.kind] ?? 0) + 1;
    return line;
  }

  #checkOrder(line: ExportRecord): void {
    const { position } = line;
    const section = SECTIONS.indexOf(sectionOf(line));
    if (section < 0) throw new Error("unknown kind of record; a newer SDK may know it");
    if (!/^\d{1,16}\.\d{1,5}$/.test(position)) throw new Error("the position is not of the form INDEX.OFFSET");
    const [index = 0, offset = 0] = position.split(".").map(Number);
    const previous = this.#previous;
    const order = section - previous.section || index - previous.index || offset - previous.offset;
    // The list of a revocation may take several lines, and a horizon has no position of its own.
    const mayRepeat = line.kind === "revocation" || line.kind === "horizon";
    if (order < 0 || (order === 0 && !mayRepeat)) throw new Error("out of order or repeated");
    this.#previous = { section, index, offset };
  }

  /** Verifies a record and adds it to the digest. Returns its hash if it is signed. */
  async #verifyContent(line: ExportRecord): Promise<string | undefined> {
    const { kind, record } = line;
    if (kind === "assertion" || kind === "cosignature" || kind === "tombstone") {
      const hash = await (kind === "tombstone" ? verifyTombstone(record) : verifySubmission(record, STORED));
      const section = sectionOf(line);
      for (const { agent_id, version, signature } of record.signatures) {
        countSignature(this.#counts, { agent_id, version: version ?? 2 });
        if (section === "assertion") {
          this.#addToDigest(
            "signature",
            hexToBytes(hash + agent_id),
            Uint8Array.of(version ?? 2),
            hexToBytes(signature),
          );
        } else {
          this.#addToDigest(section, hexToBytes(hash + signature));
        }
      }
      return hash;
    }
    if (isEntryKind(kind) || kind === "import_step") {
      const hash = await (kind === "import_step" ? verifyImportStep(record) : verifyEntry(kind, record, STORED));
      const signed = record as Records[typeof kind];
      countSignature(this.#counts, signed);
      this.#addToDigest(kind, hexToBytes(hash + signed.signature));
      return hash;
    }
    if (kind === "source" && record.content && sourceHash(record.content) !== record.hash) {
      throw new Error("the text of the source does not match its hash");
    }
    if (kind === "decision" || kind === "erasure") return undefined;
    this.#addToDigest(kind, utf8ToBytes(canonicalJson(record)));
    if (kind !== "succession" && kind !== "revocation") return undefined;
    const { hash, signatures } = await verifyKeyChange(kind, record);
    this.#counts.signatures += signatures;
    return hash;
  }

  /** LtHash: the lane-wise sum of every element's expansion, so that order does not matter. */
  #addToDigest(label: string, ...parts: Uint8Array[]): void {
    const element = concatBytes(utf8ToBytes(`${label}\0`), ...parts);
    const expansion = new DataView(
      blake3(element, { context: utf8ToBytes(DIGEST_CONTEXT), dkLen: DIGEST_BYTES }).buffer,
    );
    for (let at = 0; at < DIGEST_BYTES; at += 2) {
      this.#lanes.setUint16(at, this.#lanes.getUint16(at, true) + expansion.getUint16(at, true), true);
    }
  }

  #readTrailer(text: string): Omit<ExportReport, "header"> {
    const records: Record<string, number> = JSON.parse(canonicalJson(this.#records)); // sorted by kind
    const digest = bytesToHex(blake3(new Uint8Array(this.#lanes.buffer)));
    const expected = JSON.stringify({
      end: true,
      lines: this.lines,
      records,
      signatures: this.#counts.signatures,
      digest,
      blake3: bytesToHex(this.#checksum.clone().digest()),
    });
    if (text !== `${expected}\n`) throw new Error(`the trailer does not match the lines, which give ${expected}`);
    return { ...this.#counts, records, digest };
  }
}

/** A tombstone stays where the erased record was. */
function sectionOf({ kind, record }: ExportRecord): string {
  if (kind === "import_step") return "supersession";
  const original = kind === "tombstone" ? record.of : kind;
  return original === "cosignature" ? "assertion" : original;
}

function readHeader(text: string): ExportHeader {
  if (!text.startsWith('{"stemedb_export":')) throw new Error("not the header of an export");
  const header = parseJson(text) as ExportHeader;
  const known = header.stemedb_export === 1 || header.stemedb_export === 2;
  if (!known) throw new Error("unknown version of the format; a newer SDK may know it");
  members(header, ["stemedb_export", "cluster_id", "index", "committed_at", "software"], ["selection", "left_out"]);
  return header;
}
