import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import type { TestContext } from "node:test";
import type { Browser, BrowserContextOptions, Locator, Page } from "playwright-core";
import { PATIENCE_MS } from "../support/wait.js";

declare const axe: typeof import("axe-core");
const AXE = readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8");

/** One person with a browser profile of their own. The test fails if their console shows an error. */
export class Visitor {
  /** Console errors that the test provokes, such as the browser's own line for a refused request. */
  tolerated?: RegExp;
  readonly #errors: string[] = [];

  private constructor(
    readonly page: Page,
    public origin: string,
    private readonly scripted: boolean,
  ) {
    page.setDefaultTimeout(PATIENCE_MS);
    page.on("pageerror", (error) => this.#errors.push(`${page.url()}: ${error}`));
    page.on("console", (message) => {
      if (message.type() !== "error" || this.tolerated?.test(message.text())) return;
      this.#errors.push(`${message.location().url}: ${message.text()}`);
    });
    page.on("dialog", (dialog) => {
      if (dialog.type() !== "confirm") this.#errors.push(`${page.url()} opened a dialog: ${dialog.message()}`);
      return dialog.accept();
    });
  }

  static async arrive(
    t: TestContext,
    browser: Browser,
    origin: string,
    options: BrowserContextOptions = {},
  ): Promise<Visitor> {
    const page = await browser.newPage(options);
    const visitor = new Visitor(page, origin, options.javaScriptEnabled ?? true);
    t.after(async () => {
      await page.close();
      assert.deepEqual(visitor.#errors, []);
    });
    return visitor;
  }

  async open(path: string, status = 200): Promise<void> {
    assert.equal((await this.page.goto(this.origin + path))?.status(), status, path);
    await this.#ready();
  }

  /** Gets a session without loading the form, which has a test of its own. */
  async signIn(key: string): Promise<void> {
    const response = await this.page.request.post(`${this.origin}/console/sign-in`, { form: { key }, maxRedirects: 0 });
    assert.equal(response.status(), 303);
  }

  /** Makes a signing key, and returns its agent id. */
  async makeKey(): Promise<string> {
    await this.open("/console/key");
    await this.click("Make a key");
    await this.sees("[data-key-status]", "Key created");
    return this.page.locator("[data-key-id]").innerText();
  }

  /** Sets visible fields by their names. */
  async fill(values: Record<string, string>): Promise<void> {
    for (const [name, value] of Object.entries(values)) {
      const field = this.page.locator(`[name="${name}"]:visible`);
      if (await field.evaluate((element) => element.tagName === "SELECT")) await field.selectOption(value);
      else await field.fill(value);
    }
  }

  /** Clicks a link, button or summary, given as a locator or by its text. */
  async click(target: string | Locator): Promise<void> {
    const controls = this.page.locator(":is(a, button, summary):visible");
    await (typeof target === "string" ? controls.getByText(target, { exact: true }) : target).first().click();
  }

  /** Clicks something that leads to another page. */
  follow(target: string | Locator): Promise<void> {
    return this.navigate(() => this.click(target));
  }

  async navigate(action: () => Promise<void>): Promise<void> {
    await this.#explained(Promise.all([this.page.waitForEvent("load"), action()]));
    await this.#ready();
  }

  /** Opens a folded form, fills it in and sends it. */
  async submit(summary: string, values: Record<string, string>): Promise<void> {
    await this.click(summary);
    await this.fill(values);
    await this.follow(this.page.locator("details[open] button"));
  }

  async download(control: string | Locator): Promise<string> {
    const [download] = await Promise.all([this.page.waitForEvent("download"), this.click(control)]);
    return readFileSync(await download.path(), "utf8");
  }

  /** Waits until a visible element has the text. */
  async sees(selector: string, hasText: string | RegExp): Promise<void> {
    await this.#explained(this.page.locator(selector).filter({ hasText, visible: true }).first().waitFor());
  }

  count(selector: string): Promise<number> {
    return this.page.locator(selector).count();
  }

  /** Fails on any finding of axe-core, and if the page scrolls sideways. */
  async audit(): Promise<void> {
    if (await this.page.evaluate(() => typeof axe === "undefined")) await this.page.evaluate(AXE);
    const findings = await this.page.evaluate(async () => {
      const { violations } = await axe.run({ resultTypes: ["violations"] });
      const { scrollWidth, clientWidth } = document.documentElement;
      const found = violations.map(({ id, nodes: [node] }) => `${id} at ${node?.target}: ${node?.failureSummary}`);
      return scrollWidth > clientWidth ? [...found, `${scrollWidth} px wide in a window of ${clientWidth}`] : found;
    });
    assert.equal(findings.length, 0, [this.page.url().slice(0, 120), ...findings].join("\n"));
  }

  async #ready(): Promise<void> {
    if (this.scripted) await this.page.locator("html[data-ready]").waitFor();
  }

  /** Adds what the page says to a failure. */
  async #explained(step: Promise<unknown>): Promise<void> {
    await step.catch(async (error) => {
      throw new Error(
        `${error.message}\n${this.page.url()} says:\n${(await this.page.innerText("body")).slice(0, 1500)}`,
      );
    });
  }
}
