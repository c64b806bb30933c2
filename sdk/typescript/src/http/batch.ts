import { BatchError, StemeDBError } from "../errors.js";
import type { SignedClaim } from "../signing/claim.js";
import { utf8Length } from "../signing/utf8.js";
import type { Schemas } from "../types.js";
import { type CallOptions, MAX_PROOFS, type Transport } from "./transport.js";

export type Claims = Iterable<SignedClaim> | AsyncIterable<SignedClaim>;
type BatchResponse = Schemas["BatchResponse"];

export const MAX_CLAIMS = 1000;
/** A node takes more, but wants a whole request within 30 s, also at 1 Mbit/s. */
export const MAX_BYTES = 2 ** 20;

export async function assertBatch(transport: Transport, claims: Claims, options?: CallOptions): Promise<BatchResponse> {
  const all: BatchResponse = { results: [], index: 0 };
  try {
    for await (const part of split(claims)) {
      const { results, index } = await sendBatch(transport, part, options);
      for (const result of results) {
        all.results.push({ ...result, line: all.results.length + 1 });
        transport.warnings.note(result, options);
      }
      all.index = Math.max(all.index, index);
    }
  } catch (cause) {
    throw new BatchError(all.results, cause);
  }
  return all;
}

/** Encodes claims, and groups them into requests. */
async function* split(claims: Claims): AsyncGenerator<string[]> {
  let part: string[] = [];
  let bytes = 0;
  for await (const claim of claims) {
    const json = JSON.stringify(claim);
    const size = utf8Length(json) + 1;
    if (part.length === MAX_CLAIMS || (part.length > 0 && bytes + size >= MAX_BYTES)) {
      yield part;
      part = [];
      bytes = 0;
    }
    part.push(json);
    bytes += size;
  }
  if (part.length > 0) yield part;
}

/** Sends one request, then again the claims whose proof of work was spent, as happens after a lost answer. */
export async function sendBatch(
  transport: Transport,
  claims: string[],
  options?: CallOptions & { query?: object },
  proofs = 0,
): Promise<BatchResponse> {
  const body = `[${claims.join(",")}]`;
  const answer = await transport.json<BatchResponse>({ ...options, method: "POST", path: "/v1/assert/batch", body });
  if (answer.results.length !== claims.length) {
    throw new StemeDBError("unexpected_answer", `${answer.results.length} results for ${claims.length} claims`);
  }
  const spent = answer.results.map(({ code }) => code === "work_reused" || code === "work_stale");
  if (!spent.includes(true) || proofs === MAX_PROOFS) return answer;
  const again = await sendBatch(
    transport,
    claims.filter((_, i) => spent[i]),
    options,
    proofs + 1,
  );
  return {
    results: answer.results.map((result, i) => (spent[i] && again.results.shift()) || result),
    index: Math.max(answer.index, again.index),
  };
}
