// A load balancer that offers HTTP/2, where one dead connection could hold up all requests.
import assert from "node:assert/strict";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer, setGlobalProxyFromEnv } from "node:http";
import { createSecureServer } from "node:http2";
import { type AddressInfo, connect, type Server, type Socket } from "node:net";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { setDefaultCACertificates } from "node:tls";
import { Client } from "stemedb";
import { program } from "./support/paths.js";
import { run, temporaryFolder } from "./support/system.js";

const cwd = temporaryFolder();
await run(program("stemedb"), ["certs", "ca", "--out=ca"], { cwd });
await run(program("stemedb"), ["certs", "node", "--ca=ca", "--name=n1", "--host=127.0.0.1", "--out=tls"], { cwd });
const pair = { cert: readFileSync(join(cwd, "tls/n1.pem")), key: readFileSync(join(cwd, "tls/n1-key.pem")) };
setDefaultCACertificates([readFileSync(join(cwd, "tls/ca.pem"))]);

/** Listens until the test ends, and returns the port. */
async function listen(t: TestContext, server: Server): Promise<number> {
  const sockets: Socket[] = [];
  server.on("connection", (socket) => sockets.push(socket)).listen(0, "127.0.0.1");
  t.after(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });

  await once(server, "listening");
  return (server.address() as AddressInfo).port;
}

/** Gives up a request that the balancer does not answer, and checks that the next ones take other connections. */
async function expectAnotherConnection(t: TestContext): Promise<void> {
  const first = new AbortController();
  const ports: unknown[] = [];
  const balancer = createSecureServer({ ...pair, allowHTTP1: true }, (request, response) => {
    ports.push(request.socket.remotePort);
    if (first.signal.aborted) response.end("{}");
    else first.abort(new DOMException("too slow", "TimeoutError"));
  });
  const db = new Client(`https://127.0.0.1:${await listen(t, balancer)}`, { attempts: 1 });

  await assert.rejects(db.query({}, { signal: first.signal }), { name: "TimeoutError" });
  for (let i = 0; i < 10; i++) await db.query();

  const [abandoned, ...later] = ports;
  assert.ok(!later.includes(abandoned), "a request took the connection that had timed out");
  assert.ok(new Set(later).size < later.length, "sound connections are used again");
}

for (const [state, file] of Object.entries({ without: "", with: join(cwd, "tls/ca.pem") })) {
  test(`no request uses a connection on which one has timed out, ${state} STEMECTL_CA`, async (t) => {
    process.env.STEMECTL_CA = file;
    await expectAnotherConnection(t);
  });
}

test("the same holds through the program's proxy", async (t) => {
  let tunnels = 0;
  const proxy = createServer().on("connect", (request, near) => {
    tunnels++;
    const far = connect(Number(request.url?.split(":")[1]), "127.0.0.1");
    far.on("error", () => near.destroy());
    near.on("error", () => far.destroy()).on("close", () => far.destroy());

    near.write("HTTP/1.1 200 OK\r\n\r\n");
    near.pipe(far).pipe(near);
  });
  t.after(setGlobalProxyFromEnv({ HTTPS_PROXY: `http://127.0.0.1:${await listen(t, proxy)}` }));

  await expectAnotherConnection(t);
  assert.ok(tunnels >= 2, "the requests went through the proxy");
});
