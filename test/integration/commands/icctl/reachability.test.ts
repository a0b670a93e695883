import { join } from "node:path";
import { expect, test } from "vitest";
import { joinCtlCommands } from "#test/harness/command-line";
import { expireWaits } from "#test/harness/expiring-waits";
import { startMonitor } from "#test/harness/icctl/monitor";
import { parseJsonOutput } from "#test/harness/json-output";
import { createTempDirectory, OVN_IC_COMMAND, runOvnIc, runProgram } from "#test/harness/programs/ic-daemon";
import { asLiveResult } from "#test/harness/programs/source-option";
import { waitUntil } from "#test/harness/wait";
import { startTwoZones } from "#test/harness/zones/zones";

/** Starts two zones in which lr1 on ts1 and lr2 on ts2 are two tenants with the same prefixes. */
async function startTwoTenants() {
  const zones = await startTwoZones();
  const { sandbox, nbctl, sbctl, settled } = zones;
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts2"]);
  await settled();
  const connect = (ls: string, port: string, routerPort: string) => [
    `lsp-add ${ls} ${port}`,
    `set Logical_Switch_Port ${port} type=router addresses=router options:router-port=${routerPort}`,
  ];
  for (const n of [1, 2]) {
    const commands = joinCtlCommands(
      "--wait=sb lr-add lr2",
      "ls-add ls2",
      `lrp-add lr2 lr2-ls2 aa:aa:aa:bb:0${n}:01 10.0.${n}.1/24`,
      `lrp-add lr2 lr2-ts2 aa:aa:aa:bb:bb:0${n} 169.254.100.${n}/24`,
      ...connect("ls2", "ls2-lr2", "lr2-ls2"),
      ...connect("ts2", `ts2-az${n}`, "lr2-ts2"),
      `lrp-set-gateway-chassis lr1-ts1 gw${n}`,
      `lrp-set-gateway-chassis lr2-ts2 gw${n}`,
    );
    await nbctl(`az${n}`, ...commands);
    // Claim the ports as ovn-controller does on a gateway.
    await sbctl(`az${n}`, ...joinCtlCommands(`lsp-bind cr-lr1-ts1 gw${n}`, `lsp-bind cr-lr2-ts2 gw${n}`));
  }
  await settled();
  return zones;
}

const runOffline = (...args: string[]) =>
  runProgram([...OVN_IC_COMMAND, ...args], { PATH: process.env["PATH"] });

test("paths between zones that cannot be read are reported as unknown, not as absent", async () => {
  const { sandbox } = await startTwoZones();
  for (const name of ["az1/nb", "az2/nb"]) await sandbox.processes.get(name)?.stop();
  const run = async (...args: string[]) => (await runOvnIc(sandbox, ...args)).stdout;
  const [status, json, reachability, monitor] = await Promise.all([
    run("status"),
    run("status", "--json"),
    run("reachability"),
    startMonitor(sandbox.env),
  ]);
  expect(status).toContain("Paths between zones: 2 unknown");
  expect(parseJsonOutput(json)).toMatchObject({ paths: { unknown: 2 } });
  expect(reachability).toContain("Reachability unknown");
  const scrape = async () => (await fetch(`http://${monitor.address}/metrics`)).text();
  await waitUntil(
    async () => /^ovn_ic_analysis_timestamp_seconds [1-9]/m.test(await scrape()),
    "the first analysis ends",
  );
  expect(await scrape()).toMatch(/^ovn_ic_paths\{.*"unknown".*\} 2$/m);
});

test("a fault and a filter affect only their own tenant, live and in a snapshot", async () => {
  const { sandbox, nbctl, sbctl, settled } = await startTwoTenants();
  const directory = createTempDirectory();
  const [healthy, faulty] = [join(directory, "healthy.snap"), join(directory, "faulty.snap")];
  expect(await runOvnIc(sandbox, "reachability")).toMatchObject({
    status: 0,
    stdout: expect.stringMatching(/^All 4 paths are reachable\.\n/),
  });
  await runOvnIc(sandbox, "snapshot", "save", healthy);
  const { nb, sb } = sandbox.azs.get("az1") ?? {};
  const env = { ...sandbox.env, OVN_IC_CONFIG: "/dev/null", OVN_NB_DB: nb, OVN_SB_DB: sb };
  expect(await runProgram([...OVN_IC_COMMAND, "reachability"], { ...process.env, ...env })).toMatchObject({
    status: 0,
    stdout: expect.stringMatching(/^No broken paths: 4 working up to a peer\.\nNot checked: .* peer az2;/),
  });

  await nbctl("az1", "set", "Logical_Router", "lr1", "options:ic-route-deny-learn=10.0.2.0/24");
  await sbctl("az2", "lsp-unbind", "cr-lr2-ts2");
  await settled();
  await runOvnIc(sandbox, "snapshot", "save", faulty);
  const live = await runOvnIc(sandbox, "reachability", "--json");
  expect(asLiveResult(await runOffline("reachability", "--json", "--from", faulty))).toEqual(live);
  expect(parseJsonOutput(live.stdout)).toMatchObject({
    verdict: "broken",
    counts: { broken: 2, blocked: 2, reachable: 0 },
  });

  const saved = await runOffline("reachability", "--from", faulty);
  expect(saved.status).toBe(2);
  expect(saved.stdout.replaceAll(faulty, "FILE")).toMatchInlineSnapshot(`
    "2 of 4 paths are broken.

    FROM  REACHABLE  BROKEN  BLOCKED  TO
    az1   0          1       1        broken: az2
    az2   0          1       1        broken: az1

    1 path open one way: requests arrive, but get no reply
      az2/lr1 10.0.2.0/24 to az1/lr1 10.0.1.0/24

    2 paths broken: in az2, port lr2-ts2 of router lr2 on ts2: not claimed by any gateway chassis, so other zones cannot reach it
      az1/lr2 10.0.1.0/24 to az2/lr2 10.0.2.0/24
      az2/lr2 10.0.2.0/24 to az1/lr2 10.0.1.0/24
      Next: ovn-icctl trace az1/10.0.1.2%lr2 az2/10.0.2.2%lr2 --from=FILE

    Use -v to see why paths are blocked or not connected.
    "
  `);
  const [, cause = "", command = ""] = /broken: (.*?)\n.*?Next: ovn-icctl (.*?)\n/s.exec(saved.stdout) ?? [];
  expect(await runOffline(...command.split(" "))).toMatchObject({
    status: 2,
    stdout: expect.stringContaining(cause),
  });

  const diff = await runOvnIc(sandbox, "snapshot", "diff", healthy);
  expect(diff.status).toBe(2);
  expect(diff.stdout).toMatchInlineSnapshot(`
    "az1: option lr1 ic-route-deny-learn (10.0.2.0/24) set
    az2: port ts2-az2 on ts2: gw2 -> no gateway
    az1: learned route 10.0.2.0/24 via 169.254.100.2 in lr1 removed

    2 paths lost (closed): in az1, router lr1 has no route to 10.0.2.2; the route of az2 is rejected: deny-list (Logical_Router lr1 options:ic-route-deny-learn=10.0.2.0/24)
      az1/lr1 10.0.1.0/24 to az2/lr1 10.0.2.0/24
      az2/lr1 10.0.2.0/24 to az1/lr1 10.0.1.0/24
      Next: ovn-icctl trace az1/10.0.1.2%lr1 az2/10.0.2.2%lr1
    2 paths lost (closed): in az2, port lr2-ts2 of router lr2 on ts2: not claimed by any gateway chassis, so other zones cannot reach it
      az1/lr2 10.0.1.0/24 to az2/lr2 10.0.2.0/24
      az2/lr2 10.0.2.0/24 to az1/lr2 10.0.1.0/24
      Next: ovn-icctl trace az1/10.0.1.2%lr2 az2/10.0.2.2%lr2
    "
  `);
  const reverse = await runOffline("snapshot", "diff", faulty, healthy, "--json");
  expect(parseJsonOutput(reverse.stdout)).toMatchObject({ paths: Array(4).fill({ effect: "gained" }) });
});

test("the plan to decommission a working zone shows all of its paths as lost", async () => {
  const { sandbox } = await startTwoTenants();
  const { status, stdout } = await runOvnIc(sandbox, "az", "decommission", "az2", "--dry-run");
  expect(stdout.match(/^ +\d+ paths? .*/gm)).toEqual([
    "  4 paths lost (retired): a network or a VM was removed, withdrawn or detached",
  ]);
  expect(status).toBe(1);
});

test("tenants with equal private prefixes can attach to a hub, and a deleted port fails only its own switch", async () => {
  const { sandbox, nbctl, sbctl, settled } = await startTwoTenants();
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "hub"]);
  await settled();
  for (const n of [1, 2]) {
    const flags = [`--address=169.254.200.${n}/24`, "--learn=10.9.0.0/24", "--allow=join-domains", "--yes"];
    // Only one of the equal networks can be advertised on the hub.
    if (n === 2) flags.push("--advertise=100.64.0.0/24");
    const { stdout, stderr } = await expireWaits(/^verification: .*not claimed/, () =>
      runOvnIc(sandbox, "attach", `az1/lr${n}`, "hub", ...flags),
    );
    expect(stdout + stderr).toContain("Applied");
    await nbctl("az1", "--wait=sb", "sync");
    await sbctl("az1", "lsp-bind", `cr-lrp-lr${n}-hub`, "gw1");
  }
  await settled();
  expect(await runOvnIc(sandbox, "reachability")).toMatchObject({
    status: 0,
    stdout: expect.stringMatching(/^No broken paths: 4 reachable, 4 blocked, 4 not connected\./),
  });

  await nbctl("az2", "--wait=sb", "lsp-del", "ts2-az2");
  await settled();
  const { stdout } = await runOvnIc(sandbox, "status");
  expect(stdout).toContain("Paths between and within zones: 2 broken,");
  expect(stdout.match(/^(?:hub|ts\d)(?= +FAILED)/gm)).toEqual(["ts2"]);
});

test("shows that a tenant reaches another of its zone through a hub", async () => {
  const { sandbox, nbctl, sbctl, settled } = await startTwoTenants();
  const run = async (...args: string[]) => {
    const { status, stdout } = await runOvnIc(sandbox, "reachability", "--json", "-v", ...args);
    return Object.assign({ status }, parseJsonOutput(stdout));
  };
  const hasNote = async (...args: string[]) =>
    (await runOvnIc(sandbox, "reachability", ...args)).stdout.includes("include-local");
  expect([await run("--no-include-local"), await hasNote()]).toMatchObject([{ localPaths: "none" }, false]);

  // az1/lr1 and az1/lr2 learn only the network of az2/lr1, but send all other traffic to that router too.
  await nbctl(
    "az1",
    ...joinCtlCommands(
      "--wait=sb lsp-del ts2-az1",
      "lsp-add ts1 ts1-lr2",
      "set Logical_Switch_Port ts1-lr2 type=router addresses=router options:router-port=lr2-ts2",
      "set Logical_Router_Port lr2-ts2 networks=169.254.100.9/24",
      "set Logical_Router_Port lr2-ls2 networks=10.0.9.1/24",
      ...["lr1-ts1", "lr2-ts2"].map(
        (port) => `set Logical_Router_Port ${port} options:ic-route-filter-learn=10.0.2.0/24`,
      ),
      ...["lr1", "lr2"].map((router) => `lr-route-add ${router} 0.0.0.0/0 169.254.100.2`),
    ),
  );
  await sbctl("az1", "--may-exist", "lsp-bind", "cr-lr2-ts2", "gw1");
  await settled();
  const hub = "--switch=ts1";
  const local = (from: string, to: string) => ({
    verdict: "reachable",
    sources: [expect.objectContaining({ zone: "az1", router: from })],
    destinations: [expect.objectContaining({ zone: "az1", router: to })],
  });
  expect(await run(hub, "--no-include-local")).toMatchObject({
    status: 0,
    localPaths: "omitted",
    counts: { reachable: 4 },
  });
  expect(await run(hub)).toMatchObject({
    status: 0,
    localPaths: "included",
    counts: { reachable: 6 },
    working: expect.arrayContaining([local("lr1", "lr2"), local("lr2", "lr1")]),
  });
  expect([
    await hasNote(hub, "--no-include-local"),
    await hasNote(hub),
    await hasNote(hub, "--no-include-local", "--zone=az2"),
  ]).toEqual([true, false, false]);

  await nbctl(
    "az2",
    "lr-policy-add",
    "lr1",
    "10",
    "ip4.dst != 10.0.2.0/24 && ip4.src != 10.0.2.0/24",
    "drop",
  );
  expect(await run(hub, "--include-local")).toMatchObject({
    status: 0,
    counts: { reachable: 4, blocked: 2 },
  });
});
