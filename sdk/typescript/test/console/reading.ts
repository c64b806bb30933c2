import assert from "node:assert/strict";
import type { BrowserContextOptions } from "playwright-core";
import { reference, sourceHash, verifyReceipt } from "stemedb";
import { address, PREDICATE, questionPage, type Scenarios, type Site, SPAM } from "./site.js";

const MAX_PAGE_BYTES = 100_000;

/** Stores something for every page to show, and returns the pages with a text that each must have. */
async function pagesOf(site: Site): Promise<[path: string, text: string][]> {
  const premise = await site.contest("Oban");
  const derived = await site.state("Oban", "Deep enough for ferries", {
    predicate: "verdict",
    derived_from: [premise],
  });
  await site.state("Oban", "Too shallow at low tide", { predicate: "verdict", source: "Sonar run" });
  await site.state("Oban", SPAM, { predicate: "verdict", source: "Forum" });
  await site.state("Oban:Marina", 4);
  await site.state("Island ferry", reference("Oban"), { predicate: "calls_at" });
  await site.contest("Tobermory");
  await site.db.settle({ subject: "Oban", predicate: PREDICATE, value: 12, reason: "Dredged last spring" });
  return [
    ["/", "in quarantine"],
    ["/?q=oban", "Settled"],
    ["/?q=xyzzy", "Nothing matches"],
    [questionPage("Oban"), "Dredged last spring"],
    [`${questionPage("Oban")}&history=as_of`, "2024"],
    [questionPage("Oban", "verdict"), "Too shallow at low tide"],
    [questionPage("oban"), "Did you mean"],
    [questionPage("TOBERMORY"), "Use my spelling"],
    ["/console/work", "Too shallow at low tide"],
    ["/console/work?kind=quarantine", SPAM],
    [address("prefer", { prefer: sourceHash("Sonar run") }), "would be settled"],
    ["/console/decisions", "Dredged last spring"],
    [address("entity", { name: "Oban" }), "Island ferry"],
    [address("predicate", { name: "verdict" }), "1 question"],
    ["/console/table", "to see its evidence"],
    ["/console/memory", "Island ferry"],
    ["/console/sources", "Coverage"],
    [`/console/claim/${derived}`, "Provenance"],
    [`/console/claim/${derived}/text`, derived],
    [`/console/source/${sourceHash("Sonar run")}`, "Too shallow at low tide"],
    [`/console/agent/${(await site.agent("Ben Pilot")).agentId}`, "Ben Pilot"],
    ["/console/cluster", "leader"],
    ["/console/audit?kind=decision", "Settled a question"],
    ["/console/runbook/backup", "backup"],
    ["/console/state", "Sign and state"],
    ["/console/import", "Import"],
    ["/console/imports", "Imports"],
    ["/console/check", "Check the proof"],
    ["/console/key", "Signing key"],
  ];
}

/** The compressed sizes of a page and of all that it loaded, by URL. Files from the cache may report 0. */
function transfers(): [url: string, bytes: number][] {
  const entries = ["navigation", "resource"].flatMap((type) => performance.getEntriesByType(type));
  return (entries as PerformanceResourceTiming[]).map(({ name, encodedBodySize }) => [name, encodedBodySize]);
}

export function everyPage(how: string, options: BrowserContextOptions): Scenarios {
  return {
    async [`every page ${how}`](t, site) {
      const pages = await pagesOf(site);
      const visitor = await site.visitor(t, options);
      const uncached = new Map<string, number>();
      const sizes: number[] = [];
      for (const [path, text] of pages) {
        await t.test(path.replace(/[0-9a-f]{64}/, "HASH"), async () => {
          await visitor.open(path);
          await visitor.sees("main", text);
          const loaded = await visitor.page.evaluate(transfers);
          for (const [url, bytes] of loaded) if (bytes > 0) uncached.set(url, bytes);
          sizes.push(loaded.reduce((sum, [url]) => sum + (uncached.get(url) ?? 0), 0));
          if (options.javaScriptEnabled === false) return;
          await visitor.page.evaluate(() => {
            for (const details of document.querySelectorAll("details")) details.open = true;
          });
          await visitor.audit();
        });
      }
      t.diagnostic(`pages take ${Math.min(...sizes)} to ${Math.max(...sizes)} bytes, compressed`);
      assert.ok(sizes.every((size) => size > 0 && size < MAX_PAGE_BYTES));
    },
  };
}

export const readingTasks: Scenarios = {
  async "who said what, on which source, is one click away for the ten most contested questions"(t, site) {
    const ports = "Aberdeen Bristol Cardiff Dover Exeter Falmouth Grimsby Harwich Ipswich Jarrow Kirkwall Leith";
    for (const subject of ports.split(" ")) await site.contest(subject);
    const { questions } = await site.db.conflicts({ sort: "dissent", limit: 10 });
    assert.equal(questions.length, 10);
    const visitor = await site.visitor(t, { access: { role: "read-only" } });
    for (const { subject } of questions) {
      await visitor.open("/");
      await visitor.follow(visitor.page.locator(".hits").first().getByRole("link", { name: subject }));
      await visitor.sees("h1", subject);
      await visitor.sees("#claims tr", /12.*Admiralty chart.*Ada Surveyor/s);
      await visitor.sees("#claims tr", /9.*Sonar run.*Ben Pilot/s);
    }
  },

  async "a source's impact and an author's trust are two clicks away"(t, site) {
    await site.contest("Aberdeen");
    const visitor = await site.visitor(t);
    for (const [link, table] of Object.entries({ "Admiralty chart": "#impact", "Ben Pilot": "#trust" })) {
      await visitor.open("/");
      await visitor.follow(visitor.page.locator(".hits a"));
      await visitor.follow(link);
      await visitor.sees(table, /\d/);
    }
  },

  async "a question is found by keyboard, filtered, and sent on as an address"(t, site) {
    await site.contest("Stornoway");
    const visitor = await site.visitor(t);
    const { page } = visitor;
    const tabTo = async (selector: string) => {
      for (let presses = 0; (await visitor.count(`${selector}:focus`)) === 0; presses++) {
        assert.ok(presses < 20, `Tab does not reach ${selector}`);
        await page.keyboard.press("Tab");
      }
    };
    await visitor.open("/");
    await tabTo("[type=search]");
    await visitor.navigate(() => page.keyboard.type("stornaway\n"));
    await tabTo(".hits a");
    await visitor.navigate(() => page.keyboard.press("Enter"));
    await visitor.sees(".answer > b", "12");
    assert.equal(await visitor.count("svg.line circle"), 2);

    const receipt = await (await page.request.get(page.url().replace("/question", "/receipt"))).json();
    assert.equal((await verifyReceipt(receipt, await site.db.nodeKeys())).claims, 2);

    await visitor.follow(page.locator("svg.line circle"));
    assert.equal(await visitor.count("#claims tbody tr"), 1);
    await visitor.follow("History");
    await visitor.sees("#history tr", /2024\s+9\b/);

    await visitor.click("Ask with another lens or date");
    await visitor.fill({ lens: "recency", as_of: "2024-06-01", decay: "none" });
    await visitor.follow("Apply");
    const colleague = await site.visitor(t, { javaScriptEnabled: false });
    await colleague.open(page.url().slice(visitor.origin.length));
    await colleague.page.emulateMedia({ media: "print" });
    await colleague.sees(".answer > b", "9");
    assert.equal(await colleague.count("header nav:visible"), 0);
  },
};
