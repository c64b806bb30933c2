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
 * Each page that `read` returns. It continues behind the last name where it can, and else by the offset, as in a sorted
 * list.
 */
export async function* readPages<Q extends Paging, T>(
  query: Q,
  read: (query: Q) => Promise<Page<T>>,
): AsyncGenerator<T> {
  const first = { ...query, limit: query.limit ?? PAGE_SIZE };
  let offset = Number(query.cursor ?? 0);
  const byOffset = (): Q => ({ ...first, cursor: String(offset) });

  for (let next: Q = first; ; ) {
    const { value, entries, end } = await read(next);
    yield value;
    if (!end.next_cursor) return;
    offset += entries;
    next = end.next_after ? { ...first, after: end.next_after, cursor: undefined } : byOffset();
  }
}
