import { setTimeout } from "node:timers/promises";

/** Generous, so that a busy machine fails no test. */
export const PATIENCE_MS = 60_000;

/** Polls until the condition gives something truthy, and returns that. */
export async function waitFor<T>(what: string, condition: () => T | Promise<T>): Promise<NonNullable<T>> {
  for (const deadline = performance.now() + PATIENCE_MS; performance.now() < deadline; await setTimeout(50)) {
    const result = await condition();
    if (result) return result;
  }
  throw new Error(`gave up waiting for ${what}`);
}
