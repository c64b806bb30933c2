// An agent's memory in a folder, and its owner at the console that one command opens.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { after, test } from "node:test";
import { Key, Memory } from "stemedb";
import { launchChromium } from "../support/chromium.js";
import { program } from "../support/paths.js";
import { cleanEnv, run, temporaryFolder } from "../support/system.js";
import { Visitor } from "./visitor.js";

const browser = await launchChromium();
after(() => browser.close());

test("tasks: see what my agent knows, then correct and forget a memory", async (t) => {
  const folder = join(temporaryFolder(), "memory");
  const start = async (name: "stemedb" | "stemectl", ...args: string[]) => {
    const child = spawn(program(name), args, { env: cleanEnv, stdio: ["pipe", "pipe", "ignore"] });
    const [line] = await once(createInterface(child.stdout), "line");
    return { line: String(line), stop: () => (child.kill("SIGINT") ? once(child, "exit") : [child.exitCode]) };
  };
  const node = await start("stemedb", "local", "--data-dir", folder);
  t.after(node.stop);
  const { url, api_key } = JSON.parse(node.line);
  const memory = new Memory({ url, apiKey: api_key, agent: "planner", key: await Key.generate() });
  const recall = async (words: string) => (await memory.recall(words)).join("\n");
  for (const text of ["Mara wants a quiet floor.", "Jon is allergic to nuts.", "The ferry leaves at nine."]) {
    await memory.rememberText(text, { source: "front desk" });
  }

  const command = await start("stemectl", "console", folder, "--no-browser");
  t.after(command.stop);
  const link = new URL(command.line);
  assert.ok(!link.href.includes(readFileSync(join(folder, "local/api-key"), "utf8").trim()));
  const owner = await Visitor.arrive(t, browser, link.origin, { viewport: { width: 360, height: 640 } });
  const row = (hasText: string) => owner.page.locator(".memories li", { hasText });
  await owner.open(link.pathname + link.search);
  await owner.sees(".memories li:first-child", /ferry leaves at nine.*planner.*front desk/s);
  const first = await row("ferry").boundingBox();
  assert.ok(first && first.y + first.height <= 640);

  await owner.click(row("Jon").getByText("Correct", { exact: true }));
  await owner.audit();
  await owner.fill({ value: "Jon is allergic to shellfish." });
  await owner.follow("Save the correction");
  await owner.sees(".notice", "corrected");
  assert.match(await recall("What is Jon allergic to?"), /shellfish/);
  assert.doesNotMatch(await recall("Jon nuts"), /nuts/);

  await memory.remember("Mara", "room", 312, "booking");
  await owner.follow("Memory");
  assert.equal(await row("ferry").count(), 0);
  await row("room").getByText("Correct", { exact: true }).press("Enter");
  await owner.fill({ value: "314" });
  await owner.follow("Save the correction");
  assert.match(await recall("Mara room"), /\b314\b/);
  assert.doesNotMatch(await recall("Mara room"), /\b312\b/);

  await owner.follow("Conversations");
  await owner.audit();
  await owner.follow(row("quiet floor").getByText("Forget", { exact: true }));
  await owner.audit();
  await owner.follow("Forget it");
  assert.equal(await row("quiet floor").count(), 0);
  assert.doesNotMatch(await recall("quiet floor"), /quiet/);

  await owner.follow("Manage");
  await owner.sees("h1", "This folder");
  assert.doesNotMatch(await owner.page.innerText("main"), /cluster|quorum|voter|between the nodes/i);

  const stranger = await Visitor.arrive(t, browser, link.origin);
  stranger.tolerated = /403/;
  await stranger.open(link.pathname + link.search, 403);
  const again = await run(program("stemectl"), ["console", "--url", url, "--api-key", api_key, "--no-browser"]);
  await stranger.open(again.trim().slice(url.length));
  await stranger.sees("main", "shellfish");
  // These pages refresh themselves, and would report an error once the command has stopped.
  await Promise.all([owner.page.close(), stranger.page.close()]);
  assert.equal((await command.stop())[0], 0);
});
