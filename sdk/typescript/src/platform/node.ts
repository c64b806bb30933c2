// Memory's defaults in Node. package.json chooses between this file and web.ts.
export { Keyring as DefaultKeyring } from "../keyring.js";

export function setting(name: string): string | undefined {
  return process.env[name] || undefined;
}
