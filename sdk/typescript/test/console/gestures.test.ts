// One gesture is one action. Two nodes have the same data. On one, each kind of button that posts is clicked once, and
// on the other it is double-clicked where it stands. Both must then have got the same forms, and have stored the same.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { after, type TestContext, test } from "node:test";
import { setTimeout } from "node:timers/promises";
import type { Page } from "playwright-core";
import { Memory, sourceHash } from "stemedb";
import { launchChromium } from "../support/chromium.js";
import { Cluster } from "../support/cluster.js";
import { REPOSITORY } from "../support/paths.js";
import { serve, temporaryFolder } from "../support/system.js";
import { waitFor } from "../support/wait.js";
import { PREDICATE, Site, SPAM } from "./site.js";
import { loadTowns } from "./towns.js";
import type { Visitor } from "./visitor.js";

/** The times from the first click to a second one. One gesture has all three, which saves loading each page again. */
const GAPS_MS = [100, 250, 480];

/** The script posts undo-steps in place of its form's route, and a link is for `stemectl console`. */
const NOT_POSTED = ["/console/imports/{hash}/undo-import", "/console/link"];

const SIGN_OUT = "/console/sign-out Sign";

/** These take away what other buttons are about, so they come last, in this order. */
const LAST = [
  ...["/prefer ", "/prefer-always", "/accept-rule", "/seen", "/forget", "/retract-source", "/undo-import"],
  ...[SIGN_OUT, "/sign-in"],
];

/** How to press a kind of button. */
interface Recipe {
  /** It is pressed on the first of these that still has it. */
  pages: string[];
  /** Gives the form what words cannot stand in for. */
  fill?(visitor: Visitor, site: Site): Promise<unknown>;
  /** Begins to wait for the end of what the script does without loading a page. */
  outcome?(visitor: Visitor): Promise<unknown>;
  /** The kind of button that a second click hits at worst, if that is another. */
  next?: string;
}

/** The forms that need a file or a secret, and those of the session. Their pages do not poll, which needs a session. */
const RECIPES: Record<string, Recipe> = {
  "/console/import Sign": {
    pages: ["/console/import"],
    fill: chooseTable,
    outcome: (visitor) => visitor.sees("output", /^2 created/),
  },
  "/console/import/refused Download": {
    pages: ["/console/import"],
    fill: chooseTable,
    outcome: ({ page }) => page.waitForEvent("download"),
  },
  "/console/check Check": { pages: ["/console/check"], fill: chooseProof },
  [SIGN_OUT]: { pages: ["/console/check"] },
  "/console/sign-in Sign": {
    pages: ["/console/sign-in?back=/console/key"],
    fill: (visitor, { cluster }) => visitor.fill({ key: cluster.apiKey ?? "" }),
    next: SIGN_OUT,
  },
};

/** Chooses a table of which one cell is refused. */
async function chooseTable({ page }: Visitor): Promise<void> {
  const buffer = Buffer.from("lock,source,width\nUpper Lock,gauge,4\nMid Lock,gauge,5\nLower Lock,gauge,#REF!\n");
  await page.setInputFiles("[name=file]", { name: "locks.csv", mimeType: "text/csv", buffer });
  await page.locator("[data-import-start]:enabled").waitFor();
}

async function chooseProof({ page, origin }: Visitor): Promise<void> {
  const proof = await page.request.get(`${origin}/console/proof?subject=Banff&predicate=seabed`);
  await page.setInputFiles("[name=file]", { name: "proof.html", mimeType: "text/html", buffer: await proof.body() });
}

const browser = await launchChromium();
// Nobody signs in through this provider, but only a node that has one offers to end a person's sign-ins.
const issuer = await serve({ after }, (_, response) => response.writeHead(503).end());
const flags = [`--oidc-issuer=${issuer}`, "--oidc-client-id=c", "--oidc-client-secret=s", "--oidc-roles=qa=reviewer"];
const clusters = await Promise.all([Cluster.start({ auth: true, flags }), Cluster.start({ auth: true, flags })]);
after(() => Promise.all([browser.close(), ...clusters.map((cluster) => cluster.stop())]));
const sites = clusters.map((cluster) => new Site(cluster, browser));

/**
 * Stores several entries for each kind of work, so that another one moves under the pointer. It returns the pages to
 * begin with. They come before the front page and the unfiltered desk, whose order depends on counts in the background.
 */
async function furnish(site: Site): Promise<string[]> {
  await loadTowns(site.cluster, temporaryFolder());
  const settle = (subject: string, value: number) =>
    site.db.settle({ subject, predicate: PREDICATE, value, reason: "Checked" });

  for (let i = 0; i < 10; i++) {
    for (const [source, value] of Object.entries({ "Harbour log": 9, "Yacht club": 12, Blog: 12 })) {
      await site.state(`Bay ${i}`, value, { by: source, source, timestamp: new Date("2024-03-01") });
    }
    if (i < 7) await settle(`Bay ${i}`, 9);
  }

  for (const name of ["Old mill", "Stone weir", "North jetty", "Long quay"]) {
    await site.state(name, SPAM, { predicate: "remark", by: name });
    await site.state(name, "slate", { predicate: "roof" });
    await site.state(name.toUpperCase(), "slate", { predicate: "roof" });
    await site.state(`Reef at ${name}`, 3);
    await settle(`Reef at ${name}`, 3);
    await site.state(`Reef at ${name}`, 4, { source: "Sonar run" });
  }
  for (const subject of ["Banff", "Jasper"]) {
    await site.state(subject, "CA", { predicate: "country" });
    await site.state(subject, "Canada", { predicate: "country", source: "Sonar run" });
    await site.state(subject, "sand", { predicate: "seabed" });
    await site.state(subject, "rock", { predicate: "seabed", source: "Diver", confidence: 0.6 });
  }

  await site.db.setAlias({ alias: "Mill", canonical: "Old mill" });
  await site.state("Ruin", 1, { source: "A rumour" });
  await site.db.retractSource("A rumour", "Made up");
  const memory = new Memory({ url: site.cluster.url, apiKey: site.cluster.apiKey, key: await site.agent("Planner") });
  for (const guest of ["Mara", "Jon", "Ida"]) await memory.remember(guest, "room", "attic", "booking");
  await site.db.request("post", "/v1/keys", { body: { role: "read-only", name: "Rob" } });

  return [
    "/console/work?subject=*",
    ...["quarantine", "names", "pairs", "recurring", "new"].map((kind) => `/console/work?kind=${kind}`),
    "/console/memory",
    "/console/imports",
    "/console/entity?name=Old+mill",
    "/console/entity?name=atlas:1",
    "/console/predicate?name=roof",
    `/console/claim/${await site.state("Buoy", "deep", { source: "A notice" })}`,
    `/console/source/${sourceHash("A notice")}`,
    `/console/source/${sourceHash("A rumour")}`,
    `/console/prefer?prefer=${sourceHash("Sonar run")}`,
    `/console/prefer?prefer=${sourceHash("Diver")}&predicate=seabed`,
    "/",
  ];
}

/** The kinds of all records, apart from those that a node makes by itself, and the states of the API keys. */
async function stored({ db }: Site): Promise<Record<string, number>> {
  const counts: Record<string, number> = {};
  const count = (kind: string) => Object.assign(counts, { [kind]: (counts[kind] ?? 0) + 1 });

  const { events, more } = await db.request("get", "/v1/feed", { query: { limit: 1000 } });
  assert.ok(!more);
  for (const { kind } of events) if (!/^(act|clock|node_key|label|trust|truth)/.test(kind)) count(kind);
  for (const { revoked } of (await db.request("get", "/v1/keys")).keys) count(revoked ? "revoked key" : "key");
  return counts;
}

/** Runs in a page, and gives it `storingButtons`. A button's kind is where it sends to, and the first word of its label. */
function teachButtons(): void {
  const submits = ":is([method=post], [data-sign]) button:not([type=button], [hidden], noscript *)";
  const storingButtons = (root: ParentNode) =>
    [...root.querySelectorAll<HTMLButtonElement>(`${submits}, [data-import-start]`)]
      .filter((button) => !/: root$|^Revoke for good: *$/.test(button.textContent)) // the test signs in with those
      .map((button) => {
        const { form } = button;
        const action =
          button.getAttribute("formaction") ?? form?.getAttribute("action") ?? `sign:${form?.dataset.sign}`;
        return {
          button,
          kind: `${action.replace(/[0-9a-f]{12,}/, "{hash}")} ${button.textContent.trim().split(/\s/)[0]}`,
        };
      });
  Object.assign(window, { storingButtons });
}
declare function storingButtons(root: ParentNode): { button: HTMLButtonElement; kind: string }[];

/** Follows the console's links and filters, and returns the pages on which each kind of button stands. */
function findButtons(page: Page, start: string[]): Promise<Record<string, string[]>> {
  return page.evaluate(async (queue) => {
    const PAGES_OF_A_KIND = 2;
    const found: Record<string, string[]> = {};
    const opened: Record<string, number> = {};
    for (const address of queue) {
      const root = new DOMParser().parseFromString(await (await fetch(address)).text(), "text/html");
      for (const { kind } of storingButtons(root)) found[kind] = [...new Set([...(found[kind] ?? []), address])];

      const links = [...root.querySelectorAll("a")].map((a) => a.getAttribute("href") ?? "");
      const lists = [...root.querySelectorAll<HTMLOptionElement>(".desk-tools [name=kind] option")];
      for (const link of [...links, ...lists.map(({ value }) => `/console/work?kind=${value}`)]) {
        const { pathname, searchParams } = new URL(link, location.origin);
        const isVariant = [...searchParams.keys()].some((name) => !/^(kind|subject|predicate|name)$/.test(name));
        if (
          !link.startsWith("/console/") ||
          isVariant ||
          /runbook|audit|table|proof/.test(link) ||
          queue.includes(link)
        )
          continue;

        const kind = pathname.replace(/[0-9a-f]{12,}/, "") + searchParams.get("kind");
        opened[kind] = (opened[kind] ?? 0) + 1;
        if (opened[kind] <= PAGES_OF_A_KIND) queue.push(link);
      }
    }
    return found;
  }, start);
}

/** Opens and fills in the form of a kind of button, and returns a point near the button's lower edge. */
function aim(page: Page, kind: string): Promise<{ x: number; y: number } | undefined> {
  return page.evaluate((wanted) => {
    const button = storingButtons(document).find(({ kind }) => kind === wanted)?.button;
    if (!button) return undefined;

    button.closest("details")?.toggleAttribute("open", true);
    for (const field of button.form?.querySelectorAll<HTMLInputElement>("[required]:not([type])") ?? []) {
      field.value = field.name === "person" ? "lee@example.com" : `New ${field.name}`;
    }
    button.scrollIntoView({ block: "center" });
    const { left, bottom } = button.getBoundingClientRect();
    return { x: left + 12, y: bottom - 3 };
  }, kind);
}

async function click({ mouse }: Page, clickCount: number): Promise<void> {
  await mouse.down({ clickCount });
  await mouse.up({ clickCount });
}

function sent(page: Page): Promise<void> {
  return page.locator("[data-sending], [aria-busy=true]").first().waitFor({ state: "detached" });
}

/** The worst case, which a busy machine or the layout may have missed: a second click hits the next such button. */
async function clickTheNext(page: Page, kind: string): Promise<void> {
  const point = await aim(page, kind).catch(() => undefined); // the page may be on its way to another
  if (!point) return;

  await page.mouse.move(point.x, point.y);
  await click(page, 2);
  await sent(page);
}

/** Clicks a kind of button, unless none of its pages has it any more. */
async function press({ visitor, site, gapsMs }: Clicker, kind: string, recipe: Recipe): Promise<void> {
  const { page } = visitor;
  for (const address of recipe.pages) {
    // A second click that has landed on a link may still be leading away.
    await waitFor(address, () =>
      visitor.open(address).then(
        () => true,
        () => false,
      ),
    );
    await recipe.fill?.(visitor, site);
    const point = await aim(page, kind);
    if (!point) continue;

    const outcome = recipe.outcome?.(visitor);
    await page.mouse.move(point.x, point.y);
    await click(page, 1);
    const clickedAt = performance.now();
    for (const gap of gapsMs) {
      // This is the gesture itself. The outcome must not depend on how far the page has come by then.
      await setTimeout(Math.max(clickedAt + gap - performance.now(), 0));
      await click(page, 2);
    }
    await Promise.all([sent(page), outcome]);
    if (gapsMs.length > 0) await clickTheNext(page, recipe.next ?? kind);
    return;
  }
}

/** Somebody who always clicks once, or always double-clicks. */
interface Clicker {
  site: Site;
  visitor: Visitor;
  gapsMs: number[];
  /** How often their browser has posted to each route. An import or a sign-in that is sent twice may store no more. */
  posted: Record<string, number>;
}

async function arrive(t: TestContext, site: Site, gapsMs: number[]): Promise<Clicker> {
  const visitor = await site.visitor(t);
  await visitor.page.addInitScript(teachButtons);
  await visitor.page.context().addCookies([{ name: "stemedb_visit", value: "1-1", url: site.cluster.url }]); // so every dispute is new
  await visitor.makeKey();

  const posted: Record<string, number> = {};
  visitor.page.on("request", (request) => {
    const route = new URL(request.url()).pathname.replace(/[0-9a-f]{12,}/, "{hash}");
    if (request.method() === "POST" && !route.startsWith("/console/api/")) posted[route] = (posted[route] ?? 0) + 1;
  });
  return { site, visitor, gapsMs, posted };
}

async function effects({ site, visitor, posted }: Clicker) {
  const signedIn = (await visitor.page.context().cookies()).some(({ name }) => name === "stemedb_session");
  return { stored: await stored(site), posted, signedIn };
}

test("a double click on any form stores what one click stores", async (t) => {
  const clickers = await Promise.all(sites.map((site, i) => arrive(t, site, i ? GAPS_MS : [])));
  const compare = async (kind: string, recipeOf: (i: number) => Recipe) => {
    await Promise.all(clickers.map((clicker, i) => press(clicker, kind, recipeOf(i))));
    const [once, twice] = await Promise.all(clickers.map(effects));
    assert.deepEqual(twice, once, kind);
    assert.equal(once?.signedIn, kind !== SIGN_OUT, kind);
  };

  await compare("/console/demo Load", () => ({ pages: ["/"] })); // which only an empty database offers
  const starts = await Promise.all(sites.map(furnish));
  const found = await Promise.all(clickers.map(({ visitor }, i) => findButtons(visitor.page, starts[i] ?? [])));
  const rank = (kind: string) => LAST.findIndex((route) => kind.includes(route));
  for (const kind of Object.keys({ ...found[0], ...RECIPES }).sort((a, b) => rank(a) - rank(b) || a.localeCompare(b))) {
    await compare(kind, (i) => RECIPES[kind] ?? { pages: found[i]?.[kind] ?? [] });
  }

  const routes = readFileSync(join(REPOSITORY, "frontend/console/console.go"), "utf8").matchAll(/"POST (\S+)":/g);
  const missed = [...routes].map(([, route = ""]) => route).filter((route) => !clickers[0]?.posted[route]);
  assert.deepEqual(missed, NOT_POSTED, "give furnish what makes these forms appear, or add a recipe");
});

test("the rest of a gesture does nothing on a page that is still loading, and a new gesture acts at once", async (t) => {
  const [site] = sites;
  assert.ok(site);
  const hashes = [await site.state("Pier", SPAM, { by: "Eve" }), await site.state("Dock", SPAM, { by: "Mal" })];
  const reviews = () => Promise.all(hashes.map(async (hash) => (await site.db.get(hash)).review));
  const visitor = await site.visitor(t);
  const { page } = visitor;
  const approve = (subject: string) => page.locator(".inbox li", { hasText: subject }).getByText("Approve");

  const { promise: released, resolve: release } = Promise.withResolvers<void>();
  await page.route("**/console.js", (route) => released.then(() => route.continue()));
  await page.goto(`${visitor.origin}/console/work?kind=quarantine`, { waitUntil: "commit" });
  await approve("Pier").waitFor();
  await page.evaluate(() =>
    addEventListener("submit", (event) => {
      event.preventDefault();
      document.title += " sent";
    }),
  );

  await approve("Pier").hover();
  await click(page, 2);
  assert.doesNotMatch(await page.title(), /sent/);
  await page.keyboard.down("Enter"); // the click has focused the button, and a first stroke counts
  await approve("Dock").focus();
  await page.keyboard.down("Enter");
  await page.keyboard.up("Enter");
  assert.equal((await page.title()).match(/ sent/g)?.length, 1);
  release();

  await visitor.open("/console/work?kind=quarantine");
  await visitor.follow(approve("Pier"));
  await visitor.navigate(() => approve("Dock").press("Enter"));
  assert.deepEqual(await reviews(), ["approved", "approved"]);
});
