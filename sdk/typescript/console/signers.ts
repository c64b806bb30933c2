// Offers what only a claim's or an import's signer can do, if this browser has that signing key.
import type { Key } from "stemedb";
import { all } from "./dom.js";
import { currentKey, sourceKeyring } from "./key.js";

const held = new Map<string, Key>();

/** Reads the visitor's own key, and those of the sources that it has imported. */
export async function loadSigners(): Promise<void> {
  const own = await currentKey();
  if (!own) return;

  const ofSources = await sourceKeyring(own).all();
  for (const key of [own, ...ofSources.values()]) held.set(key.agentId, key);
}

/** The first key that this browser has, of some agent ids with spaces between them. */
export function signerAmong(agents = ""): Key | undefined {
  return agents
    .split(" ")
    .map((agent) => held.get(agent))
    .find(Boolean);
}

export function offerToSigners(): void {
  for (const offer of all("[data-signers]")) offer.hidden = !signerAmong(offer.dataset.signers);
}
