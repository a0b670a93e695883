// The live web UI of `ovn-icctl monitor`: updates in the browser, the HTTP API and authentication.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import type { Sandbox } from "#sandbox/index";
import { joinCtlCommands } from "#test/harness/command-line";
import { startMonitor } from "#test/harness/icctl/monitor";
import { parseJsonOutput } from "#test/harness/json-output";
import {
  createTempDirectory,
  DetachedDaemon,
  OVN_IC_COMMAND,
  runProgram,
} from "#test/harness/programs/ic-daemon";
import { waitUntil } from "#test/harness/wait";
import { listAccessibilityViolations, startBrowser } from "#test/harness/web/browser";
import { startTestSandbox, startTwoSyncedZones } from "#test/harness/zones/zones";

/** Starts the controller of zone az1. */
function startDaemon(sandbox: Sandbox): Promise<DetachedDaemon> {
  const zone = sandbox.azs.get("az1");
  const databases = { ...sandbox.env, OVN_NB_DB: zone?.nb, OVN_SB_DB: zone?.sb };
  return DetachedDaemon.start(OVN_IC_COMMAND, { args: ["-vconsole:off"], databases });
}

/** Starts a monitor, and returns it with the URL of its web UI and a function that returns the sign-in link. */
async function startWebServer(sandbox: Sandbox, ...args: string[]) {
  const monitor = await startMonitor(sandbox.env, "--interval=0.5", ...args);
  const getLink = () => `http://monitor:${monitor.readToken()}@${monitor.address}/`;
  return { monitor, address: `http://${monitor.address}/`, getLink };
}

test("shows changes and errors in the browser without re-rendering unaffected views", async () => {
  const sandbox = await startTwoSyncedZones();
  await startDaemon(sandbox);
  const { monitor, address, getLink } = await startWebServer(sandbox);
  const browser = await startBrowser();
  onTestFinished(() => browser.close());
  // Bypass the CSP so that axe can be injected below.
  const page = await browser.newPage({ bypassCSP: true });
  const complaints: string[] = [];
  page.on("pageerror", (error) => complaints.push(error.message));
  page.on("console", (message) => complaints.push(message.text()));
  const titled = (text: string) => page.locator("h1", { hasText: text }).waitFor();
  const waitForFact = (text: string) => page.locator(".facts", { hasText: text }).waitFor();
  const waitForIncident = (state: string) =>
    page.locator(`.incidents tr:has([data-state=${state}])`, { hasText: "IC0412" }).waitFor();

  await page.goto(getLink());
  await waitForFact("2 zones on 1 transit switch");
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts2"]);
  await waitForFact("2 zones on 2 transit switches");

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
  await sandbox.run("ovn-nbctl", ["lrp-set-enabled", "lr1-ts1", "disabled"], "az1");
  await waitForIncident("error");
  await page.getByRole("columnheader", { name: /^az1 failed/ }).waitFor();
  await sandbox.run("ovn-nbctl", ["lrp-set-enabled", "lr1-ts1", "enabled"], "az1");
  await waitForIncident("repaired");

  expect(await listAccessibilityViolations(page)).toEqual([]);

  // An open page does not keep the monitor from exiting, and recovers after a restart.
  expect(await monitor.stop()).toBe(0);
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts4"]);
  await startWebServer(sandbox, `--metrics-listen=${monitor.address}`);
  await waitForFact("2 zones on 4 transit switches");
  expect(complaints.filter((text) => !text.includes("net::ERR_"))).toEqual([]);
});

test("shows a gateway failover, a stopped ovn-northd, and an unknown status after the monitor stops", async () => {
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
  await startDaemon(sandbox);
  const { monitor, getLink } = await startWebServer(sandbox);
  const browser = await startBrowser();
  onTestFinished(() => browser.close());
  const page = await browser.newPage();
  await page.goto(getLink());
  const port = page.locator(".matrix a.port", { hasText: "169.254.100.1/24" });
  const waitForLabel = (text: string) => port.getByText(text, { exact: true }).waitFor();
  await waitForLabel("active gw1");
  await waitForLabel("standby gw3");

  // The priorities stay the same, as they do when BFD detects that a gateway has failed.
  await run("ovn-sbctl", "lsp-unbind cr-lr1-ts1");
  await waitForLabel("no active gateway");
  await run("ovn-sbctl", "lsp-bind cr-lr1-ts1 gw3");
  await waitForLabel("active gw3");
  await waitForLabel("no standby; gw1 (not working)");

  // The exit of ovn-northd changes no row, so only the next probe can find it.
  const components = page.getByRole("table", { name: "Components" });
  await components.getByRole("row", { name: /^az1 working not tested gw1: not tested/ }).waitFor();
  await sandbox.processes.get("az1/northd")?.stop();
  await components.getByRole("row", { name: /^az1 working not working/ }).waitFor();
  await components.getByRole("link", { name: "az1" }).click();
  await components.getByRole("row", { name: "ovn-northd not working is stopped or paused" }).waitFor();

  await monitor.stop();
  await components.getByRole("row", { name: /^Controller unknown .* not connected/ }).waitFor();
  await page.goBack();
  await page.locator("h1", { hasText: "Status unknown: not connected to the monitor" }).waitFor();
});

test("sends the topology with a new error before its incident", async () => {
  const sandbox = await startTwoSyncedZones();
  const { monitor } = await startWebServer(sandbox);
  const { body } = await monitor.request("/api/v1/events");
  await sandbox.run("ovn-nbctl", ["lrp-set-enabled", "lr1-ts1", "disabled"], "az1");
  let received = "";
  for await (const text of body?.pipeThrough(new TextDecoderStream()) ?? []) {
    received += text;
    if (/^event: incidents\n.*IC0412/m.test(received)) break;
  }
  expect(received).toMatch(/event: topology\n.*"IC0412"[\s\S]*event: incidents\n.*"IC0412"/);
});

test("serves the JSON of `topology` without waiting for a probe or analyzing again", async () => {
  const sandbox = await startTwoSyncedZones();
  const env = { ...process.env, ...sandbox.env };
  const { stdout } = await runProgram([...OVN_IC_COMMAND, "topology", "--json"], env);
  const { monitor, address } = await startWebServer(sandbox, "--interval=600");
  const evaluations = await monitor.read("ovn_ic_analysis_evaluations_total");
  const served = await (await monitor.request("/api/v1/topology")).text();
  expect(parseJsonOutput(served)).toHaveProperty("causes.0.predatesMonitor", true);
  // Only a monitor has the start of a fault.
  const omitOnsets = (key: string, value: unknown) =>
    key === "since" || key === "predatesMonitor" ? undefined : value;
  expect(JSON.parse(served, omitOnsets)).toEqual({
    ...Object(parseJsonOutput(stdout)),
    timestamp: expect.any(String),
  });
  expect(await monitor.read("ovn_ic_analysis_evaluations_total")).toEqual(evaluations);
  expect((await monitor.request("/api/v2")).status).toBe(404);
  expect((await fetch(address, { method: "POST" })).status).toBe(405);
});

test("requires the token of --http-token-file, which an address other than loopback needs", async () => {
  const sandbox = await startTestSandbox({ northd: false });
  const file = join(createTempDirectory(), "token");
  const token = "correct-horse-battery";
  writeFileSync(file, `${token}\n`);
  const { address } = await startWebServer(sandbox, `--http-token-file=${file}`);
  const ask = async (authorization?: string) => {
    const options = authorization === undefined ? {} : { headers: { authorization } };
    const { status } = await fetch(`${address}api/v1/topology`, options);
    return status;
  };
  expect(await ask()).toBe(401);
  expect(await ask("Bearer wrong-horse-battery")).toBe(401);
  expect(await ask(`Bearer ${token}x`)).toBe(401);
  for (const path of ["", "api/v1/events"]) expect((await fetch(`${address}${path}`)).status).toBe(401);
  expect((await fetch(`${address}metrics`)).status).toBe(200);
  expect(await ask(`Bearer ${token}`)).toBe(200);
  expect(await ask(`Basic ${Buffer.from(`anybody:${token}`).toString("base64")}`)).toBe(200);

  const exposed = await startWebServer(sandbox, "--metrics-listen=0.0.0.0:0");
  const refused = await fetch(`${exposed.address.replace("0.0.0.0", "127.0.0.1")}api/v1/topology`);
  expect(refused.status).toBe(403);
  expect(await refused.text()).toContain("--http-token-file");
  writeFileSync(file, "short\n");
  await expect(startWebServer(sandbox, `--http-token-file=${file}`)).rejects.toThrow(
    "invalid token: expected at least 16 characters",
  );
});
