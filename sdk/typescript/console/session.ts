// What every signed write needs: the visitor's session and key.
import { ApiError, Client, type Key } from "stemedb";
import { link, sayProblem, sentence } from "./dom.js";
import { currentKey } from "./key.js";

/** The part of the API that takes the session cookie. */
export const api = new Client(`${location.origin}/console/api`);

/** Runs a write with the visitor's key, and explains in `output` if that is missing or the write fails. */
export async function withKey(output: Element | null, write: (key: Key) => Promise<void>): Promise<void> {
  try {
    const key = await currentKey();
    if (key) await write(key);
    else sayProblem(output, "You need a key to sign this. ", link("/console/key", "Set one up"), ", then try again.");
  } catch (error) {
    if (error instanceof ApiError && error.status === 401) {
      sayProblem(output, "Your session has ended. ", link("/console/sign-in", "Sign in"), ", then try again.");
    } else {
      sayProblem(output, sentence(error));
    }
  }
}
