// What an agent has said on a question, and which of it a correction takes back.
import type { Client } from "../client.js";
import { COMPLETE, EVENT, hashOf, LIST, type NamedClaim, withEvent, withMarks } from "../http/correction.js";
import { sourceHash } from "../signing/claim.js";
import { refuse } from "../signing/fields.js";
import { normalObject, type ObjectValue, type Value } from "../signing/value.js";
import type { Schemas } from "../types.js";
import type { Author } from "./author.js";
import { show } from "./facts.js";
import { type Period, periodOf, periodOfCurrent, periodOfNamed, periodText, samePeriod } from "./periods.js";
import type { Question } from "./scope.js";

type Stored = Schemas["Assertion"];
type Statement = Pick<NamedClaim, "object" | "source_metadata">;

const ALSO = "stemedb:also:";
const APART = "stemedb:apart:";

/** The claims that one correction withdraws, newest first. */
export class OwnClaims {
  readonly #author: Author;
  readonly #question: Question;
  #targets: Stored[];
  /** For each period of a value that is singled out: what it passes on, and the list to join then. */
  readonly #places: { stated: Period; period: Period; joined: Record<string, string> }[] = [];

  private constructor(author: Author, question: Question, targets: Stored[]) {
    this.#author = author;
    this.#question = question;
    this.#targets = targets;
  }

  /** Begins with all claims of a key and its predecessors, except those that they co-signed later. */
  static async read(author: Author, question: Question): Promise<OwnClaims> {
    const { client, scope, key } = author;
    const claims: Stored[] = [];
    const mine = { ...question, ...scope.reading, agent_id: key.agentId, limit: 1000 };
    // The lens brings in the aliases of the predicate. The node lists the claims name by name.
    for await (const claim of client.all({ ...mine, lens: "default" }, { warn: false })) claims.push(claim);
    claims.sort((a, b) => b.timestamp - a.timestamp || b.log_index - a.log_index);

    const keys = [key.agentId];
    if (!claims.every((claim) => signedFirst(claim, keys))) keys.push(...(await predecessors(client, key.agentId)));

    const own = claims.filter((claim) => signedFirst(claim, keys));
    return new OwnClaims(author, question, own);
  }

  /** The date of the newest target, or 0. */
  get newest(): number {
    return this.#targets[0]?.timestamp ?? 0;
  }

  /**
   * Keeps the claims with one value, and the outdated ones that would count again without them. Returns the metadata
   * with which a value from `source` takes its place in a list.
   */
  async narrowTo(value: Value, source: string): Promise<Record<string, string>> {
    const { client, scope } = this.#author;
    const wanted = normalObject(scope.storedValue(value));
    const { resolution } = await client.query({ ...this.#question, ...scope.reading, lens: "default", limit: 1 });
    const many = resolution?.explanation.many ?? false;

    const named: Stored[] = [];
    const rest: Stored[] = [];
    const outdated: Stored[] = [];
    const history: Stored[] = [];
    for (const old of this.#targets) {
      const outdates = (newer: Stored) => takesPlaceOf(newer, old, many);
      if (rest.some(outdates)) history.push(old);
      else if (named.some(outdates)) outdated.push(old);
      else if (!equal(old.object, wanted)) rest.push(old);
      else {
        named.push(old);
        const stated = periodOf(old);
        if (this.#places.some((place) => samePeriod(place.stated, stated))) continue;

        const later = [...rest, ...history].filter((newer) => outranks(newer, old, many));
        this.#places.push({ stated, period: periodOfNamed(old, later), joined: listToJoin([old], sourceHash(source)) });
      }
    }

    if (named.length === 0) {
      const current = [...new Set(rest.map((old) => this.#text(old)))].join(", ") || "none";
      const detail = `${this.#text({ object: wanted })} is not one of the agent's current values: ${current}`;
      refuse("object_invalid", "replaces", detail);
    }
    this.#targets = [...named, ...outdated];
    return listToJoin(named, sourceHash(source));
  }

  /** The claim whose class and confidence a correction from a source inherits. */
  async lastFrom(source: string): Promise<Stored | undefined> {
    const source_hash = sourceHash(source);
    const hasSource = (old: Stored) => old.source_hash === source_hash;
    const target = this.#targets.find(hasSource);
    if (target) return target;

    const { client, scope, key } = this.#author;
    const mine = { ...this.#question, ...scope.reading, agent_id: key.agentId, source_hash };
    const { assertions } = await client.query({ ...literally(mine), include: "superseded", limit: 1 });
    return assertions.find(hasSource); // a text only shares the name
  }

  /**
   * Gives claims the period of what they replace, unless they have one, and names it. A value that was singled out may
   * have had several periods. Each then gets its own claims.
   */
  async keepPeriods(claims: NamedClaim[]): Promise<{ claims: NamedClaim[]; periods: string[] }> {
    if (claims.some((claim) => periodText(periodOf(claim)))) return { claims, periods: [] };

    const kept: NamedClaim[] = [];
    const named = new Set<string>();
    for (const claim of claims) {
      const places = this.#places.length
        ? this.#places
        : [{ period: periodOfCurrent(claim, claims, this.#targets), joined: {} }];
      for (const { period, joined } of places) {
        const list = places.length > 1 ? joined : {}; // with one place, the claims have joined their list already
        kept.push(await withMarks(this.#author.key, claim, { ...list, ...period.marks }));
        named.add(periodText(period));
      }
    }
    return { claims: kept, periods: [...named].filter(Boolean) };
  }

  /**
   * Leaves a claim standing that the correction only repeats, and returns it as it is stored. That may be with the
   * event mark of a correction back.
   */
  async spare(claim: NamedClaim): Promise<NamedClaim> {
    for (const old of this.#targets.filter(({ object }) => equal(object, claim.object))) {
      const event = old.source_metadata?.[EVENT];
      const same = typeof event === "string" ? await withEvent(this.#author.key, claim, event) : claim;
      if (hashOf(same) === old.hash) {
        this.#targets = this.#targets.filter((each) => each !== old);
        return same;
      }
    }
    return claim;
  }

  get hashes(): string[] {
    return this.#targets.map(({ hash }) => hash);
  }

  /** Names what the withdrawn claims stated, and the new ones do not. */
  dropped(claims: readonly NamedClaim[], kept: readonly string[]): string[] {
    const stated = new Set(claims.map((claim) => this.#text(claim)));
    const withdrawn = this.#targets.filter(({ hash }) => !kept.includes(hash)).map((old) => this.#text(old));
    return [...new Set(withdrawn)].filter((text) => !stated.has(text));
  }

  #text({ object, source_metadata }: Statement): string {
    const { denies, valid_from, valid_until } = source_metadata ?? {};
    let text = show(this.#author.scope.shownValue(object));
    if (valid_from) text += ` from ${show(String(valid_from))}`;
    if (valid_until) text += ` until ${show(String(valid_until))}`;
    return denies === true ? `not ${text}` : text;
  }
}

async function predecessors(client: Client, agentId: string): Promise<string[]> {
  const keys: string[] = [];
  let cursor: string | undefined;
  do {
    const page = await client.request("get", "/v1/signing-keys", { query: { agent_id: agentId, cursor } });
    for (const { agent_id } of page.keys) {
      if (agent_id === agentId) return keys; // they come from the first to the last
      keys.push(agent_id);
    }
    cursor = page.next_cursor;
  } while (cursor);
  return keys;
}

function signedFirst({ signatures }: Stored, keys: readonly string[]): boolean {
  return signatures.some(
    ({ agent_id, log_index }) => keys.includes(agent_id) && log_index === signatures[0]?.log_index,
  );
}

function equal(a: ObjectValue, b: ObjectValue): boolean {
  return a.type === b.type && a.value === b.value;
}

function listOf(claim: Stored): string {
  const mark = claim.source_metadata?.[LIST];
  return typeof mark === "string" ? mark : "";
}

/** Whether a signer's newer claim has made an older one a previous value. */
function takesPlaceOf(newer: Stored, older: Stored, many: boolean): boolean {
  return outranks(newer, older, many) && samePeriod(periodOf(newer), periodOf(older));
}

/** Whether a signer's newer claim replaces an older one while both hold. */
function outranks(newer: Stored, older: Stored, many: boolean): boolean {
  const says = newer.source_metadata ?? {};
  const said = older.source_metadata ?? {};
  if (newer.source_hash !== older.source_hash || (many && says[COMPLETE] !== true)) return false;
  if (says.denies === true || said.denies === true) return false;

  const marks = [listOf(newer), listOf(older)];
  if (marks.some((mark) => mark.startsWith(APART) || mark.startsWith(ALSO))) return false;
  return marks[0] === "" || marks[0] !== marks[1];
}

function listToJoin(replaced: readonly Stored[], source: string): Record<string, string> {
  const listed = replaced.filter(listOf);
  const same = listed.find(({ source_hash }) => source_hash === source);
  if (same) return { [LIST]: listOf(same) };

  const other = listed.at(-1);
  return other ? { [LIST]: ALSO + other.hash.slice(0, 12) } : {};
}

/** Keeps a query to one subject. Without a lens, a name that ends in `*` would be a prefix. */
export function literally<Q extends { subject: string }>(query: Q): Q {
  return query.subject.endsWith("*") ? { ...query, lens: "default" } : query;
}
