/** The controller and `gateway ping` on the kernel datapath. One emulated guest runs all steps of `kernel-scenario.ts`. */
import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { beforeAll, expect, it } from "vitest";
import type { PingReport } from "#ping/report";
import { parseJsonOutput } from "#test/harness/json-output";
import { ROOT } from "#test/harness/programs/built-programs";
import { runOrThrow } from "#test/harness/programs/process";
import { HOUR_MS } from "#test/harness/wait";
import type { KernelObservation } from "./kernel-scenario.ts";

const KEY_FRAGMENT = "5ec2e7ab";
const CORRECT_ROUTE = { state: "present", source: "192.168.100.1" };
const FAILED = { hasTraffic: false, status: 2, verdict: "failed", received: 0 };
const HEALTHY = { hasTraffic: true, status: 0, verdict: "healthy", received: 5 };

let observations: Record<string, KernelObservation>;

beforeAll(async () => {
  const scenario = join(import.meta.dirname, "kernel-scenario.ts");
  const bundle = await runOrThrow([process.execPath, join(ROOT, "scripts/run-ts.mjs"), "--bundle", scenario]);
  const guest = [
    join(ROOT, "scripts/test/run-in-guest.sh"),
    process.execPath,
    bundle.trim(),
    KEY_FRAGMENT.repeat(5),
  ];
  const { stdout } = await promisify(execFile)("setpriv", ["--pdeathsig", "TERM", ...guest]);
  observations = JSON.parse(stdout);
}, HOUR_MS);

/** Returns the outcome of a step, merged with the report of its only path. */
function getOutcome(step: string) {
  const { hasTraffic, status, stdout = "", stderr } = observations[step] ?? {};
  expect(stderr).toBe("");
  return { hasTraffic, status, ...(parseJsonOutput(stdout) as PingReport).paths[0] };
}

it("carries traffic between zones, and reports the tunnel as healthy", () => {
  expect(getOutcome("working")).toMatchObject({ ...HEALTHY, tunnel: { ipsec: false } });
});

it("reports a cut underlay as failed, with no fault on the host", () => {
  const outcome = getOutcome("cut");
  const host = { route: CORRECT_ROUTE, securityAssociation: { state: "not-configured" } };
  expect(outcome).toMatchObject({ ...FAILED, host });
  expect(outcome.hints?.[0]).toContain("UDP port 6081 is open");
});

it("reports a missing route to the remote gateway", () => {
  expect(getOutcome("no route")).toMatchObject({ ...FAILED, hints: ["add a route to 192.168.100.2 on gw1"] });
});

it("names the source address of a route that does not select ovn-encap-ip", () => {
  expect(getOutcome("wrong source")).toMatchObject({
    ...FAILED,
    host: { route: { source: "192.168.100.101" } },
    hints: [expect.stringContaining("192.168.100.101"), expect.stringContaining("ovn-set-local-ip=true")],
  });
});

it("reports an MTU of 1408 as healthy with IPsec on an underlay MTU of 1500", () => {
  expect(getOutcome("IPsec working")).toMatchObject({ ...HEALTHY, tunnel: { ipsec: true }, pathMtu: 1408 });
});

it.each([
  ["absent", "one direction has only a reserved SPI", "IPsec incomplete"],
  ["present", "the underlay is cut", "IPsec cut"],
  ["unknown", "the command lacks CAP_NET_ADMIN", "no capability"],
])("reports the security association as %s if %s", (state, _, step) => {
  const host = { route: CORRECT_ROUTE, securityAssociation: { state } };
  expect(getOutcome(step)).toMatchObject({ ...FAILED, host });
});

it("reports the host's state as unknown from another network namespace", () => {
  const host = { route: { state: "unknown" }, securityAssociation: { state: "unknown" } };
  expect(getOutcome("other namespace")).toMatchObject({ ...FAILED, host });
});

it("prints no part of the IPsec key", () => {
  expect(JSON.stringify(observations)).not.toContain(KEY_FRAGMENT);
});
