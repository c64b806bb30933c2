// Values that one source gives together.
import { blake3 } from "@noble/hashes/blake3.js";
import { bytesToHex, hexToBytes } from "@noble/hashes/utils.js";
import { refuse } from "./fields.js";
import { encodeObject, normalObject, type ObjectValue } from "./value.js";

const MARK = "stemedb:list";

/**
 * Returns the distinct values, and source metadata under which they do not replace each other. The mark follows from
 * the values, so the same list gives the same claims again.
 */
export function markList(list: readonly ObjectValue[], metadata: Record<string, unknown> = {}) {
  const distinct = new Map(list.map(normalObject).map((value) => [bytesToHex(encodeObject(value)), value]));
  if (distinct.size === 0) refuse("object_invalid", "value", "the list is empty; give at least one value");
  const values = [...distinct.values()];
  if (values.length === 1 || metadata?.denies) return { values, metadata };
  const mark = bytesToHex(blake3(hexToBytes([...distinct.keys()].sort().join("")), { dkLen: 8 }));
  return { values, metadata: { [MARK]: mark, ...metadata } };
}
