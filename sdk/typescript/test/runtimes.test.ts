// The conformance set, and what differs between runtimes: in Node, in Chromium, and with web APIs alone.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { runInNewContext } from "node:vm";
import { build } from "esbuild";
import { launchChromium } from "./support/chromium.js";
import { Cluster } from "./support/cluster.js";
import { failuresOf } from "./support/conformance.js";
import { PACKAGE, REPOSITORY } from "./support/paths.js";
import { serve } from "./support/system.js";

/** The global that the bundle defines. */
declare const bundled: typeof import("./support/page.js");

async function bundle(platform: "browser" | "neutral"): Promise<string> {
  const entryPoints = [join(PACKAGE, "test/support/page.ts")];
  const { outputFiles } = await build({
    entryPoints,
    platform,
    mainFields: ["module", "main"],
    bundle: true,
    format: "iife",
    globalName: "bundled",
    write: false,
  });
  return outputFiles.map(({ text }) => text).join("");
}

async function startNode(t: TestContext, ...flags: string[]): Promise<string> {
  const cluster = await Cluster.start({ flags });
  t.after(() => cluster.stop());
  return cluster.url;
}

async function conform(t: TestContext, run: (file: string, text: string) => Promise<string[]>): Promise<void> {
  const folder = join(REPOSITORY, "sdk/conformance");
  for (const file of readdirSync(folder).filter((name) => name.endsWith(".json"))) {
    await t.test(file, async () => assert.deepEqual(await run(file, readFileSync(join(folder, file), "utf8")), []));
  }
}

test("Node", async (t) => {
  const url = await startNode(t);
  await conform(t, (file, text) => failuresOf(file, text, url));
});

test("Chromium, on a page of another origin", async (t) => {
  const script = await bundle("browser");
  const origin = await serve(t, (request, response) => {
    if (request.url === "/sdk.js") response.setHeader("Content-Type", "text/javascript").end(script);
    else response.setHeader("Content-Type", "text/html; charset=utf-8").end('<script src="/sdk.js"></script>');
  });
  const url = await startNode(t, `--allowed-origins=${origin}`);
  const browser = await launchChromium();
  t.after(() => browser.close());
  const page = await browser.newPage();
  await page.goto(origin);

  await conform(t, (file, text) => page.evaluate((args) => bundled.failuresOf(...args), [file, text, url] as const));

  await t.test("Memory proves work, and keeps an unreadable key across visits", async (t) => {
    const demanding = await startNode(t, `--allowed-origins=${origin}`, "--admission-enabled");
    await page.evaluate((url) => new bundled.sdk.Memory(url).remember("ferry", "berth", 3, "timetable"), demanding);
    await page.reload();
    const seen = await page.evaluate(async (url) => {
      const memory = new bundled.sdk.Memory(url);
      await memory.correct("ferry", "berth", 4, "notice");
      const { privateKey } = await new bundled.sdk.BrowserKeyring().key("default");
      return [String(await memory.recall("ferry")), privateKey.extractable];
    }, demanding);
    assert.deepEqual(seen, ['ferry berth = 4 (single_source; from "notice")', false]);
  });

  await t.test("watches and exports stream", async () => {
    const seen = await page.evaluate(async (url) => {
      const memory = new bundled.sdk.Memory(url);
      const winners = [];
      for await (const { resolution } of memory.client.watch({ subject: "tide", predicate: "m", lens: "recency" })) {
        if (winners.push(resolution?.after.winner?.value) === 2) break;
        await memory.remember("tide", "m", 2.5, "gauge");
      }
      return [winners, (await bundled.sdk.verifyExport(memory.client.export({ subject: "tide" }))).signatures];
    }, url);
    assert.deepEqual(seen, [[undefined, 2.5], 1]);
  });
});

test("with only the web APIs of an edge runtime, and no eval", async (t) => {
  const url = await startNode(t);
  const globals = {
    fetch,
    crypto,
    URL,
    URLSearchParams,
    Headers,
    AbortController,
    TextEncoder,
    TextDecoder,
    atob,
    performance,
    setTimeout,
    clearTimeout,
  };
  const { sdk }: typeof bundled = runInNewContext(`${await bundle("neutral")}; bundled`, globals, {
    contextCodeGeneration: { strings: false, wasm: false },
  });
  await assert.rejects(new sdk.Memory(url).remember("ferry", "berth", 3, "timetable"), { code: "key_required" });
  const memory = new sdk.Memory({ url, key: await sdk.Key.generate() });
  await memory.remember("ferry", "berth", 3, "timetable");
  assert.equal((await memory.explain("ferry", "berth")).value, 3);
});
