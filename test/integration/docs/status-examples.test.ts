// Creates each of the "Typical situations" in ovn-icctl-status(8), and compares `status` with the entry.

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { sampleCases } from "#test/harness/combinations";
import { BIN_DIRECTORY, ROOT } from "#test/harness/programs/built-programs";
import { createTempDirectory, runProgram } from "#test/harness/programs/ic-daemon";
import { expectEventually } from "#test/harness/wait";
import { waitForControllers } from "./wait-for-controllers.ts";

interface Situation {
  /** The options of `sandbox`. The default is `--example`. */
  readonly layout?: string;
  /** Shell commands that change the configuration. The test waits until the change has propagated. */
  readonly change?: string;
  /** Shell commands that stop a component, after which changes cannot propagate. */
  readonly outage?: string;
  /** The options of `status`. */
  readonly options?: string;
}

const DROP_ALL = "in_az2 ovn-nbctl acl-add ls2 to-lport 1000 ip4.src==10.0.1.0/24 drop";
const stopDaemon = (zone: string, daemon: string) => `in_${zone} ovn-appctl -t ${daemon} exit`;
const reroute = (prefix: string) =>
  `in_az2 ovn-nbctl lsp-set-port-security vm2 "$(in_az2 ovn-nbctl lsp-get-addresses vm2)"
  in_az2 ovn-nbctl lr-policy-add lr2 100 ip4.dst==${prefix} reroute 10.0.2.99`;
const editConfig = (script: string): Situation => ({
  change: `sed '${script}' "$OVN_IC_CONFIG" >edited.toml`,
  options: "--config edited.toml",
});
const UNREACHABLE_SB = editConfig("s|az2/ovnsb_db|az2/missing|");
const PEER = editConfig("/^.zones..az2/,$d");
const FAILED_TENANT: Situation = {
  layout: "--example=tenants",
  change: "in_az2 ovn-nbctl lrp-set-enabled lrp-vpc-t2-ts-t2 disabled",
};

/** The situations, keyed by their descriptions in the manual page. */
const SITUATIONS: Readonly<Record<string, Situation>> = {
  "The controller of az2 is stopped; traffic still flows": { outage: stopDaemon("az2", "ovn-ic") },
  "ovn-northd of az2 is stopped, so all paths are unknown": { outage: stopDaemon("az2", "ovn-northd") },
  "The transit port of az2 is disabled": { change: "in_az2 ovn-nbctl lrp-set-enabled lrp-lr2-ts1 disabled" },
  "No gateway has claimed the transit port of az2": { change: "in_az2 ovn-sbctl lsp-unbind cr-lrp-lr2-ts1" },
  "A policy in az2 reroutes some traffic for az1 to a missing local host; the VMs have port security": {
    change: reroute("10.0.1.0/25"),
  },
  "That policy reroutes all traffic for az1": { change: reroute("10.0.1.0/24") },
  "A filter in az2 rejects all routes": {
    change: "in_az2 ovn-nbctl set Logical_Router lr2 options:ic-route-deny-learn=10.0.0.0/8",
  },
  "ic-route-adv is off in az2": { change: "in_az2 ovn-nbctl remove NB_Global . options ic-route-adv" },
  "ic-route-learn is off in az2, so az2 is cut off": {
    change: "in_az2 ovn-nbctl remove NB_Global . options ic-route-learn",
  },
  "An ACL in az2 drops all traffic between the zones": { change: DROP_ALL },
  "The same, with a --baseline from before the ACL": {
    change: `ovn-icctl snapshot save before.snap; ${DROP_ALL}`,
    options: "--baseline before.snap",
  },
  "An ACL that cannot be simulated makes all paths unknown": {
    change: "in_az2 ovn-nbctl acl-add ls2 to-lport 1000 reg5==1 drop",
  },
  "az2 is drained": { change: "ovn-icctl az drain az2 --yes" },
  "The NB or SB of az2 is unreachable": UNREACHABLE_SB,
  "IC-NB or IC-SB is unreachable": editConfig("s|ovn_ic_sb_db|missing|"),
  "az2 is not configured": PEER,
  "az2 is not configured, and IC-SB shows that its port has no gateway": {
    ...PEER,
    change: `${PEER.change}; in_az2 ovn-sbctl lsp-unbind cr-lrp-lr2-ts1`,
  },
  "The controller of az1 is stopped, and the SB of az2 is unreachable": {
    ...UNREACHABLE_SB,
    outage: stopDaemon("az1", "ovn-ic"),
  },
  "One of several tenants has a disabled transit port; that tenant has failed": FAILED_TENANT,
  "The same, but --switch selects another tenant": { ...FAILED_TENANT, options: "--switch ts-t1" },
};

const MANUAL = readFileSync(join(ROOT, "src/commands/icctl/subcommands/status/manual.mdoc"), "utf8");
const ROWS = Array.from(
  MANUAL.matchAll(/^\.It (\w+), (\w+), (\d), (\d)\n(.+)\.$/gm),
  ([, az1, az2, exit, strict, title = ""]) =>
    [title, { az1, az2, exit: Number(exit), strict: Number(strict) }] as const,
);

function findState(output: string, zone: string): string | undefined {
  return new RegExp(`^${zone} {2,}(\\w+)`, "m").exec(output)?.[1]?.toLowerCase();
}

test("each entry of the manual page has a situation", () => {
  expect(ROWS.map(([title]) => title)).toEqual(Object.keys(SITUATIONS));
});

test.for(sampleCases(ROWS, 8))("%s: %j", { timeout: 300_000 }, async ([title, expected]) => {
  const { layout = "--example", change = "", outage = "", options = "" } = SITUATIONS[title] ?? {};
  const directory = createTempDirectory();
  const env = { ...process.env, PATH: `${BIN_DIRECTORY}:${process.env["PATH"]}` };
  const run = (script: string) => runProgram(["bash", "--norc", "-ec", `cd ${directory}; ${script}`], env);
  const runInSandbox = (script: string) => run(`source ./environment; ${script}`);
  const sandbox = join(directory, "sandbox");

  const start = await run(`ovn-icctl sandbox ${layout} --dir ${sandbox} --keep >environment`);
  expect(start).toMatchObject({ status: 0 });
  onTestFinished(async () => {
    await run(`ovn-icctl sandbox --stop ${sandbox}`);
  }, 60_000);
  expect(await runInSandbox(change)).toMatchObject({ status: 0 });
  await waitForControllers(sandbox, join(sandbox, "config.toml"));
  expect(await runInSandbox(outage)).toMatchObject({ status: 0 });

  // A daemon replies to `exit` before it has released its lock.
  await expectEventually(async () => {
    const [normal, strict] = await Promise.all([
      runInSandbox(`ovn-icctl status ${options}`),
      runInSandbox(`ovn-icctl status ${options} --fail-on=warning`),
    ]);
    const az1 = findState(normal.stdout, "az1");
    const az2 = findState(normal.stdout, "az2");
    return { az1, az2, exit: normal.status, strict: strict.status };
  }, expected);
});
