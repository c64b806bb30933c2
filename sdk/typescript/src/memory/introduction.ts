// Stating an agent's name, and noticing when the agent may have had another key before.
import { warn } from "#platform";
import type { Client } from "../client.js";
import { ApiError, StemeDBError } from "../errors.js";
import type { Signer } from "../signing/key.js";
import { signClaim } from "../signing/sign.js";

/** Nobody's name. */
export const DEFAULT_AGENT = "default";
/** As in the Go SDK. */
const MAX_NAMES = 5000;

/** Gives a key its name, once, in the claim that the console and the MCP tools read. */
export class Introduction {
  readonly named: boolean;
  readonly #name: string;
  readonly #inFolder: boolean;
  #done: boolean;

  /** @param inFolder says that the node is a private one, which has reported other keys already */
  constructor(agent: string, inFolder: boolean) {
    this.#name = agent.trim();
    this.#inFolder = inFolder;
    this.named = !["", DEFAULT_AGENT].includes(this.#name);
    this.#done = !this.named;
  }

  /** The agent's name, which is empty if it has none. */
  get name(): string {
    return this.named ? this.#name : "";
  }

  /** Returns notes for the result of a write, which must not fail because of this. */
  async make(client: Client, key: Signer): Promise<string[]> {
    if (this.#done) return [];
    this.#done = true;
    try {
      const problem = await this.#stateName(client, key);
      if (problem) warn(problem, "AgentKeyWarning");
      return problem ? [problem] : [];
    } catch (error) {
      if (!(error instanceof StemeDBError)) throw error;
      // An API key that is restricted to other subjects leaves its agent without a name.
      const restricted = error instanceof ApiError && error.code === "out_of_scope";
      return restricted ? [] : [`the agent's name was not stored: ${error.message}`];
    }
  }

  async #stateName(client: Client, key: Signer): Promise<string | undefined> {
    const [name, subject, me] = [this.#name, `agent:${key.agentId}`, key.agentId.slice(0, 12)];
    const own = (await namesOf(client, subject)).get(key.agentId);
    if (own === name) return undefined;
    if (own !== undefined) {
      return `agent "${name}" signs with the key ${me} of agent "${own}", so the two count as one; give each a key of its own`;
    }
    const names = this.#inFolder ? new Map<string, string>() : await namesOf(client, "agent:*");
    await client.assert(
      await signClaim(key, { subject, predicate: "name", value: name, source: subject, confidence: 0.8 }),
    );
    const [other] = [...names].find(([id, used]) => used === name && id !== key.agentId) ?? [];
    if (!other) return undefined;
    return (
      `agent "${name}" has the new key ${me}, but wrote with ${other.slice(0, 12)} before; ` +
      "it cannot correct or forget what it said then. Keep the keyring between runs, or set STEMEDB_SIGNING_KEY"
    );
  }
}

/** The newest name of each agent, by its id. */
async function namesOf(client: Client, subjects: string): Promise<Map<string, string>> {
  const names = new Map<string, string>();
  let read = 0;
  const query = { subject: subjects, predicate: "name", aliases: false };
  for await (const { subject, object, signatures } of client.all(query, { warn: false })) {
    const id = signatures.find(({ agent_id }) => subject === `agent:${agent_id}`)?.agent_id;
    if (id && object.type === "Text" && !names.has(id)) names.set(id, String(object.value).trim());
    if (++read === MAX_NAMES) break;
  }
  return names;
}
