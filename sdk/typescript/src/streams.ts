import { concatBytes, utf8ToBytes } from "@noble/hashes/utils.js";

/** A whole text, or one that arrives in pieces, such as a response body or a file stream. */
export type ByteSource = string | Uint8Array | ReadableStream<Uint8Array> | AsyncIterable<Uint8Array | string>;

const NEWLINE = 0x0a;

export async function* chunksOf(source: ByteSource): AsyncGenerator<Uint8Array> {
  if (typeof source === "string") {
    yield utf8ToBytes(source);
  } else if (ArrayBuffer.isView(source)) {
    yield source;
  } else if ("getReader" in source) {
    const reader = source.getReader(); // not every browser can iterate over a stream
    try {
      for (let next = await reader.read(); !next.done; next = await reader.read()) yield next.value;
    } finally {
      await reader.cancel().catch(() => {}); // a stream that failed has thrown its error above
    }
  } else {
    for await (const chunk of source) yield* chunksOf(chunk);
  }
}

/** Yields each line with its newline. A line that grows beyond `maxBytes` is yielded unfinished. */
export async function* linesOf(source: ByteSource, maxBytes: number): AsyncGenerator<Uint8Array> {
  let parts: Uint8Array[] = [];
  let size = 0;
  for await (const chunk of chunksOf(source)) {
    for (let start = 0; start < chunk.length;) {
      const end = chunk.indexOf(NEWLINE, start) + 1 || chunk.length;
      parts.push(chunk.subarray(start, end));
      size += end - start;
      start = end;
      if (chunk[end - 1] === NEWLINE || size > maxBytes) {
        yield concatBytes(...parts);
        parts = [];
        size = 0;
      }
    }
  }
  if (size > 0) yield concatBytes(...parts);
}
