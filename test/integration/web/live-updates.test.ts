// The live web UI of a running controller: updates in the browser, the HTTP API and authentication.
import { readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import type { Sandbox } from "#sandbox/index";
import { joinCtlCommands } from "#test/harness/command-line";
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

/**
 * Starts the daemon for zone az1. The web UI listens on a free loopback port unless `args` specifies another
 * address.
 */
function startDaemon(sandbox: Sandbox, ...args: string[]): Promise<DetachedDaemon> {
  const zone = sandbox.azs.get("az1");
  const databases = { ...sandbox.env, OVN_NB_DB: zone?.nb, OVN_SB_DB: zone?.sb };
  return DetachedDaemon.start(OVN_IC_COMMAND, {
    args: ["-vconsole:off", "--metrics-listen=0", ...args],
    databases,
  });
}

/** Starts the daemon for zone az1 and returns the URL of the daemon's web UI. */
async function startWebServer(sandbox: Sandbox, ...args: string[]) {
  const program = await startDaemon(sandbox, ...args);
  const line = program.log.find((text) => text.includes("metrics at")) ?? "";
  return { program, address: /http:\S+(?=metrics$)/.exec(line)?.[0] ?? program.startResult.stderr };
}

function listChildPids(pid: number): number[] {
  const text = readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8");
  return text.split(" ").flatMap((word) => (word === "" ? [] : Number(word)));
}

test("shows changes and commits in the browser without re-rendering unaffected views", async () => {
  const sandbox = await startTwoSyncedZones();
  const { program, address } = await startWebServer(sandbox);
  const browser = await startBrowser();
  onTestFinished(() => browser.close());
  // Bypass the CSP so that axe can be injected below.
  const page = await browser.newPage({ bypassCSP: true });
  const complaints: string[] = [];
  page.on("pageerror", (error) => complaints.push(error.message));
  page.on("console", (message) => complaints.push(message.text()));
  const titled = (text: string) => page.locator("h1", { hasText: text }).waitFor();
  const waitForFact = (text: string) => page.locator(".facts", { hasText: text }).waitFor();
  const waitForEvent = (kind: string, text: string) =>
    page.locator(`.event-log li.${kind}`, { hasText: text }).waitFor();

  await page.goto(address);
  await waitForFact("2 zones on 1 transit switch");
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts2"]);
  await waitForFact("2 zones on 2 transit switches");
  await waitForEvent("changed", "transit switch ts2 added");
  await waitForEvent("committed", "az1: added Logical_Switch ts2 in OVN_Northbound");

  // An unaffected view is not re-rendered.
  await page.goto(`${address}#/zone/az2`);
  await titled("az2");
  await page.locator("h1").evaluate((title) => title.setAttribute("data-seen", ""));
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts3"]);
  await waitUntil(async () => {
    await page.getByRole("combobox").fill("");
    await page.getByRole("combobox").fill("ts3");
    return (await page.getByRole("option", { name: "ts3" }).count()) > 0;
  }, "the search finds ts3");
  expect(await page.locator("h1").getAttribute("data-seen")).toBe("");
  await page.goto(`${address}#/`);
  await waitForEvent("changed", "transit switch ts3 added");

  await page.addScriptTag({ path: createRequire(import.meta.url).resolve("axe-core") });
  const violations = await page.evaluate(async () => {
    const { axe } = globalThis as unknown as { axe: typeof import("axe-core") };
    return (await axe.run()).violations.map(({ id, nodes }) => `${id}: ${nodes[0]?.html}`);
  });
  expect(violations).toEqual([]);

  // If the web server dies, the controller starts a new web server and the page recovers.
  const [server = 0] = listChildPids(program.pid);
  process.kill(server, "SIGKILL");
  await waitForProcessExit(server);
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts4"]);
  await waitForFact("2 zones on 4 transit switches");
  expect(complaints.filter((text) => !text.includes("ERR_INCOMPLETE_CHUNKED"))).toEqual([]);
});

test("shows a gateway failover, a stopped ovn-northd, and an unknown status after the controller stops", async () => {
  const sandbox = await startTwoSyncedZones();
  const run = (program: "ovn-nbctl" | "ovn-sbctl", ...commands: string[]) =>
    sandbox.run(program, joinCtlCommands(...commands), "az1");
  await run(
    "ovn-sbctl",
    "chassis-add gw3 geneve 10.255.0.3",
    "set Chassis gw3 other_config:is-interconn=true",
  );
  await run(
    "ovn-nbctl",
    "--wait=sb lrp-set-gateway-chassis lr1-ts1 gw1 20",
    "lrp-set-gateway-chassis lr1-ts1 gw3 10",
  );
  await run("ovn-sbctl", "lsp-bind cr-lr1-ts1 gw1");
  const { program, address } = await startWebServer(sandbox);
  const browser = await startBrowser();
  onTestFinished(() => browser.close());
  const page = await browser.newPage();
  await page.goto(address);
  const port = page.locator(".matrix a.port", { hasText: "169.254.100.1/24" });
  const waitForLabel = (text: string) => port.getByText(text, { exact: true }).waitFor();
  await waitForLabel("active gw1");
  await waitForLabel("standby gw3");

  // The priorities stay the same, as they do when BFD detects that a gateway has failed.
  await run("ovn-sbctl", "lsp-unbind cr-lr1-ts1");
  await waitForLabel("no active gateway");
  await run("ovn-sbctl", "lsp-bind cr-lr1-ts1 gw3");
  await waitForLabel("active gw3");
  await waitForLabel("standby gw1");

  // The exit of ovn-northd changes no row, so only the next probe can find it.
  const components = page.getByRole("table", { name: "Components" });
  await components.getByRole("row", { name: /^az1 working no fault found gw1: unknown/ }).waitFor();
  await sandbox.processes.get("az1/northd")?.stop();
  await components.getByRole("row", { name: /^az1 working not working/ }).waitFor();
  await components.getByRole("link", { name: "az1" }).click();
  await components.getByRole("row", { name: "ovn-northd not working is not running" }).waitFor();

  await program.stop();
  await components.getByRole("row", { name: /^Controller unknown .* not connected/ }).waitFor();
  await page.goBack();
  await page.locator("h1", { hasText: "Status unknown: not connected to the controller" }).waitFor();
});

test("serves the same JSON as the corresponding command at each API path", async () => {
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
    // The server probe finishes shortly after startup.
    const isEarly = /no server information was collected|no response yet/;
    await waitUntil(async () => !isEarly.test(await answer()), "all databases are loaded and probed");
    const served = await answer();
    const { stdout } = await runProgram([...OVN_IC_COMMAND, ...words, "--json"], env);
    expect(parseJsonOutput(served), path).toEqual({ ...Object(parseJsonOutput(stdout)), ...timeOf(served) });
  }
  expect((await fetch(`${address}api/v1/route/nonsense`)).status).toBe(400);
  expect((await fetch(`${address}api/v2`)).status).toBe(404);
  expect((await fetch(address, { method: "POST" })).status).toBe(405);
});

/** Extracts the timestamp, which differs between the two outputs. */
function timeOf(text: string): object {
  const output: unknown = JSON.parse(text);
  return typeof output === "object" && output !== null && "timestamp" in output
    ? { timestamp: output.timestamp }
    : {};
}

test("requires the token if one is set, and a loopback address otherwise", async () => {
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
  // Unauthorized requests do not start the child process.
  expect(listChildPids(program.pid)).toEqual([]);
  expect(await ask(`Bearer ${token}`)).toBe(200);
  expect(await ask(`Basic ${Buffer.from(`anybody:${token}`).toString("base64")}`)).toBe(200);

  const exposed = await startWebServer(sandbox, "--metrics-listen=0.0.0.0:0");
  const refused = await fetch(`${exposed.address.replace("0.0.0.0", "127.0.0.1")}api/v1/status`);
  expect(refused.status).toBe(403);
  expect(await refused.text()).toContain("--http-token-file");
  writeFileSync(file, "short\n");
  const short = await startDaemon(sandbox, `--http-token-file=${file}`);
  expect(short.startResult.stderr).toContain("invalid token: expected at least 16 characters");
});

test("serves the web UI on the daemon's metrics port and stops it when the daemon dies", async () => {
  const sandbox = await startTestSandbox({ northd: false });
  const { program: daemon, address } = await startWebServer(sandbox);
  expect(await (await fetch(`${address}`)).text()).toContain("data-live=");
  expect((await fetch(`${address}healthz`)).status).toBe(200);
  const [server = 0] = listChildPids(daemon.pid);
  process.kill(daemon.pid, "SIGKILL");
  await waitForProcessExit(server);
});
