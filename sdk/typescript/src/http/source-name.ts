import { ApiError } from "../errors.js";
import { sourceHash } from "../signing/claim.js";
import { string } from "../signing/fields.js";
import type { Answer, Body } from "../types.js";
import type { CallOptions } from "./transport.js";

/** What `findSource` needs of a client. */
interface SourceReader {
  spellings(
    names: Body<"/v1/spellings">,
    query: undefined,
    options?: CallOptions,
  ): Promise<Answer<"/v1/spellings", "post">>;
  source(hash: string, query: undefined, options?: CallOptions): Promise<unknown>;
}

/**
 * The whole or short hash of a source that is given as either, or by its name. A name that looks like a short hash,
 * as a PubMed id does, comes first.
 */
export async function findSource(client: SourceReader, given: string, options?: CallOptions): Promise<string> {
  const text = string(given, "hash");
  if (/^[0-9a-f]{64}$/.test(text)) return text;

  const mayBeDoi = /10\.\d+(\/|%2f)/i.test(text);
  if (mayBeDoi) {
    const { sources } = await client.spellings({ sources: [text], exact: true }, undefined, options);
    return sourceHash(sources?.[0]?.use ?? text);
  }

  const named = sourceHash(text);
  if (!/^[0-9a-f]{6,}$/.test(text)) return named;

  try {
    await client.source(named, undefined, options);
    return named;
  } catch (error) {
    if (error instanceof ApiError && error.code === "not_found") return text;
    throw error;
  }
}
