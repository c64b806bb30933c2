import { messageOf } from "../errors.js";
import { isObject, refuse } from "./fields.js";

/**
 * The RFC 8785 form of a value. Whatever `JSON.stringify` would silently alter (NaN, a Map, a function) throws a
 * TypeError instead, so that nobody signs something other than what they passed.
 */
export function canonicalJson(value: unknown, maxDepth = 64): string {
  if (value instanceof Date) return JSON.stringify(value.toISOString());
  if (typeof value === "string" && !value.isWellFormed()) throw new TypeError("a string has a lone surrogate");
  if (value === null || typeof value === "string" || typeof value === "boolean" || Number.isFinite(value)) {
    return JSON.stringify(value);
  }
  if (maxDepth === 0) throw new TypeError("nested too deeply");
  const nested = (member: unknown) => canonicalJson(member, maxDepth - 1);
  if (Array.isArray(value)) return `[${Array.from(value, nested).join(",")}]`;
  if (!isObject(value)) throw new TypeError(`${String(value).slice(0, 40)} has no JSON form; pass it as a string`);
  const names = Object.keys(value)
    .filter((name) => value[name] !== undefined)
    .sort();
  return `{${names.map((name) => `${nested(name)}:${nested(value[name])}`).join(",")}}`;
}

const TOKEN = /("[^"\\]*(?:\\.[^"\\]*)*")(\s*:)?|[{}]|-?\d[\d.eE+-]*/g;

/**
 * Like `JSON.parse`, but refuses what other readers would understand differently: repeated names, and integers in
 * `source_metadata` that lose digits in a double.
 */
export function parseJson(text: string): unknown {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    refuse("invalid_json", "", messageOf(error));
  }
  const objects: { names: Set<string>; inMetadata: boolean }[] = [];
  let name = "";
  for (const [token, quoted, colon] of text.matchAll(TOKEN)) {
    const current = objects.at(-1);
    if (token === "{") {
      objects.push({ names: new Set(), inMetadata: current?.inMetadata || name === "source_metadata" });
    } else if (token === "}") {
      objects.pop();
    } else if (current && quoted && colon) {
      name = JSON.parse(quoted);
      if (current.names.has(name)) {
        refuse(current.inMetadata ? "source_metadata_invalid" : "duplicate_field", name.slice(0, 64), "given twice");
      }
      current.names.add(name);
    } else if (current?.inMetadata && /^-?\d{16,}$/.test(token) && String(Number(token)) !== token) {
      refuse("source_metadata_invalid", name.slice(0, 64), "the integer loses digits in a double; use a string");
    }
  }
  return value;
}
