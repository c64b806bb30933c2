// Imports and their undoing, the names in a new claim, and proofs, in Chromium against one node.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { isDeepStrictEqual, promisify } from "node:util";
import type { Route } from "playwright-core";
import { Client, sourceHash } from "stemedb";
import { launchChromium } from "../support/chromium.js";
import { Cluster } from "../support/cluster.js";
import { program } from "../support/paths.js";
import { cleanEnv, temporaryFolder } from "../support/system.js";
import { waitFor } from "../support/wait.js";
import { address, questionPage, Site } from "./site.js";
import { Visitor } from "./visitor.js";

const browser = await launchChromium();
const cluster = await Cluster.start({ auth: true });
after(() => Promise.all([browser.close(), cluster.stop()]));
const site = new Site(cluster, browser);
const folder = temporaryFolder();
await awaitRecording(site.db);

function awaitRecording(db: Client): Promise<unknown> {
  return waitFor("imports to be recorded", async () => (await db.request("get", "/v1/imports")).recorded);
}

async function choose(visitor: Visitor, name: string, text: string): Promise<void> {
  await visitor.open("/console/import");
  await visitor.page.setInputFiles("[name=file]", { name, mimeType: "text/plain", buffer: Buffer.from(text) });
}

async function sign(visitor: Visitor, outcome: string | RegExp): Promise<void> {
  await visitor.click(visitor.page.locator("[data-import-start]"));
  await visitor.sees("output", outcome);
}

test("task: undoing an import takes three clicks from the overview", async (t) => {
  const visitor = await site.visitor(t, { access: { role: "write" } });
  await choose(visitor, "locks.csv", "lock,source,depth\nUpper Lock,gauge,4\n");
  await visitor.sees("#overlap", "No question would get a second source");
  await sign(visitor, "You need a key");
  await visitor.click("Make one and sign");
  await visitor.sees("output", "1 created");
  await visitor.open(questionPage("Upper Lock"));
  await visitor.sees(".author", "Importer of locks.csv");
  await site.state("Lower Lock", 6);
  await choose(visitor, "wrong.csv", "lock,source,depth\nUpper Lock,gauge,40\nLower Lock,gauge,60\n");
  await visitor.sees("#overlap", "Lower Lock");
  await visitor.sees("#losses", /replaces 1 stored value.*Upper Lock · depth goes from 4 to 40/);
  await sign(visitor, "2 created");
  assert.deepEqual(await site.values("Upper Lock"), [40]);

  const colleague = await site.visitor(t, { access: { role: "write" } });
  await colleague.makeKey();
  await colleague.open("/console/imports");
  await colleague.audit();
  await colleague.follow("wrong.csv");
  await colleague.sees(".unsigned", "Only the browser or the keyring that made this import");
  assert.equal(await colleague.count("[data-signers]:visible"), 0);

  await visitor.open("/");
  await visitor.follow("wrong.csv");
  await visitor.click("Undo this import…");
  await visitor.audit();
  await visitor.follow("Undo the import");
  await visitor.sees("#state", "was undone");
  assert.deepEqual([await site.values("Upper Lock"), await site.values("Lower Lock")], [[4], [6]]);

  const admin = await site.visitor(t, { javaScriptEnabled: false });
  await admin.open("/console/imports");
  await admin.follow("locks.csv");
  await admin.submit("Undo this import…", {});
  await admin.sees("#state", "by the administrator");
  assert.deepEqual(await site.values("Upper Lock"), []);
});

test("an edition is previewed, guarded, completed after an interruption, and undone", async (t) => {
  const visitor = await site.visitor(t, { access: { role: "write" } });
  const { page } = visitor;
  visitor.tolerated = /400|409/;
  const table = (...rows: string[]) => `buoy,source,depth\n${rows.map((row) => row.replace(" ", ",list,")).join("\n")}`;
  await visitor.makeKey();
  await choose(visitor, "first.csv", table("B1 11", "B2 12", "B3 13"));
  await sign(visitor, "3 created");

  await choose(visitor, "short.csv", table("B1 11"));
  await page.getByLabel("Replace the previous edition").check();
  await visitor.sees("#edition [role=alert]", /lacks 2 of the 3 values.*Allow removals/);
  assert.equal(await visitor.count("[data-import-start]"), 0);
  await page.getByLabel("Allow removals").check();
  await visitor.sees("[data-import-start]", "edition");

  await choose(visitor, "second.csv", table("B1 11", "B2 22", "B4 14"));
  await page.getByLabel("Replace the previous edition").check();
  await visitor.sees("#edition", /1 added\s*1 changed\s*1 retracted\s*1 unchanged/);
  await visitor.audit();
  await page.route("**/v1/imports", (route) => route.fulfill({ status: 400, json: { detail: "no luck" } }));
  await visitor.click(page.locator("[data-import-start]"));
  await visitor.sees("output.problem", /./);
  assert.deepEqual(await site.values("B3"), [13]);
  await page.unrouteAll();
  await sign(visitor, "1 retracted");
  const depths = async () => (await Promise.all(["B1", "B2", "B3", "B4"].map((buoy) => site.values(buoy)))).join(" ");
  assert.equal(await depths(), "11 22  14");

  await visitor.open("/console/imports");
  await visitor.follow("first.csv");
  await visitor.click("Undo this import…");
  await visitor.click("Undo the import");
  await visitor.sees("output", "a later edition");
  await visitor.follow(page.locator('main a[href="/console/imports"]'));
  await visitor.follow("second.csv");
  await visitor.submit("Undo this import…", {});
  assert.equal(await depths(), "11 12 13 ");
});

test("an edition whose preview is stale is shown anew, and signed at the next click", async (t) => {
  const visitor = await site.visitor(t);
  visitor.tolerated = /409/;
  await visitor.makeKey();
  await choose(visitor, "first.csv", "ford,source,depth\nF1,walker,1\nF2,walker,2\n");
  await sign(visitor, "2 created");
  await choose(visitor, "second.csv", "ford,source,depth\nF1,walker,11\nF2,walker,22\n");
  await visitor.page.getByLabel("Replace the previous edition").check();
  await visitor.sees("#edition", /0 added\s*2 changed/);

  const colleague = await site.visitor(t);
  await colleague.makeKey();
  const [claim] = (await site.db.query({ subject: "F2" })).assertions;
  await colleague.open(`/console/claim/${claim?.hash}`);
  await colleague.submit("Retract…", { reason: "Bridged" });

  await sign(visitor, "would make other changes by now");
  await visitor.sees("#edition", /1 added\s*1 changed/);
  assert.deepEqual(await site.values("F1"), [1]);
  await sign(visitor, "2 created");
});

test("an edition keeps the class of its source, and asks about a file that is cut off", async (t) => {
  const visitor = await site.visitor(t, { access: { role: "write" } });
  const { page } = visitor;
  await visitor.makeKey();
  await choose(visitor, "first.csv", "pier,source,depth\nP1,office,1\nP2,office,2\nP3,office,3\n");
  await visitor.sees("[data-import-start]", "3 claims");
  await page.evaluate(() => {
    for (const details of document.querySelectorAll("details")) details.open = true;
  });
  await page.selectOption("[name=source_class]", "Regulatory");
  await page.locator("[name=source_class] [selected]", { hasText: "Regulatory" }).waitFor({ state: "attached" });
  await sign(visitor, "3 created");

  await choose(visitor, "second.csv", "pier,source,depth\nP1,office,1\nP2,office,22\nP3,office");
  await page.getByLabel("Replace the previous edition").check();
  await visitor.sees("#edition [role=alert]", /cut off, because line 4.*Allow a short last line/);
  assert.equal(await visitor.count("[data-import-start]"), 0);
  await page.getByLabel("Allow a short last line").check();
  await visitor.sees("[data-import-start]", "edition");
  await visitor.sees("#edition", /0 added\s*1 changed\s*1 retracted\s*1 unchanged/);
  await visitor.sees("[name=source_class]", "as before: Regulatory");
  await sign(visitor, "1 retracted");
  assert.deepEqual(await site.values("P2"), [22]);
});

test("the next file of a source goes straight to its changes, and another browser is stopped", async (t) => {
  const visitor = await site.visitor(t, { access: { role: "write" } });
  const { page } = visitor;
  await visitor.makeKey();
  await choose(visitor, "may.csv", "hut,beds,warden\nAlder,12,Al\nBirch,30,Bo\n");
  await page.fill("[name=source]", "alpine club");
  await page.locator("[name=source]").blur();
  await visitor.sees("[data-import-start]", "4 claims");
  await page.selectOption("[name='type:warden']", "skip");
  await visitor.sees("[data-import-start]", "2 claims");
  await page.getByLabel("Import as an edition").check();
  await visitor.sees("[data-import-start]", "edition");
  await sign(visitor, "2 created");

  const buffer = Buffer.from("hut,beds,warden,phone\nAlder,12,Al,1\nBirch,24,Bo,2\n");
  const uploadNext = async (by: Visitor) => {
    await by.open(`/console/source/${sourceHash("alpine club")}`);
    await by.follow("Upload the next file");
    await by.page.setInputFiles("[name=file]", { name: "june.csv", mimeType: "text/csv", buffer });
  };
  const colleague = await site.visitor(t, { access: { role: "write" } });
  await colleague.makeKey();
  await uploadNext(colleague);
  await colleague.sees("#edition [role=alert]", "not its key in this browser");
  assert.equal(await colleague.count("[data-import-start]"), 0);

  await uploadNext(visitor);
  await visitor.sees("#edition", /0 added\s*1 changed\s*0 retracted\s*1 unchanged/);
  await visitor.sees("#last-mapping", "left out: phone");
  await visitor.audit();
  await sign(visitor, "1 created");
  assert.deepEqual(await site.values("Birch", "beds"), [24]);

  await page.getByLabel("Read the file as this source was read last time").uncheck();
  await page.locator("[name='type:warden'] [selected]", { hasText: "skip" }).waitFor({ state: "attached" });
  await page.selectOption("[name='type:phone']", "text");
  await visitor.sees("#edition", /2 added\s*0 changed/);
});

test("what is typed while a slow preview arrives stays, and is imported only once it was previewed", async (t) => {
  const visitor = await site.visitor(t);
  const { page } = visitor;
  await visitor.makeKey();
  await choose(visitor, "wells.csv", "well,source,depth,flow\nW1,borehole log,9,1\nW2,borehole log,-99,2\n");
  await visitor.sees("[data-import-start]", "4 claims");

  const held: Route[] = [];
  await page.route("**/console/import", (route) => void held.push(route));
  await visitor.fill({ "type:flow": "skip" });
  const slow = await waitFor("a preview to be asked for", () => held[0]);
  await page.locator("[name='missing:depth']").pressSequentially("-9");
  await slow.continue();
  await visitor.sees("#losses", "columns left out: flow");
  await page.unrouteAll();
  await page.keyboard.type("9");
  assert.equal(await page.inputValue("[name='missing:depth']:focus"), "-99");

  await sign(visitor, "Nothing was signed yet");
  await visitor.sees("#losses", "marked as missing, and left out: 1 value");
  assert.deepEqual(await site.values("W1"), []);

  await visitor.fill({ timestamp: "2024-05-01" }); // which changes nothing above the button
  await sign(visitor, "1 created");
  const { assertions } = await site.db.query({ source_hash: sourceHash("borehole log") });
  const stored = assertions.map(({ subject, object, timestamp }) => [subject, object.value, timestamp]);
  assert.deepEqual(stored, [["W1", 9, Date.parse("2024-05-01") / 1000]]);
});

test("a choice about an ambiguous file is ticked, and its claims are retracted with their source's key", async (t) => {
  const visitor = await site.visitor(t, { access: { role: "write" } });
  await visitor.makeKey();
  await choose(visitor, "moorings.csv", "mooring,source,depth\nM1,marina,3\nM2,marina,5\nM3,marina,6\nM1,marina,4\n");
  await visitor.sees("[role=alert]", "differ on 1 question");
  await visitor.audit();
  await visitor.page.getByLabel("Let the last row count").check();
  await visitor.sees("#losses", "the last row counts");
  assert.ok(await visitor.page.getByLabel("Let the last row count").isChecked());
  await sign(visitor, "created");

  const [claim] = (await site.db.query({ subject: "M2" })).assertions;
  await visitor.open(`/console/claim/${claim?.hash}`);
  await visitor.submit("Retract…", { reason: "Silted up" });
  assert.deepEqual(await site.values("M2"), []);
});

test("a corrected file is chosen again, a typed source brings the button, and refusals download twice", async (t) => {
  const visitor = await site.visitor(t);
  const { page } = visitor;
  await visitor.makeKey();
  const path = join(folder, "cabins.csv");
  const rows = "cabin,beds,warden\nSüd,4,Al\nNord,many,Bo\n";
  const save = async (text: string, encoding: BufferEncoding) => {
    writeFileSync(path, text, encoding);
    await page.setInputFiles("[name=file]", path);
  };

  await visitor.open("/console/import");
  await save(rows, "latin1");
  await visitor.sees("[role=alert]", "save the file as UTF-8");
  await save(rows, "utf8");
  await visitor.sees("#import-claims", "Süd");
  await page.getByLabel("Source of all rows").click();
  await page.keyboard.type("cabin list", { delay: 50 });
  await visitor.sees("[data-import-start]", "4 claims");
  assert.equal(await page.inputValue("[name=source]:focus"), "cabin list");

  await visitor.fill({ "type:warden": "skip", "type:beds": "number" });
  await visitor.sees("[data-import-start]", "1 claim");
  for (const _ of [1, 2]) assert.match(await visitor.download("Download the 1 refusal"), /Nord,many/);

  await save(rows.replace("many", "9"), "utf8");
  await visitor.sees("[data-import-start]", "2 claims");
  await sign(visitor, "2 created");
  assert.deepEqual([await site.values("Nord", "beds"), await site.values("Nord", "warden")], [[9], []]);

  await save("shed,tools\nS1,3\n", "utf8"); // after an import, the next file gets a new form
  await visitor.sees("#import-claims", "S1");
  assert.equal(await page.inputValue("[name=source]"), "");
});

test("the panel of evidence leaves its cell in sight", async (t) => {
  for (const predicate of ["berths", "draught", "keeper", "light"]) await site.state("Far Mole", 7, { predicate });
  for (const width of [1280, 390]) {
    const visitor = await site.visitor(t, { viewport: { width, height: 600 } });
    await visitor.open(address("table", { entity: "Far Mole" }));
    const cell = visitor.page.locator("#table td > a").last();
    await visitor.click(cell);
    await visitor.sees("#cell-panel", "Admiralty chart");
    const isOnTop = (link: Element) => {
      const { x, y, width, height } = link.getBoundingClientRect();
      return link.contains(document.elementFromPoint(x + width / 2, y + height / 2));
    };
    assert.ok(await cell.evaluate(isOnTop), `in a window of ${width} px`);
    if (width < 1280) continue; // where the page scrolls above the panel

    const panel = await visitor.page.locator("#cell-panel").boundingBox();
    for (const control of await visitor.page.locator(".downloads a, #compare > :visible").all()) {
      const box = await control.boundingBox();
      assert.ok(box && panel && box.x + box.width <= panel.x, await control.innerText());
    }
  }
});

test("the choice of a memory's scope is as wide as its names", async (t) => {
  for (const subject of ["skipper/boat", "ferry"]) await site.state(subject, "radar", { predicate: "has" });
  for (const width of [1280, 390]) {
    const visitor = await site.visitor(t, { viewport: { width, height: 600 } });
    await visitor.open("/console/memory");
    const missing = await visitor.page.locator("select[name=scope]").evaluate((select) => {
      const whole = document.body.appendChild(select.cloneNode(true) as Element);
      return whole.clientWidth - select.clientWidth;
    });
    assert.ok(missing <= 0, `${missing} px are cut off in a window of ${width} px`);
  }
});

test("the button counts what is stored where stemectl has imported a claim that it had stated", async (t) => {
  const own = await Cluster.start();
  t.after(() => own.stop());
  await awaitRecording(new Client(own.url));
  const env = { ...cleanEnv, HOME: folder, XDG_CONFIG_HOME: folder };
  const stemectl = (...args: string[]) =>
    promisify(execFile)(program("stemectl"), [...args, "--url", own.url], { env });
  const path = join(folder, "bars.csv");
  writeFileSync(path, "shop,seats\nBar A,1\nBar B,2\n");
  // With one date, both commands make the same claim.
  await stemectl("assert", "Bar A", "seats", "1", "--source", "Bars", "--timestamp", "2020");
  await stemectl(
    "import",
    path,
    ..."--source Bars --subject-column shop --value-columns seats --object-type auto --timestamp 2020".split(" "),
  );

  const visitor = await Visitor.arrive(t, browser, own.url);
  await visitor.makeKey();
  await choose(visitor, "bars.csv", "shop,seats\nBar A,5\nBar B,6\nBar C,7\n");
  await visitor.fill({ source: "Bars" });
  await visitor.sees("#losses", "2 claims would be refused");
  await visitor.sees("[data-import-start]", "Sign and import 1 claim");
  await sign(visitor, /1 created.*2 refused/);
  await visitor.sees("[data-import-remarks]", "ask an administrator to import the file");
  assert.doesNotMatch(await visitor.page.innerText("main"), /other_signer/);
});

test("a node that stores no API keys does not offer to create one", async (t) => {
  const [open, waived] = await Promise.all([Cluster.start(), Cluster.start({ flags: ["--auth-enabled=false"] })]);
  t.after(() => Promise.all([open.stop(), waived.stop()]));
  const visitor = await Visitor.arrive(t, browser, open.url);
  await visitor.open("/console/access");
  await visitor.sees(".banner", "none can be created");
  assert.equal(await visitor.count("form[action='/console/access']"), 0);

  visitor.origin = waived.url;
  await visitor.open("/console/access");
  await visitor.sees("button", "Create the key");
});

test("a claim that does not count says so", async (t) => {
  const visitor = await site.visitor(t);
  await visitor.makeKey();
  for (const value of ["10", "11", "10"]) {
    await visitor.open(address("state", { subject: "Slipway", predicate: "gradient" }));
    await visitor.fill({ value, source: "Yard plan", date: "2024-05-01" });
    await visitor.follow("Sign and state");
  }
  await visitor.sees(".notice.waits", /does not count.*has said 11 since/);
  assert.deepEqual(await site.values("Slipway", "gradient"), [11]);
});

test("nested rows and computed columns, but no file of the node", async (t) => {
  const visitor = await site.visitor(t);
  await visitor.makeKey();
  await choose(visitor, "fleet.json", '[{"line":"Red","ships":[{"name":"Ada","cm":250},{"name":"Bea","cm":300}]}]');
  await visitor.sees("summary", "How the file is read");
  const set = async (name: string, value: string) => {
    await visitor.page.evaluate(() => {
      for (const details of document.querySelectorAll("details")) details.open = true;
    });
    await visitor.fill({ [name]: value });
    await visitor.page.locator(`[name=${name}]`).blur();
  };
  await set("rows", "*.ships");
  await visitor.sees("#import-claims", "Bea");
  await set("recipe", "fields: {x: {from: cm, lookup_file: {path: x.csv, from: a, to: b}}}");
  await visitor.sees("[role=alert]", "lookup_file needs stemectl");
  await set("recipe", "fields: {owner: {from: $parent.line}}\ncolumns: {cm: {scale: 0.01}}");
  await visitor.sees("#import-claims", "Red");
  await set("source", "fleet list");
  await sign(visitor, "4 created");
  assert.deepEqual([await site.values("Ada", "cm"), await site.values("Bea", "owner")], [[2.5], ["Red"]]);
});

test("a table gives the same truth through the console as through stemectl", async (t) => {
  // Three sources repeat each other's mistakes on every third ferry. Two are right, and two err on their own.
  const sources = ["echo1", "echo2", "echo3", "port", "line", "blog", "radio"];
  const ferries = Array.from({ length: 30 }, (_, i) => i);
  const minute = (i: number, s: number) => (s < 3 && i % 3 === 0 ? 40 : s > 4 && i % 4 === s - 4 ? 30 + s : 10);
  const rows = sources.flatMap((source, s) => ferries.map((i) => `${source},F-${i},${i % 9}:${minute(i, s)} a.m.`));
  const text = `tuple,src,ferry,leaves\n${rows.map((row, n) => `${n + 1},${row}\n`).join("")}`;
  const start = () => Cluster.start({ flags: ["--truth-interval=200ms"] });
  const [viaConsole, viaCommand] = await Promise.all([start(), start()]);
  t.after(() => Promise.all([viaConsole.stop(), viaCommand.stop()]));
  await awaitRecording(new Client(viaConsole.url));

  const visitor = await Visitor.arrive(t, browser, viaConsole.url);
  await visitor.makeKey();
  await choose(visitor, "ferries.csv", text);
  await visitor.sees("#overlap", "7 sources answer 30 questions");
  await sign(visitor, "210 created");
  const path = join(folder, "ferries.csv");
  writeFileSync(path, text);
  const mapping = "--subject-column ferry --source-column src --value-columns leaves".split(" ");
  const flags = [...mapping, "--url", viaCommand.url, "--keyring", join(folder, "keys")];
  await promisify(execFile)(program("stemectl"), ["import", path, ...flags], { env: cleanEnv });

  const learnt = async ({ url }: Cluster) => {
    const db = new Client(url);
    const { assertions } = await db.query({ predicate: "leaves", limit: 1000 });
    const ask = (i: number) =>
      db.request("get", "/v1/answer", { query: { subject: `F-${i}`, predicate: "leaves", lens: "truth" } });
    const answers = (await Promise.all(ferries.map(ask))).map(({ text, verdict }) => `${text} ${verdict}`);
    const report = await (await fetch(`${url}/v1/source-report`)).text();
    const agents = new Set(assertions.map(({ signatures }) => signatures[0]?.agent_id)).size;
    return { answers, agents, hasModel: /"truth_hash":"0*[1-9a-f]/.test(report) };
  };
  const { agents } = await waitFor("both nodes to learn the same answers", async () => {
    const [got, want] = await Promise.all([learnt(viaConsole), learnt(viaCommand)]);
    return got.hasModel && isDeepStrictEqual(got, want) ? got : undefined;
  });
  assert.equal(agents, sources.length);
});

test("a new claim completes names, and offers the near question before signing", async (t) => {
  const trial = { source: "10.5555/tides", source_metadata: { title: "Tide tables" } };
  await site.state("Outer Basin", 5, { predicate: "tidal_range", ...trial });
  const visitor = await site.visitor(t);
  await visitor.makeKey();
  await visitor.open("/console/state");
  for (const [name, typed, inUse] of [
    ["subject", "outer", "Outer Basin"],
    ["predicate", "range", "tidal_range"],
    ["source", "tide", "Tide tables"],
  ] as const) {
    await visitor.fill({ [name]: typed });
    await visitor.page.locator(`#${name}-names [value="${inUse}"]`).waitFor({ state: "attached" });
    await visitor.fill({ [name]: inUse });
  }
  await visitor.open(address("state", { subject: "Outer Basin", predicate: "tidal range" }));
  await visitor.sees("[data-near]", "tidal_range: 5");
  await visitor.fill({ predicate: "tidal_ranges", value: "6", source: "Tide tables" });
  await visitor.click("Sign and state");
  await visitor.sees("output", "a similar question exists");
  await visitor.audit();
  await visitor.click("Outer Basin · tidal_range: 5");
  await visitor.follow("Sign and state");
  const { assertions } = await site.db.query({ subject: "Outer Basin" });
  const stored = assertions.map(({ predicate, source_hash }) => `${predicate} ${source_hash}`);
  assert.deepEqual(stored, Array(2).fill(`tidal_range ${sourceHash(trial.source)}`));
});

test("a proof is downloaded and checked, and fails if its text is changed", async (t) => {
  await site.contest("Inner Basin");
  const visitor = await site.visitor(t, { access: { role: "read-only" } });
  visitor.tolerated = /422/;
  await visitor.open(questionPage("Inner Basin"));
  const proof = await visitor.download("Download proof");
  for (const [text, outcome] of [
    [proof.replaceAll("\n", "\r\n"), "The proof holds"],
    [proof.replace("<bdi>12<", "<bdi>13<"), "The proof does not hold"],
  ] as const) {
    await visitor.open("/console/check");
    await visitor.page.setInputFiles("[name=file]", {
      name: "p.html",
      mimeType: "text/html",
      buffer: Buffer.from(text),
    });
    await visitor.follow("Check the proof");
    await visitor.sees("h1", outcome);
    await visitor.audit();
  }
  await visitor.page.goto("about:blank");
  await visitor.page.setContent(proof);
  await visitor.sees("main", "Sonar run");
  await visitor.audit();
});
