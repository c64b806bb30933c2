// Asking the node whether claims that a memory cannot replace or forget are its own agent's.
import { StemeDBError } from "../errors.js";
import type { Claim } from "../signing/claim.js";
import type { Schemas } from "../types.js";
import type { Author } from "./author.js";

type Request = Omit<Schemas["SignerCheckRequest"], "agent_id">;

/** The agent of a decision. */
const NOBODY = "0".repeat(64);
/** So many claims of any size fit into one request. */
const MAX_SHOWN = 100;
const MAX_SIGNERS = 1000;
const NOTHING_STORED = "no fact was stored, because the earlier value would stay";

/** Throws an error with the code `other_signer` unless some claims can replace what the agent said before. */
export function checkClaims(author: Author, claims: readonly object[], outdated?: string[]): Promise<void> {
  return check(author, NOTHING_STORED, { claims: unsigned(claims), outdated });
}

/** Like `checkClaims`, for what it said for any source. */
export function checkCorrection(
  author: Author,
  claims: readonly Claim[],
  replaces: Request["replaces"],
): Promise<void> {
  return check(author, NOTHING_STORED, { updates: unsigned(claims), replaces });
}

/** Throws that error if some of what is still stated is this agent's. */
export async function checkForgotten(author: Author, stated: readonly { agent_id: string; hash: string }[]) {
  const bySigner = new Map(stated.map(({ agent_id, hash }) => [agent_id, hash]));
  bySigner.delete(NOBODY);

  const others = [...bySigner.values()].slice(0, MAX_SIGNERS);
  if (others.length > 0) await check(author, "not all of it is forgotten", { others });
}

/** Whether the scope has facts that this agent has signed with another key. */
export async function hasLostKey(author: Author): Promise<boolean> {
  return (await ask(author, { all: true })) !== undefined;
}

async function check(author: Author, problem: string, request: Request): Promise<void> {
  const why = await ask(author, request);
  if (why) throw new StemeDBError("other_signer", `${problem}: ${why.detail}; ${why.fix}`);
}

async function ask({ client, key, name }: Author, request: Request): Promise<Schemas["WhyNot"] | undefined> {
  if (name === undefined) return undefined;

  const body = { ...request, name, agent_id: key.agentId };
  return (await client.request("post", "/v1/signers/check", { body })).lost_key;
}

function unsigned(claims: readonly object[]): Request["claims"] {
  return claims.slice(0, MAX_SHOWN).map((claim) => {
    const { source: _name, ...content } = claim as Schemas["PreparedAssertion"] & { source?: string };
    return { ...content, signatures: [] };
  });
}
