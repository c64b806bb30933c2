// The subset of deterministic CBOR (RFC 8949 §4.2.1) that signed content uses. General encoders write a whole
// JavaScript number as an integer, whereas here the field decides whether it is a float.
import { blake3 } from "@noble/hashes/blake3.js";
import { bytesToHex, concatBytes, hexToBytes, utf8ToBytes } from "@noble/hashes/utils.js";
import { utf8 } from "./utf8.js";

const MAJOR = { unsigned: 0x00, bytes: 0x40, text: 0x60, array: 0x80 };
const NULL = Uint8Array.of(0xf6);

// Shared, because asking a small array for its buffer is slow.
const scratch = new Uint8Array(9);
const afterInitial = new DataView(scratch.buffer, 1);

function item(initial: number, size: number, write: (view: DataView) => void): Uint8Array {
  scratch[0] = initial;
  write(afterInitial);
  return scratch.slice(0, 1 + size);
}

function head(major: number, argument: number): Uint8Array {
  if (argument < 24) return Uint8Array.of(major | argument);
  if (argument < 2 ** 8) return Uint8Array.of(major | 24, argument);
  if (argument < 2 ** 16) return item(major | 25, 2, (view) => view.setUint16(0, argument));
  if (argument < 2 ** 32) return item(major | 26, 4, (view) => view.setUint32(0, argument));
  return item(major | 27, 8, (view) => view.setBigUint64(0, BigInt(argument)));
}

export const unsigned = (value: number): Uint8Array => head(MAJOR.unsigned, value);
export const boolean = (value: boolean): Uint8Array => Uint8Array.of(value ? 0xf5 : 0xf4);
export const array = (...items: Uint8Array[]): Uint8Array => concatBytes(head(MAJOR.array, items.length), ...items);

export function bytes(value: Uint8Array | undefined): Uint8Array {
  return value ? concatBytes(head(MAJOR.bytes, value.length), value) : NULL;
}

export function hex(value: string | undefined): Uint8Array {
  return value === undefined ? NULL : bytes(hexToBytes(value));
}

export function text(value: string | undefined): Uint8Array {
  if (value === undefined) return NULL;
  const encoded = utf8(value);
  return concatBytes(head(MAJOR.text, encoded.length), encoded);
}

/** Encodes a finite number in the shortest precision that holds it exactly. */
export function float(value: number): Uint8Array {
  if (Math.fround(value) !== value) return item(0xfb, 8, (view) => view.setFloat64(0, value));
  const half = halfPrecision(value);
  if (half === undefined) return item(0xfa, 4, (view) => view.setFloat32(0, value));
  return item(0xf9, 2, (view) => view.setUint16(0, half));
}

/** The IEEE 754 binary16 bits of a value, if it has an exact representation. */
function halfPrecision(value: number): number | undefined {
  let significand = Math.abs(value) * 2 ** 24; // in units of the smallest subnormal
  let exponent = 0;
  for (; significand >= 2048; exponent++) significand /= 2;
  if (exponent > 29 || !Number.isInteger(significand)) return undefined;
  // The implicit leading bit of a normal number carries into the exponent field.
  return (value < 0 ? 0x8000 : 0) + (exponent << 10) + significand;
}

/** A hasher without input for each of the few contexts, since preparing one costs as much as hashing a claim. */
const hashers = new Map<string, ReturnType<typeof blake3.create>>();

/** BLAKE3 in derive-key mode, as hex. */
export function hashContent(context: string, content: Uint8Array): string {
  const prepared = hashers.get(context) ?? blake3.create({ context: utf8ToBytes(context) });
  hashers.set(context, prepared);
  return bytesToHex(prepared.clone().update(content).digest());
}
