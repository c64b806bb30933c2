// The SDK's defaults in Node. package.json chooses between this file and web.ts.
export { defaultFetch } from "./default-fetch.js";
export { defaultKey } from "./folder-key.js";
export { PrivateNode } from "./private-node.js";

export function setting(name: string): string | undefined {
  return process.env[name] || undefined;
}

export function warn(message: string, type: string): void {
  process.emitWarning(message, type);
}
