// Everyday tasks, from the front page of a node that has the example table. Each counts its clicks.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, type TestContext, test } from "node:test";
import type { BrowserContextOptions, Locator } from "playwright-core";
import { launchChromium } from "../support/chromium.js";
import { Cluster } from "../support/cluster.js";
import { program } from "../support/paths.js";
import { run, temporaryFolder } from "../support/system.js";
import { waitFor } from "../support/wait.js";
import { questionPage, Site } from "./site.js";

const browser = await launchChromium();
const cluster = await Cluster.start({ size: 1, auth: true, flags: ["--truth-interval=1s"] });
after(() => Promise.all([browser.close(), cluster.stop()]));
const site = new Site(cluster, browser);

async function begin(t: TestContext, options: BrowserContextOptions = {}) {
  const visitor = await site.visitor(t, options);
  await visitor.open("/");
  let clicks = 0;
  return {
    visitor,
    page: visitor.page,
    rows: () => visitor.page.locator("#table tbody th").allInnerTexts(),
    clicks: () => clicks,
    /** Counts a click that stays on the page. */
    press(target: string | Locator): Promise<void> {
      clicks++;
      return visitor.click(target);
    },
    follow(target: string | Locator): Promise<void> {
      clicks++;
      return visitor.follow(target);
    },
  };
}

test("seeing what is in the database takes no click", async (t) => {
  const { visitor, page } = await begin(t);
  await visitor.sees("a", "Import a file");
  await visitor.audit();
  await visitor.follow("Load the example table");
  assert.equal(await visitor.count("#table td:empty"), 0);
  assert.equal(await visitor.count("header nav a"), 5);
  await visitor.follow("StemeDB");

  const { counts, entities } = await site.db.request("get", "/v1/verdicts", {});
  await visitor.sees("#figures a", new RegExp(`^${entities}\\s+subjects`));
  await visitor.sees("#figures a", new RegExp(`^${counts.total}\\s+answers`));
  await visitor.sees("#figures a", /^\d+\s+sources/);
  await visitor.sees("#predicates a", "population");
  await visitor.sees("#imports a", "Example table");
  await visitor.sees("#disputes a", "Alderwick");
  await visitor.audit();
  await visitor.follow(page.locator("#verdicts a", { hasText: "Tied" }));
  assert.equal(await visitor.count("#table td > a.is-tied"), counts.tied);
});

test("the table opens on the example, and offers all subjects", async (t) => {
  const { visitor, press, follow } = await begin(t);
  await follow("Table");
  await visitor.sees("#data-sets summary", "Example table");
  await press(visitor.page.locator("#data-sets summary"));
  await visitor.audit();
  await follow("All subjects");
  await visitor.sees("#data-sets summary", "All subjects");
});

const PHONE = { viewport: { width: 360, height: 640 } };

test("the first row of data is within the first screen", async (t) => {
  const firstRows = {
    "/console/table": "#table tbody tr",
    "/console/work": ".dispute .side p",
    "/console/sources": "#sources td",
    [questionPage("Caldermouth", "population")]: ".answer",
    "/": "#disputes .hits li",
  };
  for (const options of [{}, PHONE]) {
    const { visitor, page } = await begin(t, { ...options, javaScriptEnabled: false });
    for (const [path, row] of Object.entries(firstRows)) {
      await visitor.open(path);
      const box = await page.locator(row).first().boundingBox();
      assert.ok(box && box.y + box.height <= (page.viewportSize()?.height ?? 0), `${path}: ${box?.y} px`);
      t.diagnostic(`${path} at ${page.viewportSize()?.width} px: ${Math.round(box.y)} px from the top`);
    }
  }
});

test("task: find all rows with a word in their name", async (t) => {
  const { visitor, page, rows, press, follow, clicks } = await begin(t, PHONE);
  await follow("Table");
  await press(page.getByLabel("A part of a name"));
  await visitor.navigate(() => page.keyboard.type("HAVEN\n"));
  assert.deepEqual([await rows(), clicks()], [["Gullhaven", "Larkhaven"], 2]);
  const lines = (await visitor.download("Download CSV")).trim().split("\n");
  assert.equal(lines.length, 3);
});

test("rows are compared by name, and a cell leads to its evidence without JavaScript", async (t) => {
  const towns = ["Caldermouth", "Dunmere", "Fenwick Cross"];
  const { visitor, page, rows, press, follow } = await begin(t, { javaScriptEnabled: false });
  await follow("Table");
  await press("Filters and columns");
  await page.locator("textarea").fill(towns.join("\n"));
  await follow("Apply");
  assert.deepEqual(await rows(), towns);

  await follow(page.getByRole("link", { name: /136540 ?, Disputed/ }));
  await visitor.sees("#claims", /136540.*Town register.*131200/s);
  await page.goBack();

  for (const name of towns.slice(1)) await page.getByLabel(`Compare ${name}`).check();
  await follow("Compare the ticked rows");
  assert.deepEqual(await rows(), towns.slice(1));
  await press("Filters and columns");
  await page.locator("textarea").fill("Kestrel*");
  await follow("Apply");
  assert.deepEqual(await rows(), ["Kestrel Bay"]);
});

test("getting a table out takes two clicks, and the files hold exactly the view", async (t) => {
  const phone = { colorScheme: "dark", viewport: { width: 360, height: 740 } } as const;
  const { visitor, page, rows, press, follow, clicks } = await begin(t, phone);
  const download = async (link: string) => {
    const [file] = await Promise.all([page.waitForEvent("download"), press(link)]);
    return { name: file.suggestedFilename(), bytes: readFileSync(await file.path()) };
  };
  const lines = async () => (await download("Download CSV")).bytes.toString().trim().split(/\r?\n/);
  await follow("Table");
  assert.equal((await lines()).length - 1, Number.parseInt(await page.innerText("#count"), 10));
  assert.equal(clicks(), 2);

  await press("Filters and columns");
  await page.locator("[name=show][value=area_km2]").check();
  await visitor.fill({ column: "area_km2", op: ">", value: "25" });
  await visitor.audit();
  await follow("Apply");
  for (const order of ["ascending", "descending"]) {
    await follow(page.locator("#table thead a", { hasText: "area km2" }));
    await visitor.sees(`th[aria-sort=${order}]`, "area km2");
  }
  const [header, ...body] = (await lines()).map((line) => line.split(","));
  assert.deepEqual(header, ["subject", "area_km2", "area_km2.verdict", "area_km2.rivals"]);
  const subjects = body.map(([subject]) => subject);
  assert.deepEqual(subjects, await rows());
  assert.ok(
    body.length > 2 &&
      body.every(([, area], i) => Number(area) > 25 && Number(area) <= Number(body[i - 1]?.[1] ?? Infinity)),
  );

  const workbook = await download("Download Excel");
  assert.deepEqual([workbook.name, workbook.bytes.subarray(0, 2).toString()], ["table.xlsx", "PK"]);
  const asCsv = await page.getByText("Download CSV").getAttribute("href");
  assert.equal(
    await page.getByText("Download Excel").getAttribute("href"),
    asCsv?.replace("format=csv", "format=xlsx"),
  );

  // The subject stays in view, and a cell opens in place by keyboard.
  await follow("Reset");
  const subject = page.locator("#table tbody th").first();
  const left = (await subject.boundingBox())?.x;
  await page.locator(".grid").evaluate((grid) => grid.scrollTo(grid.scrollWidth, 0));
  assert.equal((await subject.boundingBox())?.x, left);
  const address = page.url();
  const cell = page.getByRole("link", { name: /136540 ?, Disputed/ });
  await cell.focus();
  const place = await cell.boundingBox();
  for (const key of ["Enter", "Space"]) {
    await page.keyboard.press(key);
    await visitor.sees("[popover]", /Answer 136540.*Town register.*Against 131200/s);
    if (key === "Enter") await visitor.audit();
    await page.keyboard.press("Escape");
    assert.deepEqual([await visitor.count("[popover]:visible"), await visitor.count("td > a:focus")], [0, 1]);
  }
  assert.deepEqual([page.url(), await cell.boundingBox()], [address, place]);
});

test("finding the least reliable source takes two clicks", async (t) => {
  const wrongEvery = { "Harbour board": 99, "Tide tables": 6, "Sailors' gossip": 2 };
  await Promise.all(
    Object.entries(wrongEvery).map(async ([source, nth], n) => {
      for (let port = 1; port <= 12; port++) {
        await site.state(`Port ${port}`, port % nth === n % nth && n > 0 ? 100 + n : port, { by: source, source });
      }
    }),
  );
  await waitFor("the reliability of the new sources to be learnt", async () => {
    const headers = { "X-API-Key": `${cluster.apiKey}` };
    const response = await fetch(`${cluster.url}/v1/source-report?sort=reliability&limit=1`, { headers });
    const first = await response.text();
    return first.includes(" gossip") && first.includes('"reliability":');
  });
  const { visitor, page, follow, clicks } = await begin(t);
  await follow("Sources");
  await follow("Least reliable");
  await visitor.sees("#sources tbody tr:first-child", /Sailors' gossip.*12 subjects.*50\s%/s);
  assert.equal(clicks(), 2);
  await visitor.audit();
  await follow(page.locator("#sources a"));
  await visitor.sees("#record", "the same on 6 of 12");
  await visitor.audit();
});

test("task: see what last week's edition changed", async (t) => {
  const cwd = temporaryFolder();
  const env = { STEMEDB_URL: cluster.url, STEMEDB_API_KEY: cluster.apiKey, STEMEDB_KEYRING: cwd };
  for (const [file, daysAgo, rows] of [
    ["older.csv", 14, "Skye,12000\nMull,9\nJura,7\nIslay,5"],
    ["last-week.csv", 7, "Skye,13000\nMull,9\nIslay,5\nBute,4"],
  ] as const) {
    writeFileSync(join(cwd, file), `route,fare\n${rows}\n`);
    const date = new Date(Date.now() - daysAgo * 86_400_000).toISOString().slice(0, 10);
    const mapping = ["--subject-column=route", "--value-columns=fare", "--source=Fares", "--object-type=auto"];
    await run(program("stemectl"), ["import", file, ...mapping, `--timestamp=${date}`, "--edition"], { cwd, env });
  }
  const { visitor, page, follow, clicks } = await begin(t, PHONE);
  await visitor.sees("#imports li", /last-week.csv.*Edition of.*1 value added, 1 changed, 1 retracted/s);
  await follow("last-week.csv");
  for (const change of [/Skye.*12000.*13000/s, /Jura.*7.*no answer/s, /Bute.*no answer.*4/s]) {
    await visitor.sees("#changed-answers tr", change);
  }
  assert.deepEqual([await page.locator("#changed-answers tbody tr").count(), clicks()], [3, 1]);
  await visitor.audit();
});
