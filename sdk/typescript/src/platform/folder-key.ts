// The key with which an agent signs in a folder. The rules are in `stemedb local`.
import { execFile } from "node:child_process";
import { StemeDBError } from "../errors.js";
import { KEY_VARIABLE, Keyring, keyFromEnv, loadKey } from "../keyring.js";
import type { Signer } from "../signing/key.js";

export function defaultKey(agent: string): Promise<Signer> {
  return process.env[KEY_VARIABLE] ? keyFromEnv() : new Keyring().key(agent);
}

/** The default key, but only if the environment names a key or a keyring. */
export async function keyOfEnvironment(agent: string): Promise<Signer | undefined> {
  return process.env[KEY_VARIABLE] || process.env.STEMEDB_KEYRING ? defaultKey(agent) : undefined;
}

/** Returns the given key or the folder's, and warns if the agent has used another one there. */
export async function chooseKey(program: string, folder: string, agent: string, given?: Signer): Promise<Signer> {
  const answer = await ask(program, folder, { agent, keyring: new Keyring().folder, agent_id: given?.agentId });
  if (answer.warning) process.emitWarning(answer.warning, "AgentKeyWarning");
  return given ?? (answer.file ? loadKey(answer.file) : defaultKey(agent));
}

function ask(program: string, folder: string, request: object): Promise<{ file?: string; warning?: string }> {
  return new Promise((resolve, reject) => {
    const child = execFile(program, ["local", "--choose-key", "--data-dir", folder], (error, output, problem) => {
      if (!error) resolve(JSON.parse(output));
      else reject(new StemeDBError("private_node", problem.trim() || error.message));
    });
    child.stdin?.on("error", () => {}); // a program that does not read has ended, and says why
    child.stdin?.end(JSON.stringify(request));
  });
}
