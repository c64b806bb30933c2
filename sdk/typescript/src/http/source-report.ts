import { BrokenOffError, StemeDBError } from "../errors.js";
import { type ByteSource, linesOf } from "../streams.js";
import type { Schemas } from "../types.js";

/** Waits for the line that has the report on sources, and throws if none comes. */
export async function sourceReportOf(body: ByteSource): Promise<Schemas["SourceReport"]> {
  const decoder = new TextDecoder();
  for await (const bytes of linesOf(body, Number.POSITIVE_INFINITY)) {
    const text = decoder.decode(bytes);
    if (!text.endsWith("\n")) break;
    const line: Schemas["SourceReportLine"] = JSON.parse(text);
    if (line.error) throw new StemeDBError("incomplete_report", `the report failed: ${line.error}`);
    if (line.report) return line.report;
  }
  throw new BrokenOffError("incomplete_report", "the report broke off; ask again");
}
