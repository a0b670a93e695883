// Tests the size of the output, and the attribution of faults, in a deployment with many tenants. Each test
// continues with the faults of the previous ones.
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { describeTenant } from "#sandbox/layouts/tenants";
import { shareTenants } from "#test/harness/icctl/tenants";
import { parseJsonOutput } from "#test/harness/json-output";
import { createTempDirectory, runOvnIc } from "#test/harness/programs/ic-daemon";
import { waitUntil } from "#test/harness/wait";

/** Just enough for a drain to exceed the number of rows up to which a plan is shown in full. */
const TENANTS = 44;
const MAX_LINES = 60;
const TIMEOUT_MS = 120_000;

const getSandbox = shareTenants({ tenants: TENANTS });
const inAz2 = (tenant: number) => describeTenant(tenant, { name: "az2", n: 2 });

async function run(command: string) {
  const { stdout, stderr, status } = await runOvnIc(await getSandbox(), ...command.split(" "));
  return { text: stdout + stderr, status };
}

/** Runs a command whose output must fit on a screen. */
async function runShort(command: string) {
  const result = await run(command);
  expect.soft(result.text.trimEnd().split("\n").length, result.text).toBeLessThanOrEqual(MAX_LINES);
  return result;
}

const countMatches = (text: string, pattern: RegExp) => text.match(pattern)?.length ?? 0;

describe("healthy tenants", { timeout: TIMEOUT_MS }, () => {
  test("gateway list counts the ports of each gateway, and lists them with -v", async () => {
    const { text } = await runShort("gateway list");
    expect(countMatches(text, /^ {2}ports +22 active, 22 standby$/gm)).toBe(4);
    expect(countMatches((await run("gateway list -v")).text, /^ {2}active /gm)).toBe(2 * TENANTS);
  });

  test.each([
    ["route list", /^\.\.\. and 126 more instances \(use -v/m, /^10\./gm, 4 * TENANTS],
    ["topology", /^\.\.\. and 33 more \(use -v/m, /^ts-t\d+$/gm, TENANTS],
    ["gateway drain az1-gw1 --dry-run", /^ {2}~ \d+ more ports$/m, /^ {2}~ Gateway_Chassis /gm, TENANTS],
  ])("%s counts the omitted items, and lists them with -v", async (command, count, item, total) => {
    expect((await runShort(command)).text).toMatch(count);
    expect(countMatches((await run(`${command} -v`)).text, item)).toBe(total);
  });

  test.each([
    ["route explain 10.1.0.0/24", "more paths (use -v)"],
    ["gateway drain az1-gw1 --dry-run", "more paths moved (use -v)"],
    ["az safe-to-remove az1", "az1 is still in use"],
    ["attach az1/vpc-t1 ts-t2 --dry-run", "refused because the change joins the routing domains"],
    ["attach az1/vpc-t1 ts-t2 --dry-run --allow join-domains", "refused because of"],
    ["az drain az1 --dry-run", "(and 43 similar)"],
    ["az decommission az1 --dry-run", "Use -v to show all rows"],
  ])("%s fits on a screen", async (command, expected) => {
    expect((await runShort(command)).text).toContain(expected);
  });
});

describe("faults", { timeout: TIMEOUT_MS }, () => {
  test("a disabled port fails its transit switch, and no zone", async () => {
    const sandbox = await getSandbox();
    await sandbox.run("ovn-nbctl", ["--wait=sb", "lrp-set-enabled", inAz2(42).routerPort, "disabled"], "az2");
    const { text, status } = await runShort("status");
    expect(text).toMatch(/^1 of 44 transit switches has failed: ts-t42; 2 paths are broken\.\n/);
    expect(text).toMatch(/^ts-t42 +FAILED /m);
    expect(status).toBe(2);
    expect(parseJsonOutput((await run("status --json")).text)).toMatchObject({
      zones: [{ state: "healthy" }, { state: "healthy" }],
      transits: Array.from({ length: TENANTS }, (_, i) => ({
        name: `ts-t${i + 1}`,
        ...(i + 1 === 42 ? { state: "failed", cause: "tenant" } : { state: "healthy", cause: null }),
      })),
    });
    expect((await runShort("topology")).text).toMatch(/^.*\n\nts-t42 {2}FAILED\n/);
  });

  test("--zone lists a tenant whose paths are broken by a fault in the other zone", async () => {
    expect(await run("status --zone=az1")).toMatchObject({
      status: 2,
      text: expect.stringMatching(/^ts-t42 +FAILED /m),
    });
  });

  test("--switch names the selected switch, and keeps it in the suggested commands", async () => {
    const healthy = await run("status --switch=ts-t1");
    expect(healthy).toMatchObject({
      status: 0,
      text: expect.stringMatching(/^ts-t1 is healthy; both zones are healthy\.\n/),
    });
    const { text, status } = await run("status --switch=ts-t42");
    expect(text).toMatch(/^ts-t42 has failed; 2 paths are broken\.\n/);
    expect(text).toContain("; see ovn-icctl reachability --switch=ts-t42.\n");
    expect(text).toContain("run: ovn-icctl doctor --switch=ts-t42\n");
    expect(status).toBe(2);
    expect((await run("doctor --router=az1/vpc-t1")).text).toMatch(
      /^No errors or warnings.*\nChecked only the tenant of az1\/vpc-t1\.\n/,
    );
  });

  test("a router without its switch port stays in its tenant, with its paths and its fix", async () => {
    const sandbox = await getSandbox();
    await sandbox.run("ovn-nbctl", ["--wait=sb", "lsp-del", inAz2(7).switchPort], "az2");
    const { text } = await runShort("status");
    expect(text).toMatch(/^2 of 44 transit switches have failed: ts-t7, ts-t42; 4 paths are broken\.\n/);
    expect(text).toContain("Next, for ts-t7 (IC0414)");
  });

  test("the loss of gateways that all tenants use counts against their zone", async () => {
    const sandbox = await getSandbox();
    const before = join(createTempDirectory(), "before.snap");
    await run(`snapshot save ${before}`);
    await sandbox.run("ovn-sbctl", ["chassis-del", "az1-gw1"], "az1");
    const isWithdrawn = async (name: string) =>
      (await sandbox.run("ovn-sbctl", ["find", "Chassis", `name=${name}`], "az2")).trim() === "";
    await waitUntil(() => isWithdrawn("az1-gw1"), "az2 has removed the gateway");
    const { text, status } = await runShort("status");
    expect(text).toMatch(/^az1 has failed; 2 of 44 transit switches have failed: ts-t7, ts-t42\.\n/);
    expect(status).toBe(2);
    expect((await runShort("gateway list")).text).toMatch(/^Ports to check\n.*: DOWN/m);
    expect((await runShort("doctor")).text).toContain(
      "gateway chassis az1-gw1 of zone az1 does not exist in the zone's SB, but 44 transit ports use it",
    );
    expect((await runShort("reachability")).text).toContain("more causes not shown (use -v).");
    expect((await runShort(`snapshot diff ${before}`)).text).toContain("(use -v)");
    expect((await runShort("gateway drain az1-gw2 --dry-run")).text).toMatch(/^error: /m);
  });
});
