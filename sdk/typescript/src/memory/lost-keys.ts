// Noticing that claims which a memory cannot replace or forget are its agent's, by another key.
import type { Client } from "../client.js";
import { ApiError, StemeDBError } from "../errors.js";
import { namesOf } from "./introduction.js";

/** What tells an agent's claims from those of other agents. */
export interface Identity {
  client: Client;
  agentId: string;
  /** It is empty for the default agent, and missing for an agent that is known only by a given key. */
  name?: string;
}

/** The agent of a decision. */
const NOBODY = "0".repeat(64);

/** Throws an error with the code `other_signer` if one of some claims is this agent's. */
export async function checkLostKeys(
  me: Identity,
  claims: readonly { agent_id: string; hash: string }[],
  problem: string,
): Promise<void> {
  if (me.name === undefined) return;

  for (const [signer, claim] of new Map(claims.map(({ agent_id, hash }) => [agent_id, hash]))) {
    if (signer === me.agentId || signer === NOBODY || !(await isSameAgent(me, signer, claim))) continue;
    if (await succeeds(me, signer)) continue;
    throw new StemeDBError(
      "other_signer",
      `${problem}: this agent has stored the claim ${claim.slice(0, 12)} with another signing key. ` +
        "Give it that key again, and keep it in a keyring or in STEMEDB_SIGNING_KEY. If the key is lost, " +
        `have an administrator run \`stemectl keys signing-keys succeed ${signer} ${me.agentId}\`, and call again. ` +
        "If it is another agent's, give each agent a name and a source of its own",
    );
  }
}

/** Agents go by their names. Where there are none, all memories count as one agent. */
async function isSameAgent(me: Identity, signer: string, claim: string): Promise<boolean> {
  const names = await namesOf(me.client, `agent:${signer}`).catch((error) => {
    // A restricted API key neither reads nor states names.
    if (!(error instanceof ApiError && error.code === "out_of_scope")) throw error;
  });
  if (names && (names.has(signer) || me.name)) return names.get(signer) === me.name;

  const { source_metadata } = await me.client.get(claim);
  return Object(source_metadata).agent === signer.slice(0, 12);
}

async function succeeds({ client, agentId }: Identity, signer: string): Promise<boolean> {
  const { keys } = await client.request("get", "/v1/signing-keys", { query: { agent_id: agentId } });
  const line = keys.map((key) => key.agent_id); // from the first to the last
  return line.includes(signer) && !line.slice(0, line.indexOf(signer)).includes(agentId);
}
