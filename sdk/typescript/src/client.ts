import { assertBatch, type Claims } from "./http/batch.js";
import { correct } from "./http/correction.js";
import { readPages } from "./http/pages.js";
import { findSource } from "./http/source-name.js";
import { sourceReportOf } from "./http/source-report.js";
import { refuseGaps, tableLines, wholeTable } from "./http/table.js";
import { type Call, type CallOptions, Transport, type TransportOptions } from "./http/transport.js";
import { type Change, watch } from "./http/watch.js";
import type { SignedClaim } from "./signing/claim.js";
import { refuse, string } from "./signing/fields.js";
import type { Signer } from "./signing/key.js";
import { signSupersession, unixSeconds } from "./signing/sign.js";
import { toObject, type Value } from "./signing/value.js";
import type { Answer, Body, Method, Query, Route, Schemas } from "./types.js";
import { Writer, type WriterOptions } from "./writer/writer.js";

export interface ClientOptions extends TransportOptions {
  /** Makes every read wait for the highest log index that this client has seen, even a local read on another node. */
  readYourWrites?: boolean;
}

/** Up to how many characters the words of a search are sent in its URL. */
const LONGEST_IN_URL = 300;

type Stored = Schemas["AssertResponse"];
type Decision = Omit<Body<"/v1/decisions">, "value" | "denied" | "also" | "basis" | "valid_until"> & {
  /** The `index` of the answer that you saw. If its values, verdict or decision have changed, nothing is stored. */
  unchanged_since?: number;
};
type ReasonOptions = CallOptions & { reason?: string };

/**
 * Talks to a cluster. Requests move on to another node when one fails or hangs. That is safe for writes too: an
 * entry is identified by its content, so one that was already stored answers `exists`.
 *
 * A refusal is an `ApiError`, and `UnreachableError` means that no node answered.
 */
export class Client {
  #transport: Transport;
  readonly #readYourWrites: boolean;

  /** @param urls the nodes, as a list or separated by commas */
  constructor(urls: string | readonly string[], options: ClientOptions = {}) {
    this.#transport = new Transport(urls, options);
    this.#readYourWrites = options.readYourWrites ?? false;
  }

  /**
   * A view whose reads, and warnings on writes, keep to the subjects with a prefix, as those of such an API key do.
   * Each of its requests waits for `check`, and is not sent if that throws.
   */
  within(prefix: string, check?: (signal: AbortSignal) => Promise<void>): Client {
    const view = new Client(this.#transport.endpoints.urls, { readYourWrites: this.#readYourWrites });
    view.#transport = this.#transport.within(prefix, check);
    return view;
  }

  /** A handle that writes facts for the source with this name or URL. It never makes a key. */
  writer(source: string, options: WriterOptions = {}): Writer {
    return new Writer(this.#transport, source, options);
  }

  /** Stores a signed claim. The status is `created`, `exists`, `cosigned` or `quarantined`. */
  assert(claim: SignedClaim, options?: CallOptions): Promise<Stored> {
    return this.#write("/v1/assert", claim, options);
  }

  /**
   * Stores any number of claims in order, one request at a time. Each claim has a result, which may be `refused`.
   * @throws BatchError with the results so far
   */
  assertBatch(claims: Claims, options?: CallOptions): Promise<Schemas["BatchResponse"]> {
    return assertBatch(this.#transport, claims, options);
  }

  /**
   * Stores a claim in the place of earlier ones of the same agent, of which up to 16 go at once. It takes their period
   * unless it has one, and their date unless its own is more than five minutes old, so take its `hash` from the result.
   * If it cannot count, they stay, and `kept` lists them.
   */
  async correct(
    key: Signer,
    claim: SignedClaim & { source?: string },
    corrects: string | readonly string[],
    { reason, ...options }: ReasonOptions = {},
  ): Promise<Stored> {
    const targets = [];
    for (const hash of [corrects].flat()) targets.push(await this.expandHash(hash, options));

    const result = await correct(this, { key, claim, targets, reason }, {}, options);
    this.#transport.warnings.note(result, options);
    return result;
  }

  /** Takes one of the agent's claims out of the answers. It stays in the history. */
  retract(key: Signer, hash: string, options?: ReasonOptions): Promise<Stored> {
    return this.#setStanding("Retracts", key, hash, options);
  }

  /** Brings back a claim that was retracted or replaced. */
  restore(key: Signer, hash: string, options?: ReasonOptions): Promise<Stored> {
    return this.#setStanding("Restores", key, hash, options);
  }

  /** Stores the result of `signSupersession`. */
  supersede(supersession: Body<"/v1/supersede">, options?: CallOptions): Promise<Stored> {
    return this.#write("/v1/supersede", supersession, options);
  }

  /** Stores the result of `signVote`. */
  vote(vote: Body<"/v1/vote">, options?: CallOptions): Promise<Stored> {
    return this.#write("/v1/vote", vote, options);
  }

  /** Stores the result of `signEndorsement`. */
  endorse(endorsement: Body<"/v1/trust/endorsements">, options?: CallOptions): Promise<Stored> {
    return this.#write("/v1/trust/endorsements", endorsement, options);
  }

  /** Stores the result of `signEpoch`. Claims name the epoch by the hash in the answer. */
  epoch(epoch: Body<"/v1/epoch">, options?: CallOptions): Promise<Stored> {
    return this.#write("/v1/epoch", epoch, options);
  }

  /** Gives a source a title, a URI or its text. */
  registerSource(source: Body<"/v1/sources">, options?: CallOptions): Promise<Stored> {
    return this.#write("/v1/sources", source, options);
  }

  /**
   * Takes every claim on a source, by name or hash, out of the answers. Needs an admin API key. A prefix such as
   * `forum/*` covers all sources that are named so far, and `sources` lists them.
   */
  async retractSource(source: string, reason: string, options?: CallOptions): Promise<Stored> {
    const sources = source.endsWith("*") ? source : await findSource(this, source, options);
    return this.#write(fill("/v1/sources/{hash}/retract", sources), { reason }, options);
  }

  /** Undoes `retractSource`. */
  async reinstateSource(source: string, reason: string, options?: CallOptions): Promise<Stored> {
    const sources = source.endsWith("*") ? source : await findSource(this, source, options);
    return this.#write(fill("/v1/sources/{hash}/reinstate", sources), { reason }, options);
  }

  /**
   * Says how the values of a predicate are read and compared. Needs a reviewer API key. What you leave out stays, and
   * null clears it. An alias stands for the predicate that has it.
   */
  describePredicate(description: Body<"/v1/predicates", "patch">, options?: CallOptions): Promise<Stored> {
    return this.#write("/v1/predicates", description, options, "PATCH");
  }

  /**
   * Changes the standing rules of a predicate, and keeps the rest of its schema. Needs a reviewer API key. A rule that
   * you leave out stays, and an empty one is cleared. An alias stands for the predicate that it belongs to.
   */
  async setRules(
    predicate: string,
    { prefer, lens }: { prefer?: readonly string[]; lens?: string },
    options?: CallOptions,
  ): Promise<Stored> {
    return this.describePredicate({ name: predicate, prefer: prefer as string[] | undefined, lens }, options);
  }

  /** Joins two names of one entity, or with `removed` separates them. Needs a reviewer API key. */
  setAlias(alias: Body<"/v1/concepts/aliases">, options?: CallOptions): Promise<Stored> {
    return this.#write("/v1/concepts/aliases", alias, options);
  }

  /**
   * Settles a question. Needs a reviewer's API key. With the `last_decision` of the answer that you saw, it is refused
   * with the code `decision_outdated` if somebody has decided since. `value` and `also` are the whole answer. If the
   * predicate has many values, they are accepted or `denied`, and the others are left as they are. From `valid_until`
   * on, the question is open again. A decision on a list cannot end.
   */
  async settle(
    decision: Decision & {
      value: Value;
      denied?: boolean;
      also?: { value: Value; denied?: boolean }[];
      valid_until?: Date | string | number;
    },
    options?: CallOptions,
  ): Promise<Stored> {
    const also = decision.also?.map((other) => ({ ...other, value: toObject(other.value) }));
    const end = decision.valid_until;
    const valid_until = end instanceof Date ? String(end.toJSON() ?? end) : end; // an invalid Date must not become no end
    return this.#decide({ ...decision, value: toObject(decision.value), also, valid_until }, options);
  }

  /** Reopens a settled question. Needs a reviewer API key. */
  reopen(decision: Decision, options?: CallOptions): Promise<Stored> {
    return this.#decide({ ...decision, value: undefined }, options);
  }

  /** A claim with its votes, supersessions and source. */
  async get(
    hash: string,
    query?: Query<"/v1/assertions/{hash}">,
    options?: CallOptions,
  ): Promise<Answer<"/v1/assertions/{hash}">> {
    return this.#read(fill("/v1/assertions/{hash}", hash), query, options);
  }

  /** One page of claims, and with `lens` the answer to the question as `resolution`. */
  query(query?: Query<"/v1/query">, options?: CallOptions): Promise<Answer<"/v1/query">> {
    return this.#read("/v1/query", query, options);
  }

  /** The claims of every page of a query. It warns if some have expired. */
  async *all(query: Query<"/v1/query"> = {}, options?: CallOptions): AsyncGenerator<Schemas["Assertion"]> {
    const noteThinned = this.#transport.warnings.ofThinned(options);
    let cursor = query.cursor;
    do {
      const page = await this.query({ ...query, cursor }, options);
      noteThinned(Boolean(page.thinned?.length));
      yield* page.assertions;
      cursor = page.next_cursor;
    } while (cursor);
  }

  /**
   * The answer to a question, with its verdict, sources, rivals and reason. A date in `as_of`, such as `"2024-05-31"`,
   * means the end of that day in UTC, and may lie in the future. `previously: false` leaves out the values that held
   * before, which is much quicker for a question that is often updated. `since: true` adds since when it has had its value.
   */
  answer(query: Query<"/v1/answer">, options?: CallOptions): Promise<Answer<"/v1/answer">> {
    return this.#read("/v1/answer", query, options);
  }

  /** All values of a question, and how contested it is. */
  skeptic(query: Query<"/v1/skeptic">, options?: CallOptions): Promise<Answer<"/v1/skeptic">> {
    return this.#read("/v1/skeptic", query, options);
  }

  /** The answer of each class of source. */
  layered(query: Query<"/v1/layered">, options?: CallOptions): Promise<Answer<"/v1/layered">> {
    return this.#read("/v1/layered", query, options);
  }

  /** What a subject must use, must not use and requires. */
  constraints(query: Query<"/v1/constraints">, options?: CallOptions): Promise<Answer<"/v1/constraints">> {
    return this.#read("/v1/constraints", query, options);
  }

  /** The questions on which sources disagree, and their total. `sort: "dissent"` puts the most disputed first. */
  conflicts(query?: Query<"/v1/conflicts">, options?: CallOptions): Promise<Answer<"/v1/conflicts">> {
    return this.#read("/v1/conflicts", query, options);
  }

  /** The spellings that are in use for up to 1,000 subjects, predicates and sources each. */
  spellings(
    names: Body<"/v1/spellings">,
    query?: Query<"/v1/spellings", "post">,
    options?: CallOptions,
  ): Promise<Answer<"/v1/spellings", "post">> {
    const body = JSON.stringify(names);
    return this.#transport.json({ ...options, method: "POST", path: "/v1/spellings", ...this.#fresh(query), body });
  }

  /** Questions by words, best first, each with its leading value. */
  search(query: Query<"/v1/search">, options?: CallOptions): Promise<Answer<"/v1/search">> {
    const { q = "", ...filters } = query;
    if (q.length <= LONGEST_IN_URL) return this.#read("/v1/search", query, options);
    const body = JSON.stringify({ q });
    return this.#transport.json({ ...options, method: "POST", path: "/v1/search", ...this.#fresh(filters), body });
  }

  /** Questions whose claims carry the vectors nearest to this one. With `q`, words count too. */
  searchByVector(
    vector: ArrayLike<number>,
    { q, ...query }: Query<"/v1/search"> = {},
    options?: CallOptions,
  ): Promise<Answer<"/v1/search">> {
    const body = JSON.stringify({ q, vector: Array.from(vector) });
    return this.#transport.json({ ...options, method: "POST", path: "/v1/search", ...this.#fresh(query), body });
  }

  /**
   * Subjects whose answers meet conditions, such as `where: ["class=[A, B]", "price<20", "!warning"]`.
   * `advisory.severity` is the severity of the subject that `advisory` refers to.
   */
  find(query: Query<"/v1/find">, options?: CallOptions): Promise<Answer<"/v1/find">> {
    return this.#read("/v1/find", query, options);
  }

  /** Every page of `find`, read as `rows` reads those of a table. A page that says `truncated` may lack matches. */
  async *findPages(query: Query<"/v1/find">, options?: CallOptions): AsyncGenerator<Answer<"/v1/find">> {
    const pages = readPages(query, false, async (next) => {
      const page = await this.find(next, options);
      return { entries: page.matches, end: page };
    });
    for await (const { entries, end } of pages) yield { ...end, matches: entries };
  }

  /** The chains of answers along a path, such as `path: ["employer", "city"]`. A leading `^` goes backwards. */
  follow(query: Query<"/v1/follow">, options?: CallOptions): Promise<Answer<"/v1/follow">> {
    return this.#read("/v1/follow", query, options);
  }

  /** The answers of one state as they arrive: a header, a row for each entity, and the end. Throws if it is cut off. */
  table(query?: Omit<Query<"/v1/table">, "format">, options?: CallOptions): AsyncGenerator<Schemas["TableLine"]> {
    return tableLines(this.tableFile({ ...query, format: "ndjson" }, options));
  }

  /**
   * The rows of a table, which it reads in pages of `limit` rows, but all further rows of a sorted table at once. The loop
   * may take its time and write, and a row that stays in the table is yielded exactly once, even if a page breaks off
   * and is read again. It throws if answers are expired or truncated, unless `strict` is false.
   */
  async *rows(
    query: Omit<Query<"/v1/table">, "format" | "total"> = {},
    options?: CallOptions,
  ): AsyncGenerator<Schemas["TableRow"]> {
    const pages = readPages(query, true, async (next) => {
      const asked = this.#fresh({ ...next, total: false, format: "ndjson" });
      const page = await this.#transport.collect({ ...options, path: "/v1/table", ...asked }, wholeTable);

      if (query.strict !== false) refuseGaps(page.end);
      return page;
    });
    for await (const { entries } of pages) yield* entries;
  }

  /**
   * The bytes of the table in a `format` such as CSV, Parquet or xlsx. It throws if it is cut off, or if the file would
   * lose a value and `strict` is not false.
   */
  tableFile(query: Query<"/v1/table">, options?: CallOptions): AsyncGenerator<Uint8Array> {
    return this.#file("/v1/table", query, options);
  }

  /** How many answers have each verdict, in total and by predicate. With `by`, also for each group of rows. */
  verdicts(query?: Query<"/v1/verdicts">, options?: CallOptions): Promise<Answer<"/v1/verdicts">> {
    return this.#read("/v1/verdicts", query, options);
  }

  /** Everything that is known of a subject. */
  async describe(
    name: string,
    query?: Query<"/v1/subjects/{name}">,
    options?: CallOptions,
  ): Promise<Answer<"/v1/subjects/{name}">> {
    return this.#read(fill("/v1/subjects/{name}", name), query, options);
  }

  /** The predicates in use, with examples of their subjects. */
  directory(query?: Query<"/v1/directory">, options?: CallOptions): Promise<Answer<"/v1/directory">> {
    return this.#read("/v1/directory", query, options);
  }

  /** Subjects with their predicates. */
  subjects(query?: Query<"/v1/subjects">, options?: CallOptions): Promise<Answer<"/v1/subjects">> {
    return this.#read("/v1/subjects", query, options);
  }

  /** Predicates with their descriptions. */
  predicates(query?: Query<"/v1/predicates">, options?: CallOptions): Promise<Answer<"/v1/predicates">> {
    return this.#read("/v1/predicates", query, options);
  }

  /** The settled questions. With `ends_before`, only those whose `valid_until` is that time or earlier. */
  decisions(query?: Query<"/v1/decisions">, options?: CallOptions): Promise<Answer<"/v1/decisions">> {
    return this.#read("/v1/decisions", query, options);
  }

  /** A page of all decisions and reopenings, newest first. */
  decisionHistory(
    query?: Query<"/v1/decisions/history">,
    options?: CallOptions,
  ): Promise<Answer<"/v1/decisions/history">> {
    return this.#read("/v1/decisions/history", query, options);
  }

  /** Scores lenses and sources on the decisions. To accept one of its offers, store that offer's `descriptions`. */
  decisionReport(
    query?: Query<"/v1/decisions/report">,
    options?: CallOptions,
  ): Promise<Answer<"/v1/decisions/report">> {
    return this.#read("/v1/decisions/report", query, options);
  }

  /** Near names, values that do not fit their predicate, and stale or orphaned claims. */
  lint(query?: Query<"/v1/lint">, options?: CallOptions): Promise<Answer<"/v1/lint">> {
    return this.#read("/v1/lint", query, options);
  }

  /** Where a claim comes from, and what superseded it. */
  async trace(
    hash: string,
    query?: Query<"/v1/trace/{hash}">,
    options?: CallOptions,
  ): Promise<Answer<"/v1/trace/{hash}">> {
    return this.#read(fill("/v1/trace/{hash}", hash), query, options);
  }

  /** A source, by its name or hash. */
  async source(
    hash: string,
    query?: Query<"/v1/sources/{hash}">,
    options?: CallOptions,
  ): Promise<Answer<"/v1/sources/{hash}">> {
    return this.#read(fill("/v1/sources/{hash}", await findSource(this, hash, options)), query, options);
  }

  /** What each source covers and how it has done, the most reliable first. */
  sourceReport(query?: Query<"/v1/source-report">, options?: CallOptions): Promise<Schemas["SourceReport"]> {
    return this.#transport.collect({ ...options, path: "/v1/source-report", ...this.#fresh(query) }, sourceReportOf);
  }

  /** What rests on a source, by its name or hash, and which answers would change without it. */
  async impact(
    hash: string,
    query?: Query<"/v1/sources/{hash}/impact">,
    options?: CallOptions,
  ): Promise<Answer<"/v1/sources/{hash}/impact">> {
    return this.#read(fill("/v1/sources/{hash}/impact", await findSource(this, hash, options)), query, options);
  }

  /** How far an agent is trusted. */
  async trust(
    agentId: string,
    query?: Query<"/v1/trust/{agent}">,
    options?: CallOptions,
  ): Promise<Answer<"/v1/trust/{agent}">> {
    return this.#read(fill("/v1/trust/{agent}", agentId), query, options);
  }

  /** The questions that changed since a time, or between two. With `steps`, the answers that one question has had. */
  diff(query: Query<"/v1/diff">, options?: CallOptions): Promise<Answer<"/v1/diff">> {
    return this.#read("/v1/diff", query, options);
  }

  /** One page of changes in the order of the log. A position that a restore has lost is refused, as in `watch`. */
  feed(query?: Query<"/v1/feed">, options?: CallOptions): Promise<Answer<"/v1/feed">> {
    return this.#read("/v1/feed", query, options);
  }

  /** The keys that nodes sign receipts with. */
  nodeKeys(query?: Query<"/v1/cluster/keys">, options?: CallOptions): Promise<Answer<"/v1/cluster/keys">> {
    return this.#read("/v1/cluster/keys", query, options);
  }

  /** The full hash of a claim, from at least its first six digits. */
  async expandHash(prefix: string, options?: CallOptions): Promise<string> {
    if (prefix.length === 64) return prefix;
    return (await this.#read<{ hash: string }>(fill("/v1/hashes/{prefix}", prefix), {}, options)).hash;
  }

  /**
   * Follows changes from `after`, `since` or now, until the loop is left or the signal is aborted. It resumes on
   * another node when one is lost, and misses and repeats nothing. With a `lens` it yields the current answer to a
   * question, and then each different one.
   *
   * Filters select only claims and decisions. To keep a copy, pass `events: "all"`, which adds retractions, erasures
   * and whatever else may make a selected claim count or stop counting. Then read each event's `questions` again, or
   * everything if it lacks them.
   *
   * After a restore, and from a position that a restore has lost, it throws an `ApiError` with the code
   * `history_mismatch`.
   */
  watch(query: Query<"/v1/watch"> = {}, options?: CallOptions): AsyncGenerator<Change> {
    return watch(this.#transport, query, options);
  }

  /**
   * The bytes of an export, to save or to pass to `verifyExport` or `readExport`. It warns if claims are left out because
   * they have expired. Needs an admin API key.
   */
  export(query?: Query<"/v1/export">, options?: CallOptions): AsyncGenerator<Uint8Array> {
    return this.#file("/v1/export", query ?? {}, options, (headers) => {
      const completeFrom = Number.parseInt(headers.get("X-Stemedb-Complete-From") ?? "0", 10);
      this.#transport.warnings.ofThinned(options)((query?.since ?? 0) < completeFrom);
    });
  }

  /**
   * Calls any JSON route of the API with its types. `param` fills the placeholder in the path.
   * @example await db.request("delete", "/v1/keys/{id}", { param: id })
   */
  async request<M extends Method, P extends Route<M>>(
    method: M,
    path: P,
    { param, query, body, ...options }: CallOptions & { param?: string; query?: Query<P, M>; body?: Body<P, M> } = {},
  ): Promise<Answer<P, M>> {
    const route: string = path;
    const parameters: { consistency?: string } = query ?? {};
    return this.#transport.json({
      ...options,
      method: method.toUpperCase(),
      path: fill(route, param),
      // Without `consistency`, a read is linearizable or its route takes no `min_index`.
      ...(parameters.consistency ? this.#fresh(parameters) : { query: parameters }),
      body: JSON.stringify(body),
      once: method === "post" && route.startsWith("/v1/keys"), // a repeat would make a second secret
    });
  }

  async #setStanding(
    type: "Retracts" | "Restores",
    key: Signer,
    hash: string,
    { reason, ...options }: ReasonOptions = {},
  ): Promise<Stored> {
    const superseded = await this.expandHash(hash, options);
    // Retracting, restoring and retracting within a second repeats the first entry, which changes nothing. A node
    // refuses timestamps far ahead of its clock, so this loop ends.
    for (let timestamp = unixSeconds(); ; timestamp++) {
      const entry = await signSupersession(key, { superseded, type, reason, timestamp });
      const answer = await this.supersede(entry, { ...options, warn: false });
      if (answer.status === "exists") continue;

      this.#transport.warnings.note(answer, options);
      return answer;
    }
  }

  #read<T>(path: string, query?: object, options?: CallOptions): Promise<T> {
    return this.#transport.json({ ...options, path, ...this.#fresh(query) });
  }

  #file(
    path: string,
    query: object,
    options: CallOptions | undefined,
    onOpen?: (headers: Headers) => void,
  ): AsyncGenerator<Uint8Array> {
    return this.#transport.stream({ ...options, path, ...this.#fresh(query) }, undefined, onOpen);
  }

  #decide<D extends Decision>({ unchanged_since, ...decision }: D, options?: CallOptions): Promise<Stored> {
    return this.#write("/v1/decisions", decision, { ...options, query: { unchanged_since } });
  }

  async #write(
    path: string,
    body: object,
    options?: CallOptions & Pick<Call, "query">,
    method = "POST",
  ): Promise<Stored> {
    const result = await this.#transport.json<Stored>({ ...options, method, path, body: JSON.stringify(body) });
    this.#transport.warnings.note(result, options);
    return result;
  }

  #fresh(query: object = {}): Pick<Call, "query" | "fresh"> {
    if (typeof query !== "object") refuse("invalid_parameter", "query", "pass the parameters as an object");
    return { query, fresh: this.#readYourWrites };
  }
}

/** Puts a value in place of the placeholder in a path. */
function fill(path: string, value = ""): string {
  return path.replace(/\{(\w+)\}/, (_, name) => {
    // URLs resolve dot segments even when they are escaped, which would call another route.
    if (/^\.{0,2}$/.test(value)) refuse("invalid_parameter", name, 'must not be empty, "." or ".."');
    return encodeURIComponent(string(value, name));
  });
}
