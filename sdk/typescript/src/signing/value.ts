import type { Schemas } from "../types.js";
import * as cbor from "./cbor.js";
import * as fields from "./fields.js";

export type ObjectValue = Schemas["Object"];

/** What a claim states: a plain value, or one with its type as answers and {@link reference} give it. */
export type Value = string | number | boolean | ObjectValue;

const TYPES = ["Text", "Number", "Boolean", "Reference"] as const;

/** A value that names another subject. */
export function reference(subject: string): ObjectValue {
  return { type: "Reference", value: subject };
}

export function toObject(value: Value): ObjectValue {
  if (typeof value === "string") return { type: "Text", value };
  if (typeof value === "number") return { type: "Number", value };
  if (typeof value === "boolean") return { type: "Boolean", value };
  if (fields.isObject(value) && "type" in value) return value;

  const type = value == null ? value : (Object(value).constructor?.name ?? "Object");
  return fields.refuse(
    "object_invalid",
    "value",
    `must be a string, a number, a boolean or reference(name), not ${type}`,
  );
}

/** Reads `{type, value}` or the short form `{Number: 1}`. */
export function normalObject(input: unknown): ObjectValue {
  if (!fields.isObject(input)) fields.refuse("invalid_field", "object", "must be an object with type and value");
  const short = TYPES.find((type) => type in input);
  if (short && Object.keys(input).length > 1) fields.refuse("object_invalid", "object", "has more than one value");
  const { type, value } = short ? { type: short, value: input[short] } : fields.members(input, ["type", "value"]);
  const field = "object.value";
  if (type === "Boolean" && typeof value === "boolean") return { type, value };
  if (type === "Number" && typeof value === "number") return { type, value: fields.finite(value, field) };
  if (typeof value === "string") {
    if (type === "Text") return { type, value: fields.text(value, field, "object_invalid") };
    if (type === "Reference") return { type, value: fields.name(value, field, "object_invalid") };
  }
  return fields.refuse("object_invalid", "object", `the type must be one of ${TYPES.join(", ")} and fit the value`);
}

export function encodeObject({ type, value }: ObjectValue): Uint8Array {
  const kind = cbor.unsigned(TYPES.indexOf(type) + 1);
  if (typeof value === "number") return cbor.array(kind, cbor.float(value));
  return cbor.array(kind, typeof value === "boolean" ? cbor.boolean(value) : cbor.text(value));
}
