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

  constructor(scope: string | undefined) {
    if (scope === undefined) return;
    const name = fields.name(scope, "scope", "subject_invalid");
    if (/[/*]/.test(name) || name !== name.trim()) {
      fields.refuse("subject_invalid", "scope", "give a name without /, * or surrounding spaces");
    }
    this.prefix = `${name}/`;
    this.reading = { aliases: false };
  }

  question(subject: string, predicate: string): Question {
    const name = trimmedName(subject, "subject");
    if (name.endsWith("*")) fields.refuse("subject_invalid", "subject", "ends in *, which reads take for a wildcard");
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
