// Turning the objects of chat libraries into JSON. The node decides what they say.
import { refuse } from "../signing/fields.js";

/** Only these members are sent, so that images and the arguments of tools stay here. */
const MEMBERS = [
  ...["role", "type", "kind", "part_kind", "name", "speaker", "id", "timestamp", "thought"],
  ...["content", "parts", "text", "refusal", "transcript", "tool_calls", "function_call"],
];
/** Of LangChain's serialised messages. */
const WRAPPERS = ["data", "kwargs"];
const TOOL_RESULTS = ["tool", "tool_result", "tool-return"];
/** Gemini's parts have no type. One of these members says that a part is no text. */
const NO_TEXT = [
  ...["inline_data", "file_data", "mime_type", "function_call", "function_response"],
  ...["inlineData", "fileData", "mimeType", "functionCall", "functionResponse"],
];
const SAYING = ["role", "type", "kind", "part_kind", "content", "parts", "text", ...WRAPPERS];
const DEEPEST = 8;

/** A history, or a single message, as a list that JSON can hold. */
export function plainHistory(history: unknown): unknown[] {
  if (typeof history !== "string" && (typeof history !== "object" || history === null)) {
    refuse("object_invalid", "text", "give a text, or a list of chat messages");
  }
  return (Array.isArray(history) ? history : [history]).map((each) => plain(each, 0));
}

function plain(value: unknown, depth: number): unknown {
  if (typeof value === "string") return value.toWellFormed();
  if (value instanceof Date) return value.toJSON() ?? String(value);
  if (typeof value === "bigint" || (typeof value === "number" && !Number.isFinite(value))) return String(value);
  if (typeof value !== "object" || value === null) return value;
  if (depth === DEEPEST) return {};
  if (Array.isArray(value)) return value.map((each) => plain(each, depth + 1));
  const given = Object(value);
  const names = [...MEMBERS, ...WRAPPERS.filter((name) => depth === 0 && given[name]?.content !== undefined)];
  const found = Object.fromEntries(names.map((name) => [name, given[name]]));
  found.type ??= given._getType?.(); // LangChain before version 1
  const noText = ArrayBuffer.isView(value) || NO_TEXT.some((name) => given[name]);
  if (noText && SAYING.every((name) => found[name] == null)) return { type: "file" };
  if (found.content || found.parts) found.text = undefined; // a copy of them
  if ([found.role, found.type, found.part_kind].some((kind) => TOOL_RESULTS.includes(kind))) found.content = undefined;
  const present = Object.entries(found).filter(([, member]) => member !== undefined);
  return Object.fromEntries(present.map(([name, member]) => [name, plain(member, depth + 1)]));
}
