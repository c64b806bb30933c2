// Four everyday tasks, from the front page of a node that has the demonstration corpus. Each counts its clicks.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, type TestContext, test } from "node:test";
import type { BrowserContextOptions, Locator } from "playwright-core";
import { launchChromium } from "../support/chromium.js";
import { Cluster } from "../support/cluster.js";
import { Site } from "./site.js";

const browser = await launchChromium();
const cluster = await Cluster.start({ size: 1, auth: true });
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
  await visitor.follow("Load the demonstration corpus");

  const { counts, entities } = await site.db.request("get", "/v1/verdicts", {});
  await visitor.sees("#figures a", new RegExp(`^${entities}\\s+entities`));
  await visitor.sees("#figures a", new RegExp(`^${counts.total}\\s+questions`));
  await visitor.sees("#figures a", /^\d+\s+sources/);
  await visitor.sees("#predicates a", "nausea rate");
  await visitor.sees("#imports a", "Demonstration corpus");
  await visitor.sees("#disputes a", "Semaglutide");
  await visitor.audit();
  await visitor.follow(page.locator("#verdicts a", { hasText: "Tied" }));
  assert.equal(await visitor.count("#table td > button.is-tied"), counts.tied);
});

const DRUGS = [
  ...["Dulaglutide", "Empagliflozin", "Exenatide", "Liraglutide", "Metformin", "Semaglutide"],
  ...["Semaglutide:Obesity:2.4mg", "Semaglutide:Wegovy:US", "Tirzepatide", "Tirzepatide:Obesity:15mg"],
];

test("comparing ten drugs takes three clicks, and a cell opens in place without JavaScript", async (t) => {
  const { visitor, page, rows, press, follow, clicks } = await begin(t, { javaScriptEnabled: false });
  await follow("Table");
  await press(page.locator("textarea"));
  await page.keyboard.insertText(DRUGS.join("\n"));
  await follow("Apply");
  assert.deepEqual(await rows(), DRUGS);
  assert.equal(clicks(), 3);

  const address = page.url();
  const cell = page.getByRole("button", { name: /28 % ?, Disputed/ });
  await cell.focus();
  const place = await cell.boundingBox();
  await page.keyboard.press("Enter");
  await visitor.sees("[popover]", /Answer 28 %.*Zepbound.*Against/s);
  await page.keyboard.press("Escape");
  assert.equal(await visitor.count("[popover]:visible"), 0);
  assert.deepEqual([page.url(), await cell.boundingBox()], [address, place]);

  for (const name of ["Exenatide", "Metformin"]) await page.getByLabel(`Compare ${name}`).check();
  await follow("Compare the ticked rows");
  assert.deepEqual(await rows(), ["Exenatide", "Metformin"]);
  await page.locator("textarea").fill("Tirzepatide:Obesity:*");
  await follow("Apply");
  assert.equal((await rows()).length, 3);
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

  await press("Choose columns and lens");
  await page.locator("[name=show][value=nausea_rate]").check();
  await visitor.fill({ column: "nausea_rate", op: ">", value: "25" });
  await visitor.audit();
  await follow("Apply");
  for (const order of ["ascending", "descending"]) {
    await follow(page.locator("#table thead a", { hasText: "nausea rate" }));
    await visitor.sees(`th[aria-sort=${order}]`, "nausea rate");
  }
  const [header, ...body] = (await lines()).map((line) => line.split(","));
  assert.deepEqual(header, ["subject", "nausea_rate", "nausea_rate.verdict"]);
  const subjects = body.map(([subject]) => subject);
  assert.deepEqual(subjects, await rows());
  assert.ok(
    body.length > 2 &&
      body.every(([, rate], i) => Number(rate) > 25 && Number(rate) <= Number(body[i - 1]?.[1] ?? 100)),
  );

  const workbook = await download("Download Excel");
  assert.deepEqual([workbook.name, workbook.bytes.subarray(0, 2).toString()], ["table.xlsx", "PK"]);
  const asCsv = await page.getByText("Download CSV").getAttribute("href");
  assert.equal(
    await page.getByText("Download Excel").getAttribute("href"),
    asCsv?.replace("format=csv", "format=xlsx"),
  );
  await press(page.locator("#table td > button"));
  await visitor.audit();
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
  const { visitor, page, follow, clicks } = await begin(t);
  await follow("Sources");
  await follow("Least reliable");
  await visitor.sees("#sources tbody tr:first-child", /Sailors' gossip.*12 entities.*50\s%/s);
  assert.equal(clicks(), 2);
  await visitor.audit();
  await follow(page.locator("#sources a"));
  await visitor.sees("#record", "6 of 12 questions");
  await visitor.audit();
});
