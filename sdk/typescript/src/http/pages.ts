const PAGE_SIZE = 1000;

interface Paging {
  after?: string | undefined;
  cursor?: string | undefined;
  limit?: number | undefined;
}

/** The entries of a page, and the response or its end, which says where the next ones begin. */
interface Page<E, R> {
  entries: E[];
  end: R;
}

/**
 * Each page that `read` returns, behind the last name. A sorted list has only offsets, which the writes of a loop would
 * shift. So a loop that wants more than its first page gets what is left of a new reading. That is one request if the
 * list is `unlimited`.
 */
export async function* readPages<
  Q extends Paging,
  E extends { subject: string },
  R extends { next_cursor?: string; next_after?: string },
>(query: Q, unlimited: boolean, read: (query: Q) => Promise<Page<E, R>>): AsyncGenerator<Page<E, R>> {
  let start: Q = { ...query, limit: query.limit ?? PAGE_SIZE };
  let seen: Set<string>;
  for (;;) {
    const page = await read(start);
    seen = new Set(page.entries.map(({ subject }) => subject));
    yield page;
    if (!page.end.next_cursor) return;
    if (!page.end.next_after) break;
    start = { ...start, after: page.end.next_after, cursor: undefined };
  }

  const pages: Page<E, R>[] = [];
  let cursor = start.cursor;
  do {
    const page = await read({ ...start, cursor, limit: unlimited ? undefined : start.limit });
    pages.push(page);
    cursor = page.end.next_cursor;
  } while (cursor);

  for (const { entries, end } of pages) {
    const unseen = entries.filter(({ subject }) => !seen.has(subject));
    for (const { subject } of unseen) seen.add(subject);
    if (unseen.length > 0 || !end.next_cursor) yield { entries: unseen, end };
  }
}
