// Single sign-on against a certified provider, at another site: only a browser enforces form-action and SameSite.
import type { RequestListener } from "node:http";
import { test } from "node:test";
import Provider from "oidc-provider";
import { launchChromium } from "../support/chromium.js";
import { Cluster } from "../support/cluster.js";
import { serve } from "../support/system.js";
import { Visitor } from "./visitor.js";

/** Whoever signs in as NAME has the address NAME@example.com, and is in the group NAME. */
function provider(issuer: string, console: string): Provider {
  return new Provider(issuer, {
    clients: [
      { client_id: "console", client_secret: "secret", redirect_uris: [`${console}/console/sign-in/callback`] },
    ],
    claims: { email: ["email", "email_verified"], profile: ["name"], groups: ["groups"] },
    findAccount: (_, name) => ({
      accountId: name,
      claims: () => ({ sub: name, email: `${name}@example.com`, email_verified: true, groups: [name] }),
    }),
  });
}

test("single sign-on", async (t) => {
  let answer: RequestListener = (_, response) => response.writeHead(503).end();
  const issuer = await serve(t, (request, response) => answer(request, response));
  const client = ["--oidc-client-id=console", "--oidc-client-secret=secret"];
  const flags = [`--oidc-issuer=${issuer}`, ...client, "--oidc-roles=qa=reviewer"];
  const [browser, cluster] = await Promise.all([launchChromium(), Cluster.start({ auth: true, flags })]);
  t.after(() => Promise.all([browser.close(), cluster.stop()]));
  const origin = cluster.url.replace("127.0.0.1", "insecure.test");
  answer = provider(issuer, origin).callback();

  async function signIn(visitor: Visitor, login: string): Promise<void> {
    await visitor.page.route(/fonts\.googleapis\.com/, (route) => route.fulfill({ contentType: "text/css" }));
    await visitor.open("/console/key");
    await visitor.audit();
    await visitor.click("Sign in with SSO");
    await visitor.fill({ login, password: "any" });
    await visitor.click("Sign-in");
    await visitor.click("Continue");
  }

  await t.test("a member of a group gets its role, and signs out", async (t) => {
    const member = await Visitor.arrive(t, browser, origin);
    await signIn(member, "qa");
    await member.sees("dl", /qa@example\.com\s*Role\s*reviewer/);
    await member.follow("Sign out");
    await member.open("/console/key");
    await member.sees("h1", "Sign in");
  });

  await t.test("anybody else is refused", async (t) => {
    const stranger = await Visitor.arrive(t, browser, origin);
    stranger.tolerated = /status of 403/;
    await signIn(stranger, "sales");
    await stranger.sees("main", /sales@example\.com/);
    await stranger.open("/console/key");
    await stranger.sees("h1", "Sign in");
  });
});
