// What every signed write needs: the visitor's session and key.
import { ApiError, Client, type Key } from "stemedb";
import { link, sayProblem, sentence } from "./dom.js";
import { currentKey, makeKey } from "./key.js";

/** The part of the API that takes the session cookie. */
export const api = new Client(`${location.origin}/console/api`);

/** The node has answered with the form for signing in. */
export class SignedOut extends Error {}

/**
 * Runs a write with the visitor's key, and explains in `output` if the write fails. A visitor who has no key is offered
 * one, after which `retry` is called.
 */
export async function withKey(
  output: Element | null,
  write: (key: Key) => Promise<void>,
  retry: () => void,
): Promise<void> {
  try {
    const key = await currentKey();
    if (key) await write(key);
    else offerKey(output, retry);
  } catch (error) {
    if (error instanceof SignedOut || (error instanceof ApiError && error.status === 401)) {
      sayProblem(output, "Your session has ended. ", link("/console/sign-in", "Sign in"), ", then try again.");
    } else {
      sayProblem(output, sentence(error));
    }
  }
}

function offerKey(output: Element | null, retry: () => void): void {
  const button = Object.assign(document.createElement("button"), { type: "button", textContent: "Make one and sign" });
  button.addEventListener("click", () => {
    button.disabled = true;
    makeKey().then(retry, (error) => sayProblem(output, sentence(error)));
  });
  const need = "You need a key to sign this. It stays in this browser. ";
  sayProblem(output, need, button, " or ", link("/console/key", "use a key file"), ".");
}
