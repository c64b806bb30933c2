// The SDK's defaults in browsers and edge runtimes, which have neither files nor environment variables.
import { BrowserKeyring } from "../browser-keyring.js";
import { refuse } from "../signing/fields.js";
import type { Signer } from "../signing/key.js";

export class PrivateNode {
  constructor() {
    refuse("invalid_option", "path", "only Node can start a private node; give the url of a node instead");
  }
}

/** These runtimes look after their connections themselves. */
export const globalFetch: typeof fetch = (target, init) => fetch(target, init);

export function defaultFetch(): typeof fetch {
  return globalFetch;
}

export async function defaultKey(agent: string): Promise<Signer> {
  return new BrowserKeyring().key(agent);
}

export function setting(_name: string): string | undefined {
  return undefined;
}

export function warn(message: string, type: string): void {
  console.warn(`${type}: ${message}`);
}

/** Next.js's own way to opt out of its cache. Other runtimes ignore it, whereas Cloudflare's may refuse `cache`. */
export function uncached(): object {
  return { next: { revalidate: 0 } };
}
