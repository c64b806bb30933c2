import { execFile } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";

/** The environment without the developer's own StemeDB settings. */
export const cleanEnv = Object.fromEntries(
  Object.entries(process.env).filter(([name]) => !/^STEME(DB|CTL)_/.test(name)),
);

// Signals would skip the exit handlers that stop nodes and remove folders.
for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => process.exit(1));
process.setMaxListeners(0);

/** A folder that is removed when the process ends. */
export function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), "stemedb-typescript-"));
  process.once("exit", () => rmSync(folder, { recursive: true, force: true, maxRetries: 3 }));
  return folder;
}

/** Runs a program and returns its standard output. */
export async function run(command: string, args: string[], { cwd = ".", env = {} } = {}): Promise<string> {
  return (await promisify(execFile)(command, args, { cwd, env: { ...cleanEnv, ...env } })).stdout;
}

/** Serves on loopback until the test ends, and returns the URL. */
export async function serve(t: { after(stop: () => void): void }, listener: RequestListener): Promise<string> {
  const server = createServer(listener).listen(0, "127.0.0.1");
  t.after(() => server.close().closeAllConnections());
  await once(server, "listening");
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}
