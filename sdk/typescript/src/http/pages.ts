// Reading all pages of a table or of a find.
import { ApiError } from "../errors.js";

const PAGE_SIZE = 1000;

interface Paging {
  after?: string | undefined;
  cursor?: string | undefined;
  limit?: number | undefined;
}

/** A page, with the number of its entries and where the next one begins. */
interface Page<T> {
  value: T;
  entries: number;
  end: { next_cursor?: string; next_after?: string };
}

/**
 * Each page that `read` returns. It continues behind the last name where it can, and else by the offset: in a sorted
 * list, and at a node of version 0.7.
 */
export async function* readPages<Q extends Paging, T>(
  query: Q,
  read: (query: Q) => Promise<Page<T>>,
): AsyncGenerator<T> {
  const first = { ...query, limit: query.limit ?? PAGE_SIZE };
  let offset = Number(query.cursor ?? 0);
  const byOffset = (): Q => ({ ...first, cursor: String(offset) });

  for (let next: Q = first; ; ) {
    const behindName = next.after !== first.after;
    const { value, entries, end } = await read(next).catch((error: unknown) => {
      if (behindName && refusesAfter(error)) return read(byOffset());
      throw error;
    });

    yield value;
    if (!end.next_cursor) return;
    offset += entries;
    next = end.next_after ? { ...first, after: end.next_after, cursor: undefined } : byOffset();
  }
}

function refusesAfter(error: unknown): boolean {
  return error instanceof ApiError && error.code === "unknown_parameter" && error.problem.field === "after";
}
