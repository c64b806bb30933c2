import { BrokenOffError, StemeDBError } from "../errors.js";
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
  throw new BrokenOffError(
    "incomplete_table",
    "the table is incomplete: the answer broke off before its end; ask again",
  );
}

/** Collects the rows of a table, and its end. */
export async function wholeTable(body: ByteSource) {
  const entries: Schemas["TableRow"][] = [];
  let end: Partial<Schemas["TableEnd"]> = {};
  for await (const line of tableLines(body)) {
    if (line.row) entries.push(line.row);
    end = line.end ?? end;
  }

  return { entries, end };
}

/** Throws if the marks of a table say that its rows lack values. */
export function refuseGaps({ expired, notes = [] }: Partial<Schemas["TableEnd"]>): void {
  // Names may stand anywhere in a note but at its end.
  for (const note of notes) {
    if (note.endsWith("has expired")) throw loss(note, "ask about a later time");
    if (/only the newest \d+ claims$/.test(note)) throw loss(`it is truncated: ${note}`, "narrow the request");
  }
  if (expired) throw loss("the history of some rows has expired", "ask about a later time");
}

function loss(detail: string, instead: string): StemeDBError {
  const fix = `${instead}, or accept the loss with strict: false`;
  return new StemeDBError("incomplete_table", `the table is incomplete: ${detail}; ${fix}`);
}
