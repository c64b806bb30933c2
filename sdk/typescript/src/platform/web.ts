// Memory's defaults in browsers and edge runtimes, which have neither files nor environment variables.
export { BrowserKeyring as DefaultKeyring } from "../browser-keyring.js";

export function setting(_name: string): string | undefined {
  return undefined;
}
