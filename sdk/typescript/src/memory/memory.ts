import { defaultKey, PrivateNode, setting } from "#platform";
import { Client } from "../client.js";
import { type NamedClaim, planCorrection } from "../http/correction.js";
import { isObject, refuse } from "../signing/fields.js";
import type { Signer } from "../signing/key.js";
import { markList } from "../signing/list.js";
import { signClaim, signSupersession, unixSeconds } from "../signing/sign.js";
import { normalObject, type Value } from "../signing/value.js";
import type { Query } from "../types.js";
import type { Author } from "./author.js";
import { Followed } from "./chains.js";
import { Explanation, type Fact, PASSAGE, show } from "./facts.js";
import { forgetRecalled } from "./forget-recalled.js";
import { advising, type ForgetFactOptions, type ForgetOptions, type Forgotten, forget } from "./forgetting.js";
import { DEFAULT_AGENT, Introduction } from "./introduction.js";
import { storeLastWord } from "./last-word.js";
import { checkClaims, checkCorrection, checkForgotten } from "./lost-keys.js";
import { askerOf, type ChatModel, type Model } from "./model.js";
import { checkOptions } from "./options.js";
import { type ContextOptions, context, type Recalled, type RecallOptions, recall } from "./recall.js";
import { type Question, Scope } from "./scope.js";
import type { RememberedText } from "./text-result.js";
import { rememberText, type Text, type TextOptions } from "./texts.js";
import type { MemoryOptions, Remembered, RememberOptions } from "./types.js";

/** Names in the spelling that is in use, with notes on those that differ from the given ones. */
interface Names {
  question: Question;
  source: string;
  notes: string[];
}

type ForgetArguments = ForgetFactOptions & { value?: Value; report?: boolean };

const NOTHING_REPLACED =
  "this replaced nothing: the agent's key has no other claim on the question, and the claims of other keys stay";

/** The memory of one agent, shared with all agents that use the same cluster and scope. */
export class Memory {
  readonly client: Client;
  readonly #scope: Scope;
  /** The client, kept to the scope by the node. */
  readonly #inside: Client;
  readonly #agent: string;
  readonly #introduction: Introduction;
  readonly #exactNames: boolean;
  readonly #model?: Model | ChatModel | string;
  readonly #node?: PrivateNode;
  readonly #givenKey?: Signer;
  #key?: Signer;

  /** @param options the options, or just the URL */
  constructor(options: MemoryOptions | string = {}) {
    const given: MemoryOptions = typeof options === "string" ? { url: options } : options;
    checkOptions("new Memory", given);
    const { url, path, agent, key, scope, exactNames, model, ...connection } = given;
    if (path !== undefined && url !== undefined) refuse("invalid_option", "path", "give a url or a path, not both");
    if (model !== undefined) askerOf(model); // a mistake shows here, and not at the first text
    this.#model = model;
    this.#node = path === undefined ? undefined : new PrivateNode(path, connection.fetch);
    this.client = new Client(this.#node?.url ?? url ?? setting("STEMEDB_URL") ?? "http://localhost:18180", {
      readYourWrites: true,
      ...connection,
      ...(this.#node ? { fetch: this.#node.fetch } : { apiKey: connection.apiKey ?? setting("STEMEDB_API_KEY") }),
    });
    this.#scope = new Scope(scope);
    // With an API key, the first call checks the scope.
    if (this.#node || !(connection.apiKey ?? setting("STEMEDB_API_KEY"))) this.#scope.allowFor("");
    this.#agent = agent ?? DEFAULT_AGENT;
    this.#introduction = new Introduction(this.#agent, path !== undefined);
    const check = (signal: AbortSignal) => this.#scope.check(this.client, signal);
    this.#inside = this.#scope.prefix ? this.client.within(this.#scope.prefix, check) : this.client;
    this.#exactNames = exactNames ?? false;
    this.#givenKey = key;
    // Several agents without a name may have been given keys of their own, so a folder does not check those.
    this.#key = this.#node && this.#introduction.named ? undefined : key;
  }

  /**
   * Leaves the private node of `path`. It waits until what this memory has erased has left the folder, and until the node
   * stops if nobody else uses it. Ending the process also leaves it.
   */
  async close(): Promise<void> {
    await this.#node?.leave();
  }

  /** The key that signs, which is made when it is first needed. */
  async key(): Promise<Signer> {
    this.#key ??= await (this.#node?.signingKey(this.#agent, this.#givenKey) ?? defaultKey(this.#agent));
    return this.#key;
  }

  /**
   * Signs and stores that `source` gives this value, or all values of a list. This replaces what this agent said before
   * for that source, and a value that it has drawn from the assistant's words. What others said stays. If the status
   * of the answer is `quarantined`, a claim is hidden until somebody reviews it. If `counts` is false, `notes` says why.
   * @throws StemeDBError with the code `other_signer` if the agent's earlier value would stay, because another key has
   * signed it. No fact is stored then. The same goes for `correct` and `rememberText`.
   */
  async remember(
    subject: string,
    predicate: string,
    value: Value | readonly Value[],
    source: string,
    options?: RememberOptions,
  ): Promise<Remembered> {
    const names = await this.#names(subject, predicate, source);
    const claims = await this.#claims(names, value, options);
    const author = await this.#author();
    await checkClaims(author, claims);

    const dated = options?.timestamp !== undefined;
    const answer = await storeLastWord(author, { claims, listed: Array.isArray(value), dated });
    await this.#replaceOverruled(answer, names);
    return this.#remembered(answer, names);
  }

  /** Supersedes the claims from the assistant that the node has named in its answer. */
  async #replaceOverruled(answer: Remembered, names: Names): Promise<void> {
    const key = await this.key();
    for (const { hash: by, overruled = [] } of answer.results ?? [answer]) {
      for (const { hash: superseded, object } of overruled) {
        await this.#inside.supersede(await signSupersession(key, { superseded, by, type: "Replaces" }));
        names.notes.push(`this replaces ${show(this.#scope.shownValue(object))}, which the assistant had said`);
        if (answer.own_claims) answer.own_claims = answer.own_claims.filter(({ hash }) => hash !== superseded);
      }
    }
  }

  /**
   * Replaces everything that this agent has said on the question, also with earlier keys. With `replaces`, only that
   * value goes. The new one takes its date and its place in a list, and is denied if that was.
   * `notes` names the values that were dropped, or says that there were
   * none. Class and confidence default to those of the agent's last claim from this source. Unless you give a period,
   * that of the replaced value is kept, and one that has ended only with `replaces`. A correction that cannot count
   * withdraws nothing.
   */
  async correct(
    subject: string,
    predicate: string,
    value: Value | readonly Value[],
    source: string,
    { reason, replaces, ...options }: RememberOptions & { reason?: string; replaces?: Value } = {},
  ): Promise<Remembered> {
    const names = await this.#names(subject, predicate, source);
    const author = await this.#author();
    const given = await this.#claims(names, value, options);

    const dated = options.timestamp !== undefined;
    const stated: Record<string, unknown> = { ...options, denies: options.source_metadata?.denies };
    const inherit = (["source_class", "confidence", "denies"] as const).filter((name) => stated[name] === undefined);
    const wrong = replaces === undefined ? undefined : normalObject(this.#scope.storedValue(replaces));
    const plan = await planCorrection(author.client, author.key, given, { dated, inherit, replaces: wrong && [wrong] });
    const { claims, targets: corrects } = plan;
    await checkCorrection(author, claims.length > 0 ? claims : given, wrong && [wrong]);
    const { current = [], periods = [] } = plan.response;
    if (wrong && claims.length === 0) {
      const values = this.#statements(current).join(", ") || "none";
      const detail = `${show(this.#scope.shownValue(wrong))} is not one of the agent's current values: ${values}`;
      refuse("object_invalid", "replaces", detail);
    }

    const listed = Array.isArray(value) || claims.length > 1;
    const answer = await storeLastWord(author, { claims, listed, dated, corrects, reason });

    const kept = answer.status === "quarantined" ? corrects : (answer.kept ?? []);
    const again = this.#statements(claims.map((claim) => ({ claim })));
    const gone = this.#statements(plan.response.withdrawn.filter(({ hash }) => !kept.includes(hash)));
    const dropped = gone.filter((text) => !again.includes(text));
    if (dropped.length > 0) names.notes.push(`this replaces ${dropped.join(", ")}`);
    if (periods.length > 0) {
      const remedy = "for another one, give valid_from or valid_until in source_metadata";
      names.notes.push(`this keeps the period of what it replaces (${periods.join(", and ")}); ${remedy}`);
    }
    if (corrects.length === 0) names.notes.push(NOTHING_REPLACED);
    const withdrawn = corrects.filter((hash) => !kept.includes(hash));
    return this.#remembered(answer, names, withdrawn);
  }

  /** Puts what the claims in a plan state into words, each once. */
  #statements(planned: readonly { claim?: Pick<NamedClaim, "object" | "source_metadata"> }[]): string[] {
    const texts = new Set<string>();
    for (const { claim } of planned) {
      if (!claim) continue;
      const { denies, valid_from, valid_until } = claim.source_metadata ?? {};
      let text = show(this.#scope.shownValue(claim.object));
      if (valid_from) text += ` from ${show(String(valid_from))}`;
      if (valid_until) text += ` until ${show(String(valid_until))}`;
      texts.add(denies === true ? `not ${text}` : text);
    }
    return [...texts];
  }

  /**
   * Stores a text, or a list of chat messages, in passages that `recall` finds. With a `model`, it also states the
   * claims that the model finds. The text is kept whatever the model does. Of a history that continues an earlier one
   * from the same source, or a named `conversation`, only the new messages are stored.
   * @param options the options, or just the name of the source
   */
  async rememberText(text: Text, options: TextOptions | string = {}): Promise<RememberedText> {
    const given: TextOptions = typeof options === "string" ? { source: options } : options;
    checkOptions("rememberText", given);
    const author = await this.#author();
    const result = await rememberText(author, text, { ...given, model: given.model ?? this.#model });
    result.notes.push(...(await this.#introduction.make(this.client, author.key)));
    return result;
  }

  /**
   * Retracts this agent's claims on the question, or only those with `value`, and returns how many there were. With
   * `report`, it also says what others still state. The history keeps the claims, unless you `erase` them. That also
   * erases a fact's messages, and the replies that repeat its value.
   * @throws StemeDBError with the code `other_signer` if the agent's own claims stay, because another key has signed them
   */
  forget(
    subject: string,
    predicate: string,
    options: ForgetFactOptions & { value?: Value; report: true },
  ): Promise<Forgotten>;
  forget(subject: string, predicate: string, options?: ForgetFactOptions & { value?: Value }): Promise<number>;
  /** The same for one result of `recall` or several. A passage stands for its whole message, with its claims. */
  forget(recalled: Fact | readonly Fact[], options: ForgetFactOptions & { report: true }): Promise<Forgotten>;
  forget(recalled: Fact | readonly Fact[], options?: ForgetFactOptions): Promise<number>;
  async forget(
    what: string | Fact | readonly Fact[],
    second?: string | ForgetArguments,
    third?: ForgetArguments,
  ): Promise<Forgotten | number> {
    const given = typeof what === "string" ? third : second;
    const options = given === undefined ? {} : given;
    if (typeof options !== "object" || Array.isArray(options) || "type" in options) {
      refuse("invalid_option", "options", "give { value } to forget one value, or { reason }");
    }
    if (typeof what !== "string" && options.value !== undefined) {
      refuse("invalid_option", "value", "a result of recall takes no value; give its subject and predicate");
    }
    checkOptions("forget", options);
    const forgotten =
      typeof what === "string"
        ? await this.#forgetQuestion(what, second as string, options)
        : await forgetRecalled(await this.#author(), what, options);
    await this.#checkForgotten(forgotten, options);
    return options.report ? forgotten : forgotten.count;
  }

  async #forgetQuestion(subject: string, predicate: string, options: ForgetArguments): Promise<Forgotten> {
    const { question } = await this.#names(subject, predicate);
    const value = options.value === undefined ? undefined : this.#scope.storedValue(options.value);
    const what = { ...question, value, other_facts: options.otherFacts || undefined };

    const names = `${JSON.stringify(subject)}, ${JSON.stringify(predicate)}`;
    const only = options.value === undefined ? "" : `value: ${JSON.stringify(options.value)}, `;
    const call = `forget(${names}, { ${only}erase: true, otherFacts: true })`;
    return forget(await this.#author(), what, options).catch(advising(call));
  }

  /** Like `forget`, for a text or its id, and for the claims that were extracted from it. */
  async forgetText(text: RememberedText | string, options: ForgetOptions = {}): Promise<Forgotten> {
    checkOptions("forgetText", options);
    const what = { text: typeof text === "string" ? text : text.id };
    return this.#checkForgotten(await forget(await this.#author(), what, options), options);
  }

  /** Like `forget`, for the whole scope. A Memory without a scope refuses. */
  async forgetAll(options: ForgetOptions = {}): Promise<Forgotten> {
    checkOptions("forgetAll", options);
    if (!this.#scope.prefix) refuse("subject_invalid", "scope", "forgetAll needs a Memory with a scope");
    return this.#checkForgotten(await forget(await this.#author(), { all: true }, options), options);
  }

  /** The answers, single values and passages that match the words best, whichever agent wrote them. */
  async recall(words: string, options: RecallOptions = {}): Promise<Recalled> {
    checkOptions("recall", options);
    return recall(this.#inside, this.#scope, words, await this.#withMe(options));
  }

  async #withMe<T extends { agent?: string }>(options: T): Promise<T> {
    return options.agent === "me" ? { ...options, agent: (await this.key()).agentId } : options;
  }

  /** A block for a prompt within a budget of tokens: the current facts, and then what was said about the words. */
  async context(words: string, options: ContextOptions = {}): Promise<string> {
    checkOptions("context", options);
    return context(this.#inside, this.#scope, words, await this.#withMe(options));
  }

  /** The answer to a question, with up to `limit` candidates and claims. */
  async explain(subject: string, predicate: string, options: { limit?: number } = {}): Promise<Explanation> {
    checkOptions("explain", options);
    const { limit = 20 } = options;
    const { question, notes } = await this.#names(subject, predicate);
    const query = { ...question, ...this.#scope.reading };
    const [answer, { claims }, { assertions }] = await Promise.all([
      this.#inside.answer(query),
      this.#inside.skeptic({ ...query, limit }),
      this.#inside.query({ ...literally(query), limit }),
    ]);
    return new Explanation(this.#scope, answer, claims, assertions, notes);
  }

  /** Where a path of predicates leads. One with a leading `^` goes backwards, to the subjects that have that value. */
  async follow(
    subject: string,
    path: readonly string[],
    options: Omit<Query<"/v1/follow">, "subject" | "path" | "scope"> = {},
  ): Promise<Followed> {
    checkOptions("follow", isObject(options) ? { scope: Object(options).scope } : options);
    const steps = await Promise.all(
      path.map(async (step) => {
        const mark = step.startsWith("^") ? "^" : "";
        const { question, notes } = await this.#names(subject, step.slice(mark.length));
        return { start: question.subject, step: mark + question.predicate, notes };
      }),
    );
    const found = await this.#inside.follow({
      ...options,
      ...this.#scope.reading,
      subject: steps[0]?.start ?? subject,
      path: steps.map(({ step }) => step),
      scope: this.#scope.prefix || undefined,
    });
    return new Followed(this.#scope, found, [...new Set(steps.flatMap(({ notes }) => notes))]);
  }

  /** Throws if the agent's own claims stay. An erasure takes the claims of every key. */
  async #checkForgotten(forgotten: Forgotten, { erase }: ForgetOptions): Promise<Forgotten> {
    if (!erase) await checkForgotten(await this.#author(), forgotten.others);
    return forgotten;
  }

  async #author(): Promise<Author> {
    const knownByKey = this.#givenKey && !this.#introduction.named;
    const name = knownByKey ? undefined : this.#introduction.name;
    return { client: this.#inside, scope: this.#scope, key: await this.key(), name, exactNames: this.#exactNames };
  }

  async #names(subject: string, predicate: string, written?: string): Promise<Names> {
    const question = this.#scope.question(subject, predicate);
    const source = written ?? "";
    const sources = source && typeof source === "string" ? [source] : [];
    if (this.#exactNames && sources.length === 0) return { question, source, notes: [] }; // a DOI has one form even so
    const found = await this.client.spellings({
      subjects: [question.subject],
      predicates: [question.predicate],
      sources,
      scope: this.#scope.prefix,
      exact: this.#exactNames,
    });
    const used = {
      subject: found.subjects[0]?.use ?? question.subject,
      predicate: found.predicates[0]?.use ?? question.predicate,
    };
    const notes = [...found.subjects, ...found.predicates, ...found.sources].flatMap(({ note }) =>
      note ? [this.#scope.shownText(note, [question.subject, used.subject])] : [],
    );
    return { question: used, source: found.sources[0]?.use ?? source, notes };
  }

  /** Signs the claims of a value or a list. They carry the name of their source, which answers then show. */
  async #claims(
    { question, source }: Names,
    given: Value | readonly Value[],
    options: RememberOptions = {},
  ): Promise<NamedClaim[]> {
    if (!isObject(options)) refuse("invalid_option", "options", "give them as an object");
    if (question.predicate === PASSAGE) {
      refuse("predicate_invalid", "predicate", `${PASSAGE} is reserved for texts; to store a text, call rememberText`);
    }
    const key = await this.key();
    const list: readonly Value[] = Array.isArray(given) ? given : [given];
    const stored = list.map((value) => this.#scope.storedValue(value));
    const { values, metadata } = markList(stored, options.source_metadata);
    const draft = {
      ...options,
      ...question,
      source,
      timestamp: options.timestamp ?? unixSeconds(),
      // Naming the agent keeps the claim its own: it could not correct one that it only co-signed.
      source_metadata: { ...metadata, source, agent: key.agentId.slice(0, 12) },
    };
    return Promise.all(values.map(async (value) => ({ ...(await signClaim(key, { ...draft, value })), source })));
  }

  /**
   * Adds the notes, and drops the warnings that name a subject of another scope.
   * @param named the hashes of the replaced claims that have a note already
   */
  async #remembered(answer: Remembered, names: Names, named: readonly string[] = []): Promise<Remembered> {
    answer.warnings &&= answer.warnings.filter(
      ({ field, existing }) => field !== "subject" || existing.every((name) => this.#scope.contains(name)),
    );
    const replaced = (answer.replaced ?? [])
      .filter(({ hash }) => !named.includes(hash))
      .map(({ object }) => `this replaces ${show(this.#scope.shownValue(object))}, which the same source gave before`);
    const why = answer.why_not;
    if (why && why.reason !== "later_date") names.notes.push(`${why.detail}; ${why.fix}`);
    const notes = [...names.notes, ...replaced, ...(await this.#introduction.make(this.client, await this.key()))];
    return notes.length > 0 ? { ...answer, notes } : answer;
  }
}

/** Keeps a query to one subject. Without a lens, a name that ends in `*` would be a prefix. */
function literally<Q extends { subject: string }>(query: Q): Q {
  return query.subject.endsWith("*") ? { ...query, lens: "default" } : query;
}
