// Memory's defaults in Node. package.json chooses between this file and web.ts.
import { KEY_VARIABLE, Keyring, keyFromEnv } from "../keyring.js";
import type { Signer } from "../signing/key.js";

export { PrivateNode } from "./private-node.js";

export function defaultKey(agent: string): Promise<Signer> {
  return setting(KEY_VARIABLE) ? keyFromEnv() : new Keyring().key(agent);
}

export function setting(name: string): string | undefined {
  return process.env[name] || undefined;
}

export function warn(message: string, type: string): void {
  process.emitWarning(message, type);
}
