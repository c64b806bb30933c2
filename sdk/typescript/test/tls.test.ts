// Nodes whose certificates come from a CA of their own.
import assert from "node:assert/strict";
import { once } from "node:events";
import { appendFileSync, readFileSync } from "node:fs";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { type TestContext, test } from "node:test";
import { Client } from "stemedb";
import { program } from "./support/paths.js";
import { run, serve, temporaryFolder } from "./support/system.js";

const cwd = temporaryFolder();
await run(program("stemedb"), ["certs", "ca", "--out=ca"], { cwd });
await run(program("stemedb"), ["certs", "node", "--ca=ca", "--name=n1", "--host=127.0.0.1", "--out=tls"], { cwd });
const pair = { cert: readFileSync(join(cwd, "tls/n1.pem")), key: readFileSync(join(cwd, "tls/n1-key.pem")) };

/** A server that sends one event to a watch, has a table of one row, never answers a query, and echoes all else. */
async function secure(t: TestContext) {
  const server = createServer(pair, async (request, response) => {
    const echo = { body: await text(request), key: request.headers["x-api-key"] };
    if (request.url?.startsWith("/v1/watch")) response.write("id: 2.0\nevent: change\ndata: {}\n\n");
    else if (request.url?.startsWith("/v1/table")) response.end('{"row":{"subject":"kettle"}}\n{"end":{}}\n');
    else if (!request.url?.startsWith("/v1/query")) response.end(JSON.stringify(echo));
  }).listen(0, "127.0.0.1");
  t.after(() => server.close().closeAllConnections());
  await once(server, "listening");

  const node = { url: `https://127.0.0.1:${(server.address() as AddressInfo).port}`, connections: 0 };
  server.on("connection", () => node.connections++);
  return node;
}

test("an unknown CA fails with its remedy after one try of each address", async (t) => {
  process.env.STEMECTL_CA = "";
  const [first, second] = [await secure(t), await secure(t)];
  const db = new Client([first.url, second.url, await serve(t, (_, response) => response.destroy())]);
  const failure = { code: "unreachable", message: /^no secure connection.*in STEMECTL_CA/ };
  await assert.rejects(db.query(), failure);
  await assert.rejects(db.watch({ after: "1" }).next(), failure);
  assert.deepEqual([first.connections, second.connections], [2, 2]);
});

test("other mistakes have their own remedies", async (t) => {
  process.env.STEMECTL_CA = "missing.pem";
  await assert.rejects(new Client((await secure(t)).url).query(), /missing.pem.*correct STEMECTL_CA/);
  const plain = await serve(t, (_, response) => response.end("{}"));
  await assert.rejects(new Client(plain.replace("http", "https")).query(), /begin its URL with http:/);
  assert.deepEqual(await new Client(plain).query(), {});
});

test("the CA in STEMECTL_CA is trusted", async (t) => {
  process.env.STEMECTL_CA = join(cwd, "tls/ca.pem");
  const node = await secure(t);
  const db = new Client(node.url, { apiKey: "hush\n", attempts: 1 });
  const body = { name: "café", role: "write" } as const;
  for (let i = 0; i < 10; i++) {
    assert.deepEqual(await db.request("post", "/v1/keys", { body }), { body: JSON.stringify(body), key: "hush" });
  }
  assert.ok(node.connections <= 3, "connections are used again");

  const watch = db.watch({ after: "1" });
  assert.equal((await watch.next()).value.position, "2.0");
  await watch.return(undefined);
  await assert.rejects(db.query({}, { timeoutMs: 50 }), { code: "deadline_exceeded" });
});

test("a table, which is left at its last line, does not end the process", async (t) => {
  process.env.STEMECTL_CA = join(cwd, "tls/ca.pem");
  const db = new Client((await secure(t)).url, { attempts: 1 });
  for (let i = 0; i < 10; i++) {
    const subjects = [];
    for await (const row of db.rows()) subjects.push(row.subject);
    assert.deepEqual(subjects, ["kettle"]);
  }
});

test("a running client loses no call to a rotation of the CA", async (t) => {
  await run(program("stemedb"), ["certs", "ca", "--out=old"], { cwd });
  process.env.STEMECTL_CA = join(cwd, "old/ca.pem");
  const db = new Client((await secure(t)).url, { attempts: 1 });
  await assert.rejects(db.request("get", "/v1/health"), /no secure connection/);

  appendFileSync(join(cwd, "old/ca.pem"), readFileSync(join(cwd, "tls/ca.pem")));
  await db.request("get", "/v1/health");
});
