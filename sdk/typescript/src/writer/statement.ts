// Turning the row of a writer into claims.
import { bytesToHex, randomBytes } from "@noble/hashes/utils.js";
import { MAX_BYTES, MAX_CLAIMS } from "../http/batch.js";
import { type Claim, encodeClaim } from "../signing/claim.js";
import { type Fields, isObject, members, name, refuse } from "../signing/fields.js";
import { markList } from "../signing/list.js";
import { unixSeconds } from "../signing/sign.js";
import { utf8Length } from "../signing/utf8.js";
import { type ObjectValue, reference, toObject, type Value } from "../signing/value.js";
import type { Schemas } from "../types.js";

/** The optional fields of a row. As a text, a time is a year, a month, a day or an RFC 3339 time. */
export interface SetOptions {
  /**
   * When the source said it; a number is in unix seconds. A row with one has the same hashes in every run, and does not
   * replace a later date. Without one, the row is a new event and replaces whatever came before.
   */
  timestamp?: Date | string | number;
  valid_from?: Date | string;
  /** Not included. */
  valid_until?: Date | string;
  /** From 0 to 1, and 1 by default. */
  confidence?: number;
  source_metadata?: Record<string, unknown>;
}

/** A fact for `setMany`. An empty list as its value unsets it. */
export interface Row extends SetOptions {
  subject: string;
  predicate: string;
  value: Value | Date | readonly (Value | Date)[];
}

const PERIOD = ["valid_from", "valid_until"] as const;
const TIME = /^\d{4}(-\d\d(-\d\d(T\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d))?)?)?$/;
/** Room for a signature in the JSON of a claim. */
const SIGNATURE_BYTES = 320;

/** A valid row, with its unsigned claims. */
export class Statement {
  /** The subject and the predicate, as JSON. */
  readonly question: string;
  readonly dated: boolean;
  readonly timestamp: number;
  /** The most bytes that it takes in a request. */
  readonly size: number = 0;
  claims: Claim[] = [];
  /** Those of the claims, in their order, and then of an earlier try. */
  hashes: string[] = [];
  readonly #shared: Fields;
  readonly #values: ObjectValue[];
  readonly #metadata: Fields;
  readonly #conditional: boolean;

  constructor(
    row: Row,
    source: string,
    source_hash: string,
    source_class: Schemas["SourceClass"] | undefined,
    now: number,
    conditional: boolean,
  ) {
    members(row, ["subject", "predicate"], ["value", "timestamp", ...PERIOD, "confidence", "source_metadata"]);
    const subject = name(row.subject, "subject", "subject_invalid");
    const predicate = name(row.predicate, "predicate", "predicate_invalid");
    this.question = JSON.stringify([subject, predicate]);
    this.#shared = {
      subject,
      predicate,
      source_class,
      source_hash,
      confidence: row.confidence ?? 1,
    };
    this.#values = valuesOf(row.value);
    this.#metadata = metadataOf(row);
    this.#conditional = conditional;

    const timestamp = row.timestamp ?? now;
    this.dated = row.timestamp != null;
    this.timestamp =
      typeof timestamp === "number" ? Math.floor(timestamp) : unixSeconds(timeOf(timestamp, "timestamp"));
    this.makeClaims(this.timestamp);

    for (const claim of this.claims) {
      this.size += utf8Length(JSON.stringify({ ...claim, source })) + SIGNATURE_BYTES;
    }
    if (this.size > MAX_BYTES) refuseLargeList();
  }

  /** Makes a claim of each distinct value. Undated and conditional ones are a new event each time. */
  makeClaims(timestamp: number): void {
    const { values, metadata } = markList(this.#values, { ...this.#metadata, "stemedb:complete": true });
    const source_metadata: Fields = metadata;
    if (this.#conditional || !this.dated) {
      const event = newEvent();
      source_metadata["stemedb:event"] = event;
      if (values.length > 1) source_metadata["stemedb:list"] = event;
    }

    const encoded = values.map((object) => encodeClaim({ ...this.#shared, object, source_metadata, timestamp }));
    this.claims = encoded.map(({ claim }) => claim);

    const earlier = this.#conditional ? [] : this.hashes; // a refused transaction stores nothing
    this.hashes = [...encoded.map(({ hash }) => hash), ...earlier];
  }
}

let unusedRandomDigits = "";

/** A random mark. The bytes are drawn in bulk, because a draw of any size costs about as much as encoding a claim. */
function newEvent(): string {
  unusedRandomDigits ||= bytesToHex(randomBytes(1024));
  const event = unusedRandomDigits.slice(0, 16);
  unusedRandomDigits = unusedRandomDigits.slice(16);
  return event;
}

/** Returns at least one value, since an empty list stands for "unknown". */
function valuesOf(value: Row["value"]): ObjectValue[] {
  if (value == null)
    refuse("object_invalid", "value", "there is no value; to remove one, call unset or give an empty list");

  const values = Array.isArray(value) ? value : [value];
  if (values.length === 0) return [reference("stemedb:unknown")];
  if (values.length > MAX_CLAIMS) refuseLargeList();

  return Array.from(values, (each) =>
    toObject(
      each instanceof Date
        ? timeOf(each, "value")
            .toISOString()
            .replace(/\.?0*Z$/, "Z")
        : each,
    ),
  );
}

function refuseLargeList(): never {
  const detail = "a list must fit into one request, of 1,000 values and 1 MiB";
  return refuse("too_large", "value", `${detail}; spread it over several subjects`);
}

/** Returns the row's metadata together with its period. */
function metadataOf(row: Row): Fields {
  const given = row.source_metadata ?? {};
  if (!isObject(given)) refuse("source_metadata_invalid", "source_metadata", "must be an object");
  for (const field of Object.keys(given)) {
    if (field.startsWith("stemedb:") || ["denies", ...PERIOD].includes(field)) {
      refuse(
        "source_metadata_invalid",
        "source_metadata",
        `the name "${field.slice(0, 80)}" is reserved; leave it out`,
      );
    }
  }

  const period: Record<string, string> = {};
  for (const field of PERIOD) {
    const bound = row[field];
    if (bound != null) period[field] = `${timeOf(bound, field).toISOString().slice(0, 19)}Z`;
  }
  if (period.valid_from && period.valid_until && period.valid_until <= period.valid_from) {
    refuse("invalid_field", "valid_until", "the period is empty; give an end after its beginning");
  }

  return { ...given, ...period };
}

/** Reads a time. A year, a month or a day stands for its beginning in UTC. */
function timeOf(value: unknown, field: string): Date {
  const text = value instanceof Date ? value.toJSON() : value;
  if (typeof text === "string" && TIME.test(text) && !Number.isNaN(Date.parse(text))) {
    const day = text.slice(0, 10); // Date would turn 30 February into a day in March
    if (new Date(day).toISOString().startsWith(day)) return new Date(text);
  }
  return refuse("invalid_field", field, "must be a valid Date, or a text such as 2027-03-01");
}
