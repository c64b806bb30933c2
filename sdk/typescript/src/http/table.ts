import { StemeDBError } from "../errors.js";
import { type ByteSource, linesOf } from "../streams.js";
import type { Schemas } from "../types.js";

/** Yields the header, the rows and the end of a table, and throws if it stops before its end. */
export async function* tableLines(body: ByteSource): AsyncGenerator<Schemas["TableLine"]> {
  const decoder = new TextDecoder();
  for await (const bytes of linesOf(body, Number.POSITIVE_INFINITY)) {
    const text = decoder.decode(bytes);
    if (!text.endsWith("\n")) break;
    const line: Schemas["TableLine"] = JSON.parse(text);
    if (line.error) throw new StemeDBError("incomplete_table", `the table is incomplete: ${line.error}`);
    if (line.header || line.row || line.end) yield line;
    if (line.end) return;
  }
  throw new StemeDBError("incomplete_table", "the table is incomplete: the answer broke off before its end; ask again");
}
