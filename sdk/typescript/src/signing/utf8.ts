// Most names and values are short and ASCII. For those, TextEncoder costs many times more than a loop.
import { utf8ToBytes } from "@noble/hashes/utils.js";

const NOT_ASCII = /\P{ASCII}/u;

export function utf8(text: string): Uint8Array {
  if (NOT_ASCII.test(text)) return utf8ToBytes(text);

  const bytes = new Uint8Array(text.length);
  for (let i = 0; i < text.length; i++) bytes[i] = text.charCodeAt(i);
  return bytes;
}

export function utf8Length(text: string): number {
  return NOT_ASCII.test(text) ? utf8ToBytes(text).length : text.length;
}
