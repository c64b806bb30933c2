// The SDK's defaults in Node. package.json chooses between this file and web.ts.
export { defaultFetch } from "./default-fetch.js";
export { defaultKey } from "./folder-key.js";
export { http1Fetch as globalFetch } from "./http1-fetch.js";
export { PrivateNode } from "./private-node.js";

export function setting(name: string): string | undefined {
  return process.env[name] || undefined;
}

export function warn(message: string, type: string): void {
  process.emitWarning(message, type);
}

/** Options of fetch that keep a framework from caching answers, as Next.js 14 does whatever their headers say. */
export function uncached(): object {
  // A bundle for Node may run in Cloudflare's runtime, which refuses `cache` with older compatibility dates.
  const cloudflare = globalThis.navigator?.userAgent === "Cloudflare-Workers";
  return cloudflare ? { next: { revalidate: 0 } } : { cache: "no-store" };
}
