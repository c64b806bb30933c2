import type { TestContext } from "node:test";
import type { Browser, BrowserContextOptions } from "playwright-core";
import { type ClaimDraft, Client, Key, type Schemas, signClaim, type Value } from "stemedb";
import type { Cluster } from "../support/cluster.js";
import { Visitor } from "./visitor.js";

/** Tests by name. */
export type Scenarios = Record<string, (t: TestContext, site: Site) => Promise<void>>;

type VisitorOptions = BrowserContextOptions & { access?: Schemas["KeyRequest"]; origin?: string };

export const PREDICATE = "depth";
/** A value that the content defence quarantines. */
export const SPAM = "Now 30% off at https://shop.example/camping";

export const address = (page: string, query: Record<string, string>) =>
  `/console/${page}?${new URLSearchParams(query)}`;
export const questionPage = (subject: string, predicate = PREDICATE) => address("question", { subject, predicate });

/** The cluster under test, a browser, and an admin's client that sets scenes and checks what was stored. */
export class Site {
  readonly db: Client;
  readonly #agents = new Map<string, Key>();

  constructor(
    readonly cluster: Cluster,
    readonly browser: Browser,
    private readonly defaults: VisitorOptions = {},
  ) {
    this.db = new Client(cluster.urls, { apiKey: cluster.apiKey });
  }

  /** A visitor who has signed in, by default as an administrator. */
  async visitor(t: TestContext, chosen: VisitorOptions = {}): Promise<Visitor> {
    const { access, origin = this.cluster.url, ...options } = { ...this.defaults, ...chosen };
    const { secret } = await this.db.request("post", "/v1/keys", { body: access ?? { role: "admin" } });
    await this.cluster.accepts(secret);
    const visitor = await Visitor.arrive(t, this.browser, origin, options);
    await visitor.signIn(secret);
    return visitor;
  }

  /** The key of an agent that has stated this name for itself. */
  async agent(name: string): Promise<Key> {
    let key = this.#agents.get(name);
    if (!key) {
      key = await Key.generate();
      this.#agents.set(name, key);
      await this.state(`agent:${key.agentId}`, name, { predicate: "name", by: name, source: `agent:${key.agentId}` });
    }
    return key;
  }

  /** Stores a claim, and returns its hash. */
  async state(
    subject: string,
    value: Value,
    { by = "Ada Surveyor", source = "Admiralty chart", ...more }: Partial<ClaimDraft> & { by?: string } = {},
  ): Promise<string> {
    const draft = { subject, predicate: PREDICATE, value, source, source_metadata: { source }, confidence: 0.8 };
    const claim = await signClaim(await this.agent(by), { ...draft, source_class: "Expert", ...more });
    return (await this.db.assert(claim)).hash;
  }

  /** Makes a question contested between 12, which leads, and 9. Returns the hash of the claim of 12. */
  async contest(subject: string): Promise<string> {
    await this.state(subject, 9, { by: "Ben Pilot", source: "Sonar run", timestamp: new Date("2024-03-01") });
    return this.state(subject, 12);
  }

  /** The values that count on a question. */
  async values(subject: string, predicate = PREDICATE): Promise<Value[]> {
    return (await this.db.skeptic({ subject, predicate })).claims.map(({ object }) => object.value);
  }
}
