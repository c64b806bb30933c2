// Checks and normal forms of single fields. Each takes `unknown`, because its input may be plain JavaScript or a
// file from a stranger.
import { ValidationError } from "../errors.js";
import { utf8Length } from "./utf8.js";

export type Fields = Record<string, unknown>;

const MAX_NAME_BYTES = 512;
const MAX_COMBINING_MARKS = 30;

// Nodes normalise by Unicode 15.0. These are the runs between later characters that compose or reorder.
const UNICODE_15_RUN =
  // biome-ignore lint/suspicious/noMisleadingCharacterClass: the marks are meant to match by themselves
  /[^\u0897\u1acf-\u1aff\u{105c0}-\u{105ff}\u{10d40}-\u{10d8f}\u{10ec0}-\u{10efc}\u{11380}-\u{113ff}\u{16100}-\u{1613f}\u{16d40}-\u{16d7f}\u{1e5d0}-\u{1e5ff}\u{1e6c0}-\u{1e6ff}]+/gu;

export function refuse(code: string, field: string, detail: string): never {
  throw new ValidationError(code, field, detail);
}

export function isObject(value: unknown): value is Fields {
  return Object.prototype.toString.call(value) === "[object Object]";
}

/** Checks which members an object has. `null` counts as absent. */
export function members(value: unknown, required: readonly string[], others: readonly string[] = []): Fields {
  if (!isObject(value)) refuse("invalid_json", "", "expected an object");
  const known = [...required, ...others];
  for (const field of Object.keys(value)) {
    if (!known.includes(field)) refuse("unknown_field", field.slice(0, 64), `the fields are ${known.join(", ")}`);
  }
  for (const field of required) {
    if (value[field] == null) refuse("missing_field", field, "it is required");
  }
  return value;
}

export function optional<T>(value: unknown, read: (value: unknown) => T): T | undefined {
  return value == null ? undefined : read(value);
}

export function string(value: unknown, field: string): string {
  if (typeof value !== "string") refuse("invalid_field", field, "must be a string");
  if (!value.isWellFormed()) refuse("invalid_json", field, "has a lone surrogate; was it cut inside a character?");
  return value;
}

/** Free text in NFC. */
export function text(value: unknown, field: string, code: string, maxBytes = Number.POSITIVE_INFINITY): string {
  const normal = string(value, field).replace(UNICODE_15_RUN, (run) => {
    checkCombiningMarks(run, field);
    return run.normalize("NFC");
  });
  if (normal.includes("\0")) refuse(code, field, "contains U+0000; remove it");
  if (utf8Length(normal) > maxBytes) refuse(code, field, `longer than ${maxBytes} bytes; shorten it`);
  return normal;
}

function checkCombiningMarks(value: string, field: string): void {
  if (!/[\p{M}\p{Lm}]{10}/u.test(value)) return; // no character decomposes into more than three marks
  let marks = 0;
  for (const character of value) {
    for (const part of character.normalize("NFKD")) {
      // JavaScript does not expose combining classes, but any non-starter sorts before U+0345, which has the highest.
      marks = `\u0345${part}`.normalize("NFD").startsWith(part) ? marks + 1 : 0;
      if (marks > MAX_COMBINING_MARKS) {
        refuse("too_many_combining_marks", field, `more than ${MAX_COMBINING_MARKS} in a row; remove some`);
      }
    }
  }
}

/** A subject, predicate, reference or epoch name in NFC. */
export function name(value: unknown, field: string, code: string): string {
  const normal = text(value, field, code, MAX_NAME_BYTES);
  if (normal === "") refuse(code, field, "must not be empty");
  if (/\p{Cc}/u.test(normal)) refuse(code, field, "contains a control character; remove it");
  return normal;
}

export function hex(value: unknown, field: string, bytes = 32, code = "hash_invalid"): string {
  const digits = string(value, field);
  if (digits.length !== 2 * bytes || /[^0-9a-f]/.test(digits)) {
    refuse(code, field, `must be ${2 * bytes} lower-case hexadecimal digits`);
  }
  return digits;
}

export function finite(value: unknown, field: string): number {
  if (typeof value !== "number") refuse("invalid_field", field, "must be a number");
  if (!Number.isFinite(value)) refuse("number_not_finite", field, "must be finite; leave out what is unknown");
  return value + 0; // turns negative zero into zero
}

export function fraction(value: unknown, field: string, code: string): number {
  const number = finite(value, field);
  if (number < 0 || number > 1) refuse(code, field, `${number} is outside 0 to 1`);
  return number;
}

export function seconds(value: unknown, field = "timestamp"): number {
  if (typeof value !== "number" || !Number.isSafeInteger(value) || value < 0) {
    refuse("invalid_field", field, "must be whole unix seconds, not before 1970");
  }
  return value;
}

export function oneOf<T extends string>(value: unknown, choices: readonly T[], field: string, code: string): T {
  const given = string(value, field);
  return choices.find((choice) => choice === given) ?? refuse(code, field, `use one of ${choices.join(", ")}`);
}

export function list(value: unknown, field: string, code: string, maxLength: number): unknown[] {
  const items = value instanceof Float32Array || value instanceof Float64Array ? [...value] : (value ?? []);
  if (!Array.isArray(items)) refuse("invalid_field", field, "must be an array");
  if (items.length > maxLength) refuse(code, field, `has ${items.length} elements, at most ${maxLength} are allowed`);
  return [...items];
}
