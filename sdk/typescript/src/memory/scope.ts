import type { Client } from "../client.js";
import * as fields from "../signing/fields.js";
import { type ObjectValue, reference, toObject, type Value } from "../signing/value.js";

export interface Question {
  subject: string;
  predicate: string;
}

/** References that mean the same in every scope. */
const RESERVED = ["stemedb:none", "stemedb:unknown"];

/** Translates between the names that a Memory's user sees and the stored ones, `scope/subject`. */
export class Scope {
  readonly prefix: string = "";
  /** Parameters for every read of a question: an alias could lead out of the scope. */
  readonly reading: { aliases?: boolean } = {};
  #allowed = true;

  constructor(scope: string | undefined) {
    if (scope === undefined) return;
    const name = fields.name(scope, "scope", "subject_invalid");
    const last = name.slice(name.lastIndexOf("/") + 1);
    if (!last || name.includes("*") || last !== last.trim()) {
      const detail = "give a name without /, * or surrounding spaces, after the API key's prefix if any";
      fields.refuse("subject_invalid", "scope", detail);
    }
    this.#allowed = last === name;
    this.prefix = `${name}/`;
    this.reading = { aliases: false };
  }

  /** Refuses a slash outside the API key's prefix, so that no memory contains another. */
  allowFor(keyPrefix: string): void {
    const scope = this.prefix.slice(0, -1);
    if (scope.includes("/", scope.startsWith(keyPrefix) ? keyPrefix.length : 0)) {
      const detail = `only the API key's prefix may have a /; give a scope like ${keyPrefix}NAME`;
      fields.refuse("subject_invalid", "scope", detail);
    }
    this.#allowed = true;
  }

  /** Asks for the API key's prefix if that is needed. It comes with any list of imports. */
  async check(client: Client, signal: AbortSignal): Promise<void> {
    if (this.#allowed) return;
    const { rights } = await client.request("get", "/v1/imports", { query: { source_hash: "0".repeat(64) }, signal });
    this.allowFor(rights?.subject_prefix ?? "");
  }

  question(subject: string, predicate: string): Question {
    const name = trimmedName(subject, "subject");
    if (name === "*") fields.refuse("subject_invalid", "subject", "is a wildcard; name one subject");
    return { subject: this.prefix + name, predicate: trimmedName(predicate, "predicate") };
  }

  storedValue(value: Value): ObjectValue {
    const object = toObject(value);
    if (object.type !== "Reference") return object;
    const name = trimmedName(object.value, "object");
    return reference(RESERVED.includes(name) ? name : this.prefix + name);
  }

  contains(subject: string): boolean {
    return subject.startsWith(this.prefix);
  }

  shownName(subject: string): string {
    return this.contains(subject) ? subject.slice(this.prefix.length) : subject;
  }

  /** Takes the scope off these subjects in a text that a node wrote. */
  shownText(text: string, subjects: string[]): string {
    return subjects.reduce((shown, subject) => shown.split(subject).join(this.shownName(subject)), text);
  }

  shownValue(object: ObjectValue): Value {
    return object.type === "Reference" ? reference(this.shownName(object.value)) : object.value;
  }
}

function trimmedName(name: string, field: string): string {
  return fields.name(fields.string(name, field).trim(), field, `${field}_invalid`);
}
