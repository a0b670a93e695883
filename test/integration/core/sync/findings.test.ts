/**
 * Common misconfigurations must be reported in the output of the `sync` command, in the daemon's log and in
 * the daemon's metrics.
 */
import { describe, expect, it } from "vitest";
import type { Sandbox } from "#sandbox/index";
import { DetachedDaemon, OVN_IC_COMMAND } from "#test/harness/programs/ic-daemon";
import { runSyncCommand } from "#test/harness/programs/sync-command";
import { WAIT_TIMEOUT_MS, waitUntil } from "#test/harness/wait";
import { listLearnedRoutes, setGateway, startTwoSyncedZones, syncOnce } from "#test/harness/zones/zones";

/** Creates two healthy zones, each with a router on ts1 and a claimed gateway port. */
async function startHealthyZones(): Promise<Sandbox> {
  const sandbox = await startTwoSyncedZones();
  for (const [zone, gateway] of [
    ["az1", "gw1"],
    ["az2", "gw2"],
  ] as const)
    await setGateway(sandbox, zone, gateway);
  for (const zone of ["az1", "az2", "az1"]) await syncOnce(sandbox, zone);
  return sandbox;
}

/** Misconfigurations, each with its expected message and its fix. */
const MISCONFIGURATIONS: readonly {
  readonly reason: string;
  readonly make: (sandbox: Sandbox) => Promise<unknown>;
  readonly text: RegExp;
  readonly mend: (sandbox: Sandbox) => Promise<unknown>;
}[] = [
  {
    reason: "router-port-missing",
    make: (sandbox) => nbctl(sandbox, "lsp-set-options", "ts1-az1", "router-port=lr1-ts2"),
    text: /^zone az1: port ts1-az1 on ts1: options:router-port is lr1-ts2, but that router port does not exist$/,
    mend: (sandbox) => nbctl(sandbox, "lsp-set-options", "ts1-az1", "router-port=lr1-ts1"),
  },
  {
    reason: "no-router-port",
    make: (sandbox) => nbctl(sandbox, "clear", "Logical_Switch_Port", "ts1-az1", "options"),
    text: /^zone az1: port ts1-az1 on ts1: options:router-port is not set$/,
    mend: (sandbox) => nbctl(sandbox, "lsp-set-options", "ts1-az1", "router-port=lr1-ts1"),
  },
  {
    reason: "no-gateway-chassis",
    make: (sandbox) => nbctl(sandbox, "lrp-del-gateway-chassis", "lr1-ts1", "gw1"),
    text: /^zone az1: port lr1-ts1 of router lr1 on ts1: no gateway chassis, so other zones cannot reach it.* lr1-ts1 <CHASSIS> 20$/,
    mend: (sandbox) => setGateway(sandbox, "az1", "gw1"),
  },
  {
    reason: "gateway-not-bound",
    make: (sandbox) => sandbox.run("ovn-sbctl", ["lsp-unbind", "cr-lr1-ts1"], "az1"),
    text: /^zone az1: port lr1-ts1 of router lr1 on ts1: not claimed by any gateway chassis, so other zones cannot reach it/,
    mend: (sandbox) => sandbox.run("ovn-sbctl", ["lsp-bind", "cr-lr1-ts1", "gw1"], "az1"),
  },
  {
    reason: "gateway-not-interconn",
    make: (sandbox) =>
      sandbox.run("ovn-sbctl", ["remove", "Chassis", "gw1", "other_config", "is-interconn"], "az1"),
    text: /^zone az1: port lr1-ts1 of router lr1 on ts1: gateway chassis gw1 is not enabled for interconnection/,
    mend: (sandbox) =>
      sandbox.run("ovn-sbctl", ["set", "Chassis", "gw1", "other_config:is-interconn=true"], "az1"),
  },
  {
    reason: "nexthop-not-on-network",
    make: (sandbox) => nbctl(sandbox, "set", "Logical_Router_Port", "lr1-ts1", "networks=192.168.9.1/24"),
    text: /^zone az1: router lr1 does not learn 10\.0\.2\.0\/24 of zone az2 on ts1: next hop 169\.254\.100\.2 is not in any network of port lr1-ts1 \(192\.168\.9\.1\/24\)$/,
    mend: (sandbox) => nbctl(sandbox, "set", "Logical_Router_Port", "lr1-ts1", "networks=169.254.100.1/24"),
  },
];

function nbctl(sandbox: Sandbox, ...args: string[]): Promise<string> {
  return sandbox.run("ovn-nbctl", ["--wait=sb", ...args], "az1");
}

/** Returns the findings that the `sync` command reports on stderr and in its JSON output. */
async function collectFindings(
  sandbox: Sandbox,
): Promise<[said: string[], notes: [reason: string, text: string][]]> {
  const { status, stderr } = await runSyncCommand(sandbox);
  const json = await runSyncCommand(sandbox, "--json");
  expect([status, json.status]).toEqual([0, 0]);
  const { notes }: { notes: { reason: string; text: string }[] } = JSON.parse(json.stdout);
  const output = stderr.split("\n").filter((line) => line !== "");
  return [
    output.map((line) => line.replace(/^ovn-icctl sync: /, "")),
    notes.map(({ reason, text }) => [reason, text]),
  ];
}

describe("findings", { timeout: 3 * WAIT_TIMEOUT_MS }, () => {
  it("are reported by sync until fixed", async () => {
    const sandbox = await startHealthyZones();
    expect(await collectFindings(sandbox)).toEqual([[], []]);
    for (const { reason, make, text, mend } of MISCONFIGURATIONS) {
      await make(sandbox);
      const [output, notes] = await collectFindings(sandbox);
      expect(output, reason).toEqual([expect.stringMatching(text)]);
      expect(notes, reason).toEqual([[reason, output[0]]]);
      expect(await runSyncCommand(sandbox, "--quiet")).toEqual({ status: 0, stdout: "", stderr: "" });
      const plan = await runSyncCommand(sandbox, "--dry-run");
      expect(plan.stderr, reason).toBe(`ovn-icctl sync: ${output[0]}\n`);
      await mend(sandbox);
      await runSyncCommand(sandbox);
    }
    expect(await collectFindings(sandbox)).toEqual([[], []]);
    expect(await listLearnedRoutes(sandbox, "az1")).toEqual(["10.0.2.1/24 169.254.100.2"]);
  });

  it("do not include a route that has an output port and no next hop", async () => {
    const sandbox = await startHealthyZones();
    await nbctl(sandbox, "lr-route-add", "lr1", "172.16.0.0/16", "lr1-ts1");
    expect(await collectFindings(sandbox)).toEqual([[], []]);
    expect(await runSyncCommand(sandbox, "--quiet")).toEqual({ status: 0, stdout: "", stderr: "" });
  });

  it("appear once in the daemon's log and in its metrics, unless fixed quickly", async () => {
    const sandbox = await startHealthyZones();
    const az1 = sandbox.azs.get("az1");
    const daemon = await DetachedDaemon.start(OVN_IC_COMMAND, {
      args: ["-vconsole:off", "--metrics-listen=0"],
      databases: { ...sandbox.env, OVN_NB_DB: az1?.nb, OVN_SB_DB: az1?.sb },
    });
    const address = /metrics at (\S+)$/m.exec(daemon.log.join("\n"))?.[1] ?? "";
    const metric = async () => {
      const text = await (await fetch(address)).text();
      const lines = text.split("\n").filter((line) => line.startsWith("ovn_ic_findings{"));
      return lines.map((line) => line.replace(/^ovn_ic_findings\{reason="(.*)"\} /, "$1 ")).sort();
    };
    const active = "ovn_ic|INFO|ovn-ic lock acquired. This ovn-ic instance is now active.";
    await waitUntil(() => daemon.log.includes(active), "the daemon is active");
    const [first, second] = [MISCONFIGURATIONS[2], MISCONFIGURATIONS[5]];
    if (first === undefined || second === undefined) throw new Error("there are fewer mistakes");
    await first.make(sandbox);
    await waitUntil(
      async () => (await metric()).join() === `${first.reason} 1`,
      "the first finding is counted",
    );
    await first.mend(sandbox);
    await waitUntil(async () => (await metric()).length === 0, "the first finding is cleared");
    await second.make(sandbox);
    await waitUntil(
      async () => (await metric()).join() === `${second.reason} 1`,
      "the second finding is counted",
    );
    const output = () => daemon.log.filter((line) => line.startsWith("ovn_ic|INFO|zone az1: "));
    await waitUntil(() => output().length > 0, "the second finding is logged");
    expect(output().map((line) => line.replace("ovn_ic|INFO|", ""))).toEqual([
      expect.stringMatching(second.text),
    ]);
    await daemon.appctl("inc-engine/recompute");
    await second.mend(sandbox);
    await waitUntil(async () => (await metric()).length === 0, "the second finding is cleared");
    expect(output()).toHaveLength(1);
    expect(daemon.log.filter((line) => /\|(WARN|ERR|EMER)\|/.test(line))).toEqual([]);
  });
});
