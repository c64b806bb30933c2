// Failures that real nodes do not produce on demand, from scripted servers.
import assert from "node:assert/strict";
import type { IncomingHttpHeaders, ServerResponse } from "node:http";
import { text } from "node:stream/consumers";
import { type TestContext, test } from "node:test";
import { Client, Key, NodeTooOldError, signClaim, workBits } from "stemedb";
import { serve } from "./support/system.js";

type Reply = (response: ServerResponse, body: string) => void;

const json =
  (body: object, status = 200, headers = {}): Reply =>
  (response) =>
    response.writeHead(status, headers).end(JSON.stringify(body));
const events =
  (...messages: string[]): Reply =>
  (response) =>
    response.end(messages.join(""));
const event = (name: string, id: string, data: object) =>
  `id: ${id}\nevent: ${name}\ndata: ${JSON.stringify(data)}\n\n`;
const ok = json({ index: 7 }, 200, { "X-Stemedb-Index": 7 });
const drop: Reply = (response) => response.destroy();
const hang: Reply = () => {};
const behind = json({ code: "too_stale" }, 503, { "Retry-After": 30 }); // a pause would outlast every deadline here
const acceptAll: Reply = (response, body) =>
  json({ index: 1, results: JSON.parse(body).map(() => ({ status: "created" })) })(response, body);

/** A server that gives these replies in order, and then repeats the last. */
async function scripted(t: TestContext, ...replies: Reply[]) {
  const requests: { url?: string; headers: IncomingHttpHeaders; body: string }[] = [];
  const url = await serve(t, async (request, response) => {
    const body = await text(request);
    const reply = replies[requests.length] ?? replies.at(-1);
    requests.push({ url: request.url, headers: request.headers, body });
    reply?.(response, body);
  });
  return { url, requests };
}

const key = await Key.generate();
const claim = await signClaim(key, { subject: "s", predicate: "p", value: 1, source: "survey" });

test("a parameter that is no text is refused, and a list is sent item by item", async (t) => {
  const { url, requests } = await scripted(t, ok);
  const client = new Client(url);
  for (const where of [new Set(["a=1"]), { status: "waived" }, [["a=1", "b=2"]], ["a=1", undefined]]) {
    await assert.rejects(client.find({ where } as never), { name: "ValidationError", field: "where" });
  }
  assert.equal(requests.length, 0);

  await client.find({ where: ["a=1", "b=2"] });
  assert.equal(requests[0]?.url, "/v1/find?where=a%3D1&where=b%3D2");
});

const transient: Record<string, Reply> = {
  "drops the connection": drop,
  "is cut off or far behind": behind,
  "has no leader": json({ code: "no_leader" }, 503),
  "is behind a failing proxy": (response) => response.writeHead(502).end("<h1>Bad gateway</h1>"),
  hangs: hang,
  "hangs in the middle of an answer": (response) => response.write("{"),
};
test("requests move on and stay away from a node that", { concurrency: true }, async (t) => {
  const cases = Object.entries(transient).map(([name, reply]) =>
    t.test(name, async (t) => {
      const [bad, good] = [await scripted(t, reply), await scripted(t, ok)];
      const db = new Client([bad.url, good.url], { timeoutMs: 8000 });
      await db.assert(claim);
      await db.query();
      assert.deepEqual([bad.requests.length, good.requests.length], [1, 2]);
    }),
  );
  await Promise.all(cases);
});

test("what another attempt would not resolve is thrown at once", async (t) => {
  const cases: [Reply, string][] = [
    [json({ code: "not_owner" }, 403), "not_owner"],
    [json({ code: "quota_exceeded" }, 429, { "Retry-After": 31 }), "quota_exceeded"],
    [json({ code: "work_required", work: { bits: 30 } }, 428), "work_required"],
    [json({}, 307, { Location: "/elsewhere" }), "unexpected_answer"],
    [(response) => response.end("<html>"), "unexpected_answer"],
  ];
  for (const [reply, code] of cases) {
    const node = await scripted(t, reply, ok);
    await assert.rejects(new Client(node.url).assert(claim), { name: "ApiError", code });
  }
});

test("a request that is too long is called too long", async (t) => {
  for (const status of [414, 431]) {
    const node = await scripted(t, (response) => response.writeHead(status).end("<html>"), ok);
    await assert.rejects(new Client(node.url).assert(claim), { status, message: /the request is too long/ });
  }
});

test("attempts, deadlines and signals end a request", async (t) => {
  const dropping = await scripted(t, drop);
  await assert.rejects(new Client(dropping.url, { attempts: 3 }).query(), { name: "UnreachableError" });
  assert.equal(dropping.requests.length, 3);
  const db = new Client((await scripted(t, hang)).url);
  await assert.rejects(db.query({}, { timeoutMs: 20 }), { code: "deadline_exceeded" });
  await assert.rejects(db.query({}, { signal: AbortSignal.timeout(20) }), { name: "TimeoutError" });
});

test("a read reports a node's refusal rather than another's silence", async (t) => {
  const node = await scripted(t, json({ code: "no_leader" }, 503), drop);
  await assert.rejects(new Client(node.url, { attempts: 2 }).query(), { code: "no_leader" });
});

test("requests and watches keep to Retry-After", async (t) => {
  const limited = (seconds: number) => json({ code: "rate_limited" }, 429, { "Retry-After": seconds });
  const node = await scripted(t, limited(30));
  await assert.rejects(new Client(node.url).query({}, { timeoutMs: 500 }), { code: "deadline_exceeded" });
  const watch = new Client(node.url, { attempts: 1 }).watch({ after: "1" }, { signal: AbortSignal.timeout(500) });
  assert.ok((await watch.next()).done);
  assert.ok(node.requests.length <= 2);
  assert.equal((await new Client((await scripted(t, limited(1), ok)).url).query()).index, 7);
});

test("a watch warns once while it is refused", async (t) => {
  const full = json({ code: "overloaded", detail: "128 watches are open" }, 503);
  for (const [refusals, wanted] of [
    [3, 0],
    [5, 2],
  ] as const) {
    const outage = [...Array(refusals).fill(full), events(event("change", "5.0", {}))];
    const node = await scripted(t, ...outage, ...outage, json({ code: "key_revoked" }, 401));
    const clock = t.mock.method(performance, "now", () => 1000 * node.requests.length);
    const warnings: string[] = [];
    const db = new Client(node.url, { onWarning: (message) => warnings.push(message) });

    const watch = db.watch({ after: "4" });
    await watch.next();
    await watch.next();
    await assert.rejects(watch.next(), { code: "key_revoked" });
    clock.mock.restore();
    assert.deepEqual(
      warnings.map((each) => each.endsWith("128 watches are open")),
      Array(wanted).fill(true),
    );
  }
});

test("a watch warns of any failure that lasts", async (t) => {
  const stale = 'event: problem\ndata: {"code":"too_stale","status":503}\n\n';
  for (const fail of [() => Promise.reject(new Error("cut off")), async () => new Response(stale)]) {
    let requests = 0;
    const clock = t.mock.method(performance, "now", () => 1000 * requests);
    const warnings: string[] = [];
    const db = new Client("http://127.0.0.1:1", {
      fetch: async () => (++requests <= 5 ? fail() : new Response("id: 5.0\nevent: change\ndata: {}\n\n")),
      onWarning: (message) => warnings.push(message),
    });

    const watch = db.watch({ after: "4" });
    await watch.next();
    await watch.return(undefined);
    clock.mock.restore();
    assert.equal(warnings.length, 1);
  }
});

test("requests opt out of a framework's cache, in a way that the runtime takes", async (t) => {
  const sent: object[] = [];
  t.mock.method(globalThis, "fetch", async (_url: unknown, { cache, next }: RequestInit & { next?: object }) => {
    sent.push({ cache, next });
    return Response.json({});
  });
  await new Client("http://127.0.0.1:1").query();
  await new Client("http://127.0.0.1:1", { fetch }).assert(claim);

  t.mock.getter(globalThis, "navigator", () => ({ userAgent: "Cloudflare-Workers" }));
  await new Client("http://127.0.0.1:1").query();

  const inNode = { cache: "no-store", next: undefined };
  assert.deepEqual(sent, [inNode, inNode, { cache: undefined, next: { revalidate: 0 } }]);
});

test("Next.js gets back the error with which it stops prerendering", async (t) => {
  const signal = Object.assign(new Error("Dynamic server usage"), { digest: "DYNAMIC_SERVER_USAGE" });
  const fetch = t.mock.fn(() => Promise.reject(signal));
  await assert.rejects(new Client("http://127.0.0.1:1", { fetch }).query(), (error) => error === signal);
  assert.equal(fetch.mock.callCount(), 1);
});

test("the rate of every node is used before a pause", async (t) => {
  const limited = json({ code: "rate_limited" }, 429, { "Retry-After": 30 }); // a pause would outlast the deadline
  const nodes = [await scripted(t, limited), await scripted(t, limited), await scripted(t, ok)];
  const db = new Client(
    nodes.map((node) => node.url),
    { timeoutMs: 20_000 },
  );
  assert.equal((await db.query()).index, 7);
});

test("waiting for a private node uses up no attempts", async (t) => {
  const building = json({ code: "building" }, 503);
  assert.equal((await new Client((await scripted(t, building, building, ok)).url, { attempts: 1 }).query()).index, 7);
});

test("creating an API key is only repeated if it had no effect", async (t) => {
  const create = async (first: Reply) =>
    new Client((await scripted(t, first, ok)).url).request("post", "/v1/keys", { body: { role: "write" } });
  await assert.rejects(create(drop), { code: "unreachable" });
  await assert.rejects(create(json({ code: "outcome_unknown" }, 503)), { code: "outcome_unknown" });
  assert.equal((await create(json({ code: "no_leader" }, 503))).index, 7);
});

test("a proof of work is dated by the cluster's clock", async (t) => {
  const node = await scripted(
    t,
    json({ code: "work_required", work: { agent_id: key.agentId, bits: 10, time: 99 } }, 428),
    ok,
  );
  await new Client(node.url, { attempts: 1 }).assert(claim);
  const headers = node.requests[1]?.headers ?? {};
  assert.equal(headers["x-pow-timestamp"], "99");
  assert.ok(workBits({ agentId: key.agentId, nonce: BigInt(String(headers["x-pow-nonce"])), timestamp: 99 }) >= 10);
});

test("reads carry the last index and the caller's headers, below the path of the URL", async (t) => {
  const node = await scripted(t, ok);
  const db = new Client(`${node.url}/db/`, { readYourWrites: true, headers: () => ({ traceparent: "t" }) });
  await db.assert(claim);
  await db.describe("a/b?50%");
  assert.equal(node.requests[1]?.url, "/db/v1/subjects/a%2Fb%3F50%25?min_index=7");
  assert.equal(node.requests[1]?.headers.traceparent, "t");
  await assert.rejects(db.describe(".."), { code: "invalid_parameter" });
});

test("bad URLs are refused", () => {
  for (const url of ["", [], "localhost:18180", "http://user:secret@localhost"]) {
    assert.throws(() => new Client(url), { code: "invalid_option" });
  }
});

test("batches are split by count and by bytes", async (t) => {
  const node = await scripted(t, acceptAll);
  const db = new Client(node.url);
  assert.equal((await db.assertBatch(Array(2001).fill(claim))).results.at(-1)?.line, 2001);
  await db.assertBatch(Array(19).fill({ ...claim, object: { type: "Text", value: "€".repeat(20_000) } }));
  assert.deepEqual(
    node.requests.map(({ body }) => JSON.parse(body).length),
    [1000, 1000, 1, 17, 2],
  );
});

test("a batch keeps its order across retries, and sends nothing after a failure", async (t) => {
  const unknown = json({ code: "outcome_unknown" }, 503);
  const node = await scripted(t, drop, acceptAll, unknown, json({ code: "forbidden" }, 403));
  const claims = Array.from({ length: 2001 }, (_, i) => ({ ...claim, subject: `s${i}` }));
  await assert.rejects(new Client(node.url).assertBatch(claims), { name: "BatchError" });
  const [first, second] = [JSON.stringify(claims.slice(0, 1000)), JSON.stringify(claims.slice(1000, 2000))];
  assert.deepEqual(
    node.requests.map(({ body }) => body),
    [first, first, second, second],
  );
});

test("a batch repeats lines whose proof was spent, and keeps its results when it breaks off", async (t) => {
  const spent = json({ index: 1, results: [{ status: "exists" }, { status: "refused", code: "work_reused" }] });
  const db = new Client((await scripted(t, spent, acceptAll, acceptAll, json({ code: "forbidden" }, 403))).url);
  assert.deepEqual(
    (await db.assertBatch([claim, claim])).results.map(({ status }) => status),
    ["exists", "created"],
  );
  const error = await db.assertBatch(Array(1001).fill(claim)).catch((thrown) => thrown);
  assert.deepEqual([error.name, error.code, error.results.length], ["BatchError", "forbidden", 1000]);
});

test("a watch leaves nodes that are behind at once, and misses nothing", async (t) => {
  const ending = event("problem", "5.0", { code: "too_stale", status: 503 });
  const nodes = [
    await scripted(t, events("id: 4.65535\n\n", event("change", "5.0", {}), ending)),
    await scripted(t, behind),
    await scripted(t, events(event("change", "6.0", {}))),
  ];
  const watch = new Client(nodes.map(({ url }) => url)).watch({ after: "4" }, { signal: AbortSignal.timeout(20_000) });
  assert.equal((await watch.next()).value.position, "5.0");
  assert.equal((await watch.next()).value.position, "6.0");
  await watch.return(undefined);
  assert.deepEqual(
    nodes.map(({ requests }) => requests.map(({ url }) => url?.split("after=")[1])),
    [["4"], ["5.0"], ["5.0"]],
  );
});

test("a request that reads the whole database waits for as long as its node runs", async (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const calls: Record<string, (db: Client) => Promise<unknown>> = {
    export: (db) => db.export().next(),
    "table file": (db) => db.tableFile({ format: "xlsx" }).next(),
    erasure: (db) => db.request("post", "/v1/erasures", { body: {} }),
  };
  /** Makes a call to a node that works for ten minutes, and is paused after some probes. */
  const run = async (call: (db: Client) => Promise<unknown>, probes: number, timeoutMs?: number) => {
    const node: typeof fetch = (url, init) =>
      new Promise((resolve, reject) => {
        init?.signal?.addEventListener("abort", () => reject(new Error("aborted")));
        if (!String(url).endsWith("/livez")) setTimeout(() => resolve(new Response("{}")), 600_000);
        else if (probes-- > 0) resolve(new Response("ok"));
      });
    const outcome = call(new Client("http://localhost:1", { fetch: node, attempts: 1, timeoutMs })).then(
      () => "answered",
      (error) => error.code,
    );
    for (let seconds = 0; seconds <= 600; seconds += 5) {
      await new Promise(setImmediate);
      t.mock.timers.tick(5000);
    }
    return outcome;
  };
  for (const [name, call] of Object.entries(calls)) {
    assert.equal(await run(call, 1000), "answered", name);
    assert.equal(await run(call, 3), "unreachable", name);
    assert.equal(await run(call, 1000, 300_000), "deadline_exceeded", name);
  }
  assert.equal(await run((db) => db.table().next(), 1000), "unreachable");
});

test("the order of a watched list is no change", async (t) => {
  const list = (id: string, ...items: string[]) => {
    const shown = items.map((text) => ({ text, value: { type: "Text", value: text } }));
    const answer = { text: "a few words", verdict: "confirmed", shown };
    return events(event("resolution", id, { first: true, after: { winner: shown[0]?.value, answer } }));
  };
  const node = await scripted(t, ok, list("8.0", "egg", "soy"), list("9.0", "soy", "egg"), list("10.0", "egg", "rye"));
  const watch = new Client(node.url).watch();
  assert.equal((await watch.next()).value.position, "8.0");
  assert.equal((await watch.next()).value.position, "10.0");
  await watch.return(undefined);
});

test("a watch resumes after its last whole event, and does not repeat an answer", async (t) => {
  const answer = (id: string, status: string) => event("resolution", id, { first: true, after: { status } });
  const node = await scripted(
    t,
    ok,
    events(answer("8.0", "Agreed"), "id: 9.0\nevent: reso"),
    events(answer("9.0", "Agreed")),
    events(answer("10.0", "Contested")),
    events(event("problem", "", { code: "forbidden", status: 403 })),
  );
  const watch = new Client(node.url).watch();
  assert.equal((await watch.next()).value.position, "8.0");
  assert.deepEqual((await watch.next()).value.resolution, {
    first: false,
    before: { status: "Agreed" },
    after: { status: "Contested" },
  });
  await assert.rejects(watch.next(), { code: "forbidden" });
  assert.deepEqual(
    node.requests.slice(1).map(({ url }) => url?.split("after=")[1]),
    ["7", "8.0", "9.0", "10.0"],
  );
});

test("an error names the version of a node that is too old for a request", async (t) => {
  for (const [code, version, tooOld] of [
    ["unknown_field", "0.10.0", true],
    ["method_not_allowed", "0.4.0", true],
    ["not_found", "0.10.0", false],
    ["unknown_lens", "0.10.0", false],
    ["unknown_field", "0.11.0", false],
    ["unknown_field", "nightly", false],
    ["unknown_field", undefined, false],
    ["forbidden", "0.4.0", false],
  ] as const) {
    const refusal = json({ code }, 400, { "X-Stemedb-Node": "b" });
    const members = [
      { node: "a", version: "0.1.0" },
      { node: "b", version },
    ];
    const { url } = await scripted(t, refusal, version ? json({ members }) : refusal);
    await assert.rejects(new Client(url).query(), (error: NodeTooOldError) => {
      assert.deepEqual([error.code, error instanceof NodeTooOldError], [code, tooOld]);
      assert.equal(error.message.includes(`has version ${version}; upgrade it`), tooOld);
      return true;
    });
  }
});

test("rows fail at an expired past", async (t) => {
  const { url } = await scripted(t, events(`${JSON.stringify({ end: { rows: 0, total: 0, expired: true } })}\n`));
  await assert.rejects(new Client(url).rows({ where: ["state=free"] }).next(), { code: "incomplete_table" });
});

/** Has a row for each letter. */
const rowLines = (names: string) => [...names].map((subject) => `${JSON.stringify({ row: { subject } })}\n`).join("");
const page = (names: string, end = {}) => events(rowLines(names), `${JSON.stringify({ end })}\n`);

async function namesOfRows(db: Client): Promise<string> {
  let names = "";
  for await (const { subject } of db.rows()) names += subject;
  return names;
}

const breaks: Record<string, (start: string) => Reply> = {
  "is killed": (start) => (response) => response.write(start, () => response.destroy()),
  stops: (start) => events(start),
  "stops in a line": (start) => events(start, '{"row":{"sub'),
};

for (const [how, breakAfter] of Object.entries(breaks)) {
  test(`each row comes once although a node ${how}`, async (t) => {
    const cut = (names: string) => breakAfter(rowLines(names));
    const byName = [cut("a"), page("ab", { next_cursor: "2", next_after: "b" }), cut("cd"), page("cd")];
    const sorted = [page("ab", { next_cursor: "2" }), cut("abc"), page("abcd")];

    for (const replies of [byName, sorted]) {
      const { url } = await scripted(t, ...replies);
      assert.equal(await namesOfRows(new Client(url)), "abcd");
    }
  });

  test(`a source report comes from the next node if one ${how}`, async (t) => {
    const nodes = [await scripted(t, breakAfter("{}\n")), await scripted(t, events('{"report":{"index":7}}\n'))];
    assert.deepEqual(await new Client(nodes.map(({ url }) => url)).sourceReport(), { index: 7 });
  });
}

test("a page that never ends yields no row, and a node's own error is final", async (t) => {
  for (const [last, requests] of [
    ["", 3],
    ['{"error":"a cell does not fit"}\n', 1],
  ] as const) {
    const node = await scripted(t, events(rowLines("a"), last));
    await assert.rejects(new Client(node.url, { attempts: 3 }).rows().next(), { code: "incomplete_table" });
    assert.equal(node.requests.length, requests);
  }
});

test("the deadline spares a page that is arriving, but holds for its retry", async (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const timeoutMs = 5000;

  /** An answer that takes longer than the timeout from its first read to its end. */
  function slowly(text: string): Response {
    const pull = (body: ReadableStreamDefaultController) => {
      t.mock.timers.tick(2 * timeoutMs);
      body.enqueue(new TextEncoder().encode(text));
      body.close();
    };
    return new Response(new ReadableStream({ pull }, { highWaterMark: 0 }));
  }

  const whole = async () => slowly(`${rowLines("ab")}{"end":{}}\n`);
  assert.equal(await namesOfRows(new Client("http://a.example", { timeoutMs, fetch: whole })), "ab");

  const brokenThenSilent: typeof fetch = async (target, init) => {
    if (String(target).startsWith("http://a.example")) return slowly(rowLines("a"));

    t.mock.timers.tick(timeoutMs);
    throw init?.signal?.reason;
  };
  const db = new Client(["http://a.example", "http://b.example"], { timeoutMs, fetch: brokenThenSilent });
  await assert.rejects(namesOfRows(db), { code: "deadline_exceeded" });
});
