import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { getZoneEnv } from "#sandbox/environment";
import type { Sandbox } from "#sandbox/index";
import { parseJsonOutput } from "#test/harness/json-output";
import { BIN_DIRECTORY } from "#test/harness/programs/built-programs";
import type { ProgramResult } from "#test/harness/programs/ic-daemon";
import { createTempDirectory, OVN_IC_COMMAND, runProgram } from "#test/harness/programs/ic-daemon";
import { asLiveResult, maskRemotes } from "#test/harness/programs/source-option";
import { writeNewestSchemas } from "#test/harness/schemas/newest";
import { startTestSandbox, startTwoSyncedZones, syncOnce } from "#test/harness/zones/zones";

const doctor = (sandbox: Sandbox, ...args: string[]): Promise<ProgramResult> =>
  runProgram([...OVN_IC_COMMAND, "doctor", ...args], { ...process.env, ...sandbox.env });

/**
 * Runs each printed command except `trace` and `route explain`, which fix nothing. The comment at the end of a command
 * specifies the zone in which to run it. Returns the number of commands that do more than show a row.
 */
async function runSuggestedCommands(sandbox: Sandbox, text: string): Promise<number> {
  const lines = text.split("\n").filter((line) => /^ {4,}(?!ovn-icctl (trace|route) )ov[ns]/.test(line));
  const zoneOf = (line: string) => / {2}# (?:.*, )?in (\w+)/.exec(line)?.[1] ?? "";
  for (let done = 0; done < lines.length; ) {
    const zone = zoneOf(lines[done] ?? "");
    // Consecutive commands for a zone run in the same shell.
    const next = lines.findIndex((line, i) => i > done && zoneOf(line) !== zone);
    const pasted = lines.slice(done, next < 0 ? undefined : next);
    const place = sandbox.azs.get(zone);
    const { stderr, status } = await runProgram(["bash", "-ec", pasted.join("\n")], {
      ...process.env,
      ...sandbox.env,
      ...(place === undefined ? {} : getZoneEnv(place)),
      PATH: `${BIN_DIRECTORY}:${sandbox.env["PATH"]}`,
    });
    expect(status, `${pasted.join("\n")}\n${stderr}`).toBe(0);
    done += pasted.length;
  }
  await syncAndClaimPorts(sandbox);
  return lines.filter((line) => !line.includes("ctl list ")).length;
}

/** Waits for northd, then claims each gateway port. A sandbox has no ovn-controller to claim the ports. */
async function syncAndClaimPorts(sandbox: Sandbox): Promise<void> {
  for (const [i, zone] of [...sandbox.azs.keys()].entries()) {
    await sandbox.run("ovn-nbctl", ["--wait=sb", "sync"], zone);
    const columns = ["--bare", "--columns=logical_port", "find", "Port_Binding", "type=chassisredirect"];
    const ports = (await sandbox.run("ovn-sbctl", columns, zone)).match(/\S+/g) ?? [];
    for (const port of ports)
      await sandbox.run("ovn-sbctl", ["--may-exist", "lsp-bind", port, `gw${i + 1}`], zone);
  }
}

/** Mutes the finding about a stopped controller. An operator who runs `sync` from cron would do the same. */
async function muteStoppedControllers(sandbox: Sandbox): Promise<void> {
  expect(await doctor(sandbox, "mute", "controller-not-running")).toMatchObject({ status: 0 });
}

/** Applies fixes until none remain, because one finding can hide another. */
async function applyFixes(sandbox: Sandbox): Promise<string> {
  for (let round = 1; ; round++) {
    const { stdout } = await doctor(sandbox);
    if ((await runSuggestedCommands(sandbox, stdout)) === 0 || round === 5) return stdout;
  }
}

/** A misconfiguration and the doctor check that detects it. */
type Misconfiguration = readonly [
  code: string,
  zone: string,
  program: "ovn-nbctl" | "ovn-sbctl" | "ovn-ic-sbctl",
  args: string,
];

async function misconfigure(sandbox: Sandbox, misconfigurations: readonly Misconfiguration[]): Promise<void> {
  for (const [, zone, program, args] of misconfigurations)
    await sandbox.run(
      program,
      args.match(/'[^']*'|\S+/g)?.map((word) => word.replaceAll("'", "")) ?? [],
      zone,
    );
}

const MISCONFIGURATIONS: readonly Misconfiguration[] = [
  ["IC0301", "az1", "ovn-nbctl", "create Logical_Switch name=ts1"],
  ["IC0403", "az1", "ovn-nbctl", "lrp-del-gateway-chassis lr1-ts1 gw1"],
  ["IC0409", "az1", "ovn-nbctl", "lsp-set-addresses ts1-az1 aa:aa:aa:aa:aa:77"],
  ["IC0410", "az2", "ovn-nbctl", "set Logical_Router_Port lr1-ts1 networks=192.168.9.2/24"],
  [
    "IC0505",
    "az1",
    "ovn-nbctl",
    "set NB_Global . options:ic-route-denylist=172.16.0.0/12 options:ic-route-blacklist=192.168.0.0/16",
  ],
  [
    "IC0701",
    "az2",
    "ovn-nbctl",
    '-- --id=@r create Logical_Router_Static_Route ip_prefix=10.9.0.0/24 nexthop=192.168.9.1 external_ids:ic-learned-route="00000000-0000-4000-8000-000000000000" -- add Logical_Router lr1 static_routes @r',
  ],
  [
    "IC0702",
    "az2",
    "ovn-sbctl",
    "chassis-add gone geneve 10.255.0.9 -- set Chassis gone other_config:is-remote=true",
  ],
  ["IC0704", "az2", "ovn-nbctl", "-- --id=@s create Logical_Switch name=ts9 other_config:interconn-ts=ts9"],
];

test("doctor finds eight injected faults, and its fixes repair all but the filter", async () => {
  const sandbox = await startTwoSyncedZones();
  for (const [i, zone] of ["az1", "az2"].entries())
    await sandbox.run("ovn-nbctl", ["lrp-set-gateway-chassis", "lr1-ts1", `gw${i + 1}`], zone);
  await syncAndClaimPorts(sandbox);
  await muteStoppedControllers(sandbox);
  expect(await applyFixes(sandbox)).toMatch(/^No errors or warnings\.\n/);

  await misconfigure(sandbox, MISCONFIGURATIONS);
  await syncAndClaimPorts(sandbox);
  const { stdout, stderr, status } = await doctor(sandbox);
  expect([stderr, status]).toEqual(["", 2]);
  for (const [code] of MISCONFIGURATIONS) expect(stdout, code).toContain(` ${code} `);

  const file = join(createTempDirectory(), "a.snap");
  await runProgram([...OVN_IC_COMMAND, "snapshot", "save", file], { ...process.env, ...sandbox.env });
  for (const args of [[], ["--json"]])
    expect(asLiveResult(await doctor(sandbox, "--from", file, ...args)), args.join()).toEqual(
      maskRemotes(await doctor(sandbox, ...args)),
    );

  expect((await applyFixes(sandbox)).match(/^\w+ IC\d+/gm)).toEqual(["warning IC0505", "note IC0504"]);
  await sandbox.run("ovn-nbctl", ["remove", "NB_Global", ".", "options", "ic-route-blacklist"], "az1");
  expect(await applyFixes(sandbox)).toMatch(/^No errors or warnings/);
});

test("doctor reports an unreachable zone first and does not report success", async () => {
  const sandbox = await startTestSandbox({ azs: ["az1"], northd: false });
  const { stdout, status } = await doctor(sandbox, "--az=az9,nb=unix:/none/nb,sb=unix:/none/sb");
  expect(status).not.toBe(0);
  expect(stdout).toMatch(/^.*\. Results are incomplete: the checks that ran found /);
  expect(stdout).toContain(" in az9: NB: unix:/none/nb: No such file or directory\n");
});

/** Misconfigurations that take effect when the controllers propagate them. */
const ROUTING_MISCONFIGURATIONS: readonly Misconfiguration[] = [
  [
    "IC0411",
    "az1",
    "ovn-nbctl",
    "lrp-add lr1 lr1-ts1b aa:aa:aa:aa:ab:01 169.254.100.9/24 -- lsp-add ts1 ts1-az1b -- lsp-set-type ts1-az1b router -- lsp-set-addresses ts1-az1b router -- lsp-set-options ts1-az1b router-port=lr1-ts1b",
  ],
  ["IC0507", "az2", "ovn-nbctl", "set Logical_Router_Port lr1-ts1 options:ic-route-deny-learn=172.16.1.0/3"],
  ["IC0601", "az1", "ovn-nbctl", "lr-route-add lr1 0.0.0.0/0 10.0.1.9"],
  ["IC0601", "az2", "ovn-nbctl", "set NB_Global . options:ic-route-learn-default=true"],
  ["IC0616", "az1", "ovn-nbctl", "lr-policy-add lr1 100 'ip4.src == 10.0.1.0/24' reroute 10.0.1.9"],
  ["IC0617", "az2", "ovn-nbctl", "set Logical_Router_Port lr1-ls1 options:route_table=blue"],
  ["IC0619", "az1", "ovn-nbctl", "lr-route-add lr1 10.9.0.0/16 169.254.100.2"],
];

/** Misconfigurations that the controllers would remove if they were running. */
const LEFTOVER_MISCONFIGURATIONS: readonly Misconfiguration[] = [
  ["IC0704", "az2", "ovn-nbctl", "create Logical_Router name=tr9 options:interconn-tr=tr9"],
  ["IC0704", "az2", "ovn-ic-sbctl", "create Datapath_Binding transit_switch=ts9 tunnel_key=16711999"],
];

/** The checks whose findings here need a decision about a port, a filter, a route or a policy. */
const MANUAL_CODES = ["IC0411", "IC0507", "IC0601", "IC0617", "IC0619"];

test("the suggested fixes repair ports and stale rows, and leave filters, routes and policies", async () => {
  const sandbox = await startTwoSyncedZones({ schemas: writeNewestSchemas() });
  for (const [i, zone] of ["az1", "az2"].entries())
    await sandbox.run("ovn-nbctl", ["lrp-set-gateway-chassis", "lr1-ts1", `gw${i + 1}`], zone);
  await syncAndClaimPorts(sandbox);
  await muteStoppedControllers(sandbox);
  await applyFixes(sandbox);
  await misconfigure(sandbox, ROUTING_MISCONFIGURATIONS);
  await syncAndClaimPorts(sandbox);
  for (const zone of ["az1", "az2", "az1"]) await syncOnce(sandbox, zone);
  await misconfigure(sandbox, LEFTOVER_MISCONFIGURATIONS);
  const misconfigurations = [...ROUTING_MISCONFIGURATIONS, ...LEFTOVER_MISCONFIGURATIONS];
  const { stdout } = await doctor(sandbox, "-v");
  for (const [code] of misconfigurations) expect(stdout, code).toContain(` ${code} `);
  await applyFixes(sandbox);
  // The default layout only counts the advice that does not fit on a screen.
  const { stdout: left } = await doctor(sandbox, "-v");
  for (const [code] of misconfigurations)
    expect(left.includes(` ${code} `), `${code}\n${left}`).toBe(MANUAL_CODES.includes(code));
});

test("--fix requires confirmation, and muted findings are hidden", async () => {
  const sandbox = await startTestSandbox({ azs: ["az1"], northd: false });
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts1"]);
  await sandbox.run(
    "ovn-nbctl",
    ["create", "Logical_Switch", "name=ls1", "other_config:ic-vxlan_mode=false"],
    "az1",
  );
  await sandbox.run("ovn-nbctl", ["set", "NB_Global", ".", "options:max_tunid=1023"], "az1");
  const findings = async (...args: string[]) => {
    const output = parseJsonOutput((await doctor(sandbox, "--json", "--skip=northd-behind", ...args)).stdout);
    if (typeof output !== "object" || output === null || !("findings" in output))
      throw new Error("no output");
    return JSON.stringify(output.findings).match(/IC0\d+(?=","name")/g) ?? [];
  };
  expect(await findings()).toEqual(["IC0204", "IC0303"]);

  const unasked = await doctor(sandbox, "--fix", "-v", "--check=IC0801");
  expect(unasked).toMatchObject({ status: 1, stderr: expect.stringContaining("use --yes") });
  expect(await findings("-v")).toContain("IC0801");
  const fixed = await doctor(sandbox, "--fix", "--yes", "-v", "--check=IC0801");
  expect(fixed).toMatchObject({
    stderr: expect.stringContaining(
      "Applied, but not fully verified:\n  az1: ovn-northd is stopped or paused\n",
    ),
    status: 0,
  });
  expect(fixed.stdout).toContain("No errors or warnings.");

  const mute = (...args: string[]) =>
    runProgram([...OVN_IC_COMMAND, "doctor", ...args], { ...process.env, ...sandbox.env });
  expect(await mute("mute", "switch-unused=ts1", "--for=2h")).toMatchObject({ status: 0, stderr: "" });
  expect(await findings()).toEqual(["IC0204"]);
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts2"]);
  expect(await findings()).toEqual(["IC0204", "IC0303"]);
  expect(await mute("unmute", "IC0303=ts1")).toMatchObject({
    status: 0,
    stdout: "Removed the mute for IC0303=ts1.\n",
    stderr: "",
  });
  expect(await findings()).toEqual(["IC0204", "IC0303", "IC0303"]);
  expect(await mute("mute", "IC0303:ts2")).toMatchObject({ status: 0, stderr: "" });
  expect(await findings()).toEqual(["IC0204", "IC0303"]);
  expect(await mute("unmute", "IC0303:ts2")).toMatchObject({ status: 0, stderr: "" });
  expect((await mute("unmute", "IC0303:ts2")).stderr).toContain("no matching mute for IC0303:ts2 in");
  expect(await mute("mute", "IC0655:az1/lr1")).toMatchObject({ status: 0, stderr: "" });
  expect(await mute("mute", "IC0801")).toMatchObject({
    status: 1,
    stderr: "ovn-icctl doctor mute: nothing to mute: no current finding matches IC0801\n",
  });
});

test("--fix skips a mislabelled zone, fixes the other zone, and prints one JSON document", async () => {
  const sandbox = await startTwoSyncedZones();
  const az2 = sandbox.azs.get("az2");
  if (az2 === undefined) throw new Error("there is no az2");
  const stale = "chassis-add old geneve 10.255.0.9 -- set Chassis old other_config:is-remote=true";
  await misconfigure(sandbox, [
    ["IC0702", "az1", "ovn-sbctl", stale],
    ["IC0702", "az2", "ovn-sbctl", stale],
    ["IC0301", "az2", "ovn-nbctl", "create Logical_Switch name=ts1"],
  ]);
  const listStale = () =>
    Promise.all(
      ["az1", "az2"].map(async (zone) =>
        (
          await sandbox.run("ovn-sbctl", ["--bare", "--columns=name", "find", "Chassis", "name=old"], zone)
        ).trim(),
      ),
    );
  const config = join(createTempDirectory(), "config.toml");
  const original = readFileSync(sandbox.env["OVN_IC_CONFIG"] ?? "", "utf8");
  writeFileSync(config, original.replace('zones."az1"', 'zones."east"'));
  // The environment variables point to az2's databases. The fix for az1 must not be applied to those
  // databases.
  const fix = (...args: string[]) =>
    runProgram([...OVN_IC_COMMAND, "doctor", "--fix", "--check=IC0702,IC0301", ...args], {
      ...process.env,
      ...sandbox.env,
      ...getZoneEnv(az2),
    });

  const plan = join(createTempDirectory(), "plan.json");
  expect(await fix("--dry-run")).toMatchObject({ status: 2, stderr: "" });
  expect(await listStale()).toEqual(["old", "old"]);

  const partial = await fix("--config", config, "--yes", "--json");
  expect(partial.status).toBe(1);
  expect(partial.stderr).toMatch(/az1: not fixing IC0702 .*zone east is configured at/s);
  expect(parseJsonOutput(partial.stdout)).toMatchObject({
    change: { status: "applied", steps: [{ zone: "az2", written: true }] },
    findings: [{ code: "IC0301" }, { code: "IC0702", zone: "az1" }],
  });
  expect(await listStale()).toEqual(["old", ""]);

  expect(await fix("--dry-run", "--out", plan)).toMatchObject({
    status: 2,
    stderr: expect.stringMatching(/^Saved the plan to .*\n$/),
  });
  const rest = await fix("--plan", plan);
  expect(rest).toMatchObject({ status: 0, stderr: "" });
  expect(rest.stdout).toMatch(/IC0301 switch-name-conflict.*--fix left 1 finding for manual action\.\n$/s);
  expect(await listStale()).toEqual(["", ""]);
});

test("--fix assigns a gateway and deletes unused rows", async () => {
  const sandbox = await startTwoSyncedZones({ schemas: writeNewestSchemas() });
  const unused = [
    ...MISCONFIGURATIONS.filter(([code]) => code.startsWith("IC07")),
    ...LEFTOVER_MISCONFIGURATIONS,
  ];
  await misconfigure(sandbox, unused);
  const checks = `--check=IC0403,${unused.map(([code]) => code).join()}`;
  const { stdout } = await doctor(sandbox, "--fix", "--yes", "--json");
  expect(parseJsonOutput(stdout)).toMatchObject({ change: { status: "applied" } });
  expect(parseJsonOutput((await doctor(sandbox, checks, "--json")).stdout)).toMatchObject({ findings: [] });
  expect(await sandbox.run("ovn-nbctl", ["lrp-get-gateway-chassis", "lr1-ts1"], "az2")).toMatch(
    /^lr1-ts1-gw2 +20/,
  );
});

test("a check's help page needs no database, and an unknown check is an error", async () => {
  const run = (...args: string[]) =>
    runProgram([...OVN_IC_COMMAND, "doctor", ...args], { PATH: process.env["PATH"] });
  const page = await run("--explain", "gateway-missing");
  expect(page).toMatchObject({ status: 0, stderr: "" });
  expect(page.stdout).toMatch(/^IC0101 gateway-missing\n\n {2}A zone has no interconnection gateway/);
  const none = await run("--check", "IC9999");
  expect(none).toMatchObject({ status: 1, stdout: "" });
  expect(none.stderr).toMatch(/unknown check "IC9999": expected a code \(IC0101\), a name/);
});

test("doctor reports an error after a transit switch is deleted, and suggests reattaching the routers", async () => {
  const sandbox = await startTwoSyncedZones();
  const syncZones = async () => {
    for (const zone of ["az1", "az2"]) await syncOnce(sandbox, zone);
  };
  for (const [i, zone] of ["az1", "az2"].entries())
    await sandbox.run("ovn-nbctl", ["lrp-set-gateway-chassis", "lr1-ts1", `gw${i + 1}`], zone);
  await syncAndClaimPorts(sandbox);
  for (const command of ["ts-del", "ts-add"]) {
    await sandbox.run("ovn-ic-nbctl", [command, "ts1"]);
    await syncZones();
    const { stdout, status } = await doctor(sandbox);
    expect(stdout, command).toContain("error IC0414 ");
    expect(stdout, command).not.toContain("ts-del");
    expect(stdout, command).toContain(
      `--router-port lr1-ts1 az1/lr1 ${command === "ts-add" ? "ts1" : "<SWITCH>"} `,
    );
    expect(stdout.includes("lrp-del lr1-ts1"), command).toBe(command === "ts-del");
    expect(status, command).toBe(2);
  }
});
