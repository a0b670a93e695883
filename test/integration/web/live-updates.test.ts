// The page of a running controller: what changes is shown in a browser, with what the controller writes; and
// what nobody who looks can do.
import { readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import type { Sandbox } from "#sandbox/index";
import { parseJsonOutput } from "#test/harness/json-output";
import { startBrowser } from "#test/harness/programs/browser";
import {
  createTempDirectory,
  DetachedDaemon,
  OVN_IC_COMMAND,
  runProgram,
} from "#test/harness/programs/ic-daemon";
import { waitForProcessExit } from "#test/harness/programs/process";
import { waitUntil } from "#test/harness/wait";
import { startTestSandbox, startTwoSyncedZones } from "#test/harness/zones/zones";

/** Starts the daemon of zone az1, with the web UI on a free loopback port unless `args` override it. */
function startDaemon(sandbox: Sandbox, ...args: string[]): Promise<DetachedDaemon> {
  const zone = sandbox.azs.get("az1");
  const databases = { ...sandbox.env, OVN_NB_DB: zone?.nb, OVN_SB_DB: zone?.sb };
  return DetachedDaemon.start(OVN_IC_COMMAND, {
    args: ["-vconsole:off", "--metrics-listen=0", ...args],
    databases,
  });
}

/** Starts the daemon of zone az1 and returns the URL of its web UI. */
async function startWebServer(sandbox: Sandbox, ...args: string[]) {
  const program = await startDaemon(sandbox, ...args);
  const line = program.log.find((text) => text.includes("metrics at")) ?? "";
  return { program, address: /http:\S+(?=metrics$)/.exec(line)?.[0] ?? program.startResult.stderr };
}

/** The processes that a process has started. */
function listChildPids(pid: number): number[] {
  const text = readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8");
  return text.split(" ").flatMap((word) => (word === "" ? [] : Number(word)));
}

test("a change arrives in the browser, with what the controller wrote and why; what it doesn't touch stays", async () => {
  const sandbox = await startTwoSyncedZones();
  const { program, address } = await startWebServer(sandbox);
  const browser = await startBrowser();
  onTestFinished(() => browser.close());
  // For axe, in the end.
  const page = await browser.newPage({ bypassCSP: true });
  const complaints: string[] = [];
  page.on("pageerror", (error) => complaints.push(error.message));
  page.on("console", (message) => complaints.push(message.text()));
  const titled = (text: string) => page.locator("h1", { hasText: text }).waitFor();
  const waitForEvent = (kind: string, text: string) =>
    page.locator(`.event-log li.${kind}`, { hasText: text }).waitFor();

  await page.goto(address);
  await titled("2 zones on 1 transit switch");
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts2"]);
  await titled("2 zones on 2 transit switches");
  await waitForEvent("changed", "transit switch ts2 was added");
  await waitForEvent("committed", "az1: added Logical_Switch ts2 in OVN_Northbound");

  // A view that the change has nothing to do with is not drawn again.
  await page.goto(`${address}#/zone/az2`);
  await titled("az2");
  await page.locator("h1").evaluate((title) => title.setAttribute("data-seen", ""));
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts3"]);
  await waitUntil(async () => {
    await page.getByRole("combobox").fill("");
    await page.getByRole("combobox").fill("ts3");
    return (await page.getByRole("option", { name: "ts3" }).count()) > 0;
  }, "the page knows of it");
  expect(await page.locator("h1").getAttribute("data-seen")).toBe("");
  await page.goto(`${address}#/`);
  await waitForEvent("changed", "transit switch ts3 was added");

  await page.addScriptTag({ path: createRequire(import.meta.url).resolve("axe-core") });
  const violations = await page.evaluate(async () => {
    const { axe } = globalThis as unknown as { axe: typeof import("axe-core") };
    return (await axe.run()).violations.map(({ id, nodes }) => `${id}: ${nodes[0]?.html}`);
  });
  expect(violations).toEqual([]);

  // The server of the page is gone: another one takes its place, and the page goes on.
  const [server = 0] = listChildPids(program.pid);
  process.kill(server, "SIGKILL");
  await waitForProcessExit(server);
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts4"]);
  await titled("2 zones on 4 transit switches");
  expect(complaints.filter((text) => !text.includes("ERR_INCOMPLETE_CHUNKED"))).toEqual([]);
});

test("each path has the JSON of its command", async () => {
  const sandbox = await startTwoSyncedZones();
  const { address } = await startWebServer(sandbox);
  const env = { ...process.env, ...sandbox.env };
  for (const [path, ...words] of [
    ["status", "status", "-v"],
    ["routes", "route", "list"],
    ["doctor", "doctor"],
    ["topology", "topology"],
    ["route/10.0.2.0%2F24", "route", "explain", "10.0.2.0/24"],
    ["route/10.0.2.0/24", "route", "explain", "10.0.2.0/24"],
  ] as const) {
    const answer = async () => (await fetch(`${address}api/v1/${path}`)).text();
    // Servers are asked about themselves a little later.
    const isEarly = /says nothing of servers|no answer yet/;
    await waitUntil(async () => !isEarly.test(await answer()), "all is known");
    const served = await answer();
    const { stdout } = await runProgram([...OVN_IC_COMMAND, ...words, "--json"], env);
    expect(parseJsonOutput(served), path).toEqual({ ...Object(parseJsonOutput(stdout)), ...timeOf(served) });
  }
  expect((await fetch(`${address}api/v1/route/nonsense`)).status).toBe(400);
  expect((await fetch(`${address}api/v2`)).status).toBe(404);
  expect((await fetch(address, { method: "POST" })).status).toBe(405);
});

/** When rows were read is another time for each. */
function timeOf(text: string): object {
  const output: unknown = JSON.parse(text);
  return typeof output === "object" && output !== null && "timestamp" in output
    ? { timestamp: output.timestamp }
    : {};
}

test("with a token only who knows it is answered; without one nobody else can reach it", async () => {
  const sandbox = await startTestSandbox({ northd: false });
  const file = join(createTempDirectory(), "token");
  const token = "correct-horse-battery";
  writeFileSync(file, `${token}\n`);
  const { address, program } = await startWebServer(sandbox, `--http-token-file=${file}`);
  const ask = async (authorization?: string) => {
    const options = authorization === undefined ? {} : { headers: { authorization } };
    const { status } = await fetch(`${address}api/v1/status`, options);
    return status;
  };
  expect(await ask()).toBe(401);
  expect(await ask("Bearer wrong-horse-battery")).toBe(401);
  expect(await ask(`Bearer ${token}x`)).toBe(401);
  // Who may not ask has nobody work for them.
  expect(listChildPids(program.pid)).toEqual([]);
  expect(await ask(`Bearer ${token}`)).toBe(200);
  expect(await ask(`Basic ${Buffer.from(`anybody:${token}`).toString("base64")}`)).toBe(200);

  const exposed = await startWebServer(sandbox, "--metrics-listen=0.0.0.0:0");
  const refused = await fetch(`${exposed.address.replace("0.0.0.0", "127.0.0.1")}api/v1/status`);
  expect(refused.status).toBe(403);
  expect(await refused.text()).toContain("--http-token-file");
  writeFileSync(file, "short\n");
  const short = await startDaemon(sandbox, `--http-token-file=${file}`);
  expect(short.startResult.stderr).toContain("a token has 16 characters or more");
});

test("the daemon has the page at its metrics' port, and ends it", async () => {
  const sandbox = await startTestSandbox({ northd: false });
  const { program: daemon, address } = await startWebServer(sandbox);
  expect(await (await fetch(`${address}`)).text()).toContain("data-live=");
  expect((await fetch(`${address}healthz`)).status).toBe(200);
  const [server = 0] = listChildPids(daemon.pid);
  process.kill(daemon.pid, "SIGKILL");
  await waitForProcessExit(server);
});
