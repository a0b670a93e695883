import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { programShellCommand } from "#test/harness/programs/built-programs";
import { createTempDirectory, runOvnIc } from "#test/harness/programs/ic-daemon";
import { runOnTerminal } from "#test/harness/programs/terminal";
import { claimGatewayPorts } from "#test/harness/zones/gateway-claims";
import { listLearnedRoutes, selectRows, startTestSandbox, startTwoZones } from "#test/harness/zones/zones";

const MANIFEST = `version: 1
transit_switches:
  ts2: { other_config: { subnet: 169.254.2.0/24 } }
  ts3:
zones:
  az1:
    options: { ic-route-adv: true, ic-route-learn: true, ic-route-denylist: 192.0.2.0/24 }
    routers:
      lr1:
        transit_switches:
          ts2: { networks: [169.254.2.1/24], gateway_chassis: { gw1: 5 } }
  az2:
    options: { ic-route-adv: true, ic-route-learn: true }
    routers:
      lr1:
        transit_switches:
          ts2: { networks: [169.254.2.2/24] }
`;

/** The result of adding a gateway port. No ovn-controller runs in these tests, so no chassis claims the port. */
const APPLIED_UNCLAIMED = {
  status: 0,
  stderr: expect.stringMatching(
    /^Applied, but not fully verified:\n {2}az1: gateway gw\d has not claimed port /,
  ),
};

/**
 * Starts two zones and returns a function that applies a manifest. The caller omits the manifest's version
 * line.
 */
async function startWithApply() {
  const zones = await startTwoZones();
  const directory = createTempDirectory();
  let count = 0;
  const apply = (text: string, ...args: string[]) => {
    const file = join(directory, `${count++}.yaml`);
    writeFileSync(file, `version: 1\n${text}\n`);
    return runOvnIc(zones.sandbox, "apply", file, ...args);
  };
  return { ...zones, apply };
}

test("apply creates a manifest's resources, detects drift and prunes removed entries", async () => {
  const { sandbox, nbctl, sbctl } = await startTwoZones();
  const file = join(createTempDirectory(), "ic.yaml");
  writeFileSync(file, MANIFEST);
  // Claim the new ports, as ovn-controller would.
  const claims = [1, 2].map(async (n) => {
    await sbctl(`az${n}`, "wait-until", "Port_Binding", "cr-lrp-lr1-ts2");
    await sbctl(`az${n}`, "lsp-bind", "cr-lrp-lr1-ts2", `gw${n}`);
  });
  expect(await runOvnIc(sandbox, "apply", file, "--yes")).toMatchObject({ status: 0, stderr: "" });
  await Promise.all(claims);
  expect(await selectRows(sandbox, "ic.sb", "Port_Binding", "logical_port")).toEqual(
    expect.arrayContaining([["lsp-ts2-az1-lr1"], ["lsp-ts2-az2-lr1"]]),
  );
  expect(await selectRows(sandbox, "az2.nb", "Gateway_Chassis", "chassis_name")).toEqual([["gw2"]]);
  const check = () => runOvnIc(sandbox, "apply", file, "--dry-run");
  expect(await check()).toEqual({ stdout: "No changes.\n", stderr: "", status: 0 });
  const older = join(createTempDirectory(), "older.yaml");
  writeFileSync(older, "version: 1\ntransit_switches: { ts3: }\n");
  const stderr =
    "warning: transit switch ts2 and 2 ports are no longer in the manifest\n    hint: use --prune to delete them\n";
  expect(await runOvnIc(sandbox, "apply", older, "--dry-run", "--prune")).toMatchObject({
    stdout: expect.stringContaining("- transit switch ts2"),
    status: 2,
  });
  expect(await runOvnIc(sandbox, "apply", older, "--yes")).toEqual({
    stdout: "No changes.\n",
    stderr,
    status: 0,
  });
  expect((await runOvnIc(sandbox, "apply", "--plan=plan.json")).stderr).toContain("argument 'MANIFEST'");
  await nbctl("az2", "lrp-del", "lrp-lr1-ts2");
  expect(await check()).toMatchObject({
    stdout: expect.stringContaining("+ port lrp-lr1-ts2"),
    status: 2,
  });
  writeFileSync(file, "version: 1\n");
  expect(await runOvnIc(sandbox, "apply", file, "--prune", "--yes")).toMatchObject({ status: 0, stderr: "" });
  expect(await sandbox.run("ovn-ic-nbctl", ["ts-list"])).toMatch(/^\S+ \(ts1\)\n$/);
});

test("export --out-dir writes a directory that can be adopted, and never replaces it", async () => {
  const { sandbox } = await startTwoZones();
  const directory = join(createTempDirectory(), "tenants");
  const run = (...args: string[]) => runOvnIc(sandbox, ...args);
  expect(await run("export", "--out-dir", directory)).toEqual({
    stdout: `${directory}/global.yaml\n${directory}/ts1.yaml\n`,
    stderr: "",
    status: 0,
  });
  expect(await run("apply", directory, "--adopt", "--yes")).toMatchObject({ status: 0 });
  expect(await run("apply", directory, "--prune", "--dry-run")).toMatchObject({ stderr: "", status: 0 });
  expect(await run("export", "--out-dir", directory)).toMatchObject({ stdout: "", status: 1 });
});

test("apply keeps unmanaged resources and their transit switch", async () => {
  const { sandbox, nbctl } = await startTwoZones();
  const file = join(createTempDirectory(), "ic.yaml");
  const apply = (text: string, ...args: string[]) => {
    writeFileSync(file, text);
    return runOvnIc(sandbox, "apply", file, ...args);
  };
  const port = "{ networks: [169.254.2.1/24], ha_chassis_group: edge }";
  const manifest = `version: 1
transit_switches: { ts2: }
zones: { az1: { ha_chassis_groups: { edge: { gw1: 5 } }, routers: { lr1: { transit_switches: { ts2: ${port} } } } } }
`;
  expect(await apply(manifest, "--yes")).toMatchObject(APPLIED_UNCLAIMED);
  await nbctl("az1", "lr-add", "own");
  expect(await runOvnIc(sandbox, "attach", "az1/own", "ts2", "--yes")).toMatchObject({ status: 0 });
  const nothing = "version: 1\n";
  expect(await apply(nothing, "--prune", "--yes")).toMatchObject({
    stderr: expect.stringContaining("az1: ts2 would be deleted, but port lsp-ts2-az1-own is still attached"),
    status: 1,
  });
  expect(await runOvnIc(sandbox, "detach", "az1/own", "ts2", "--yes")).toMatchObject({ status: 0 });
  expect(await apply(nothing, "--prune", "--yes")).toMatchObject({ status: 0, stderr: "" });
  expect(await apply(nothing, "--prune", "--dry-run")).toEqual({
    stdout: "No changes.\n",
    stderr: "",
    status: 0,
  });
  expect(await selectRows(sandbox, "az1.nb", "HA_Chassis_Group", "name")).toEqual([]);
});

test("export prints the current state, and manifest errors include their location", async () => {
  const { sandbox } = await startTwoZones();
  const directory = createTempDirectory();
  const exported = await runOvnIc(sandbox, "export");
  const file = join(directory, "all.yaml");
  writeFileSync(file, exported.stdout);
  expect(await runOvnIc(sandbox, "apply", file, "--dry-run")).toEqual({
    stdout: "No changes.\n",
    stderr: expect.stringMatching(/^warning: .* not owned by any manifest.*\n +hint: .*\n$/),
    status: 0,
  });
  const wrong = join(directory, "wrong.yaml");
  writeFileSync(wrong, "version: 1\ntransit_switches:\n  ts1: { subnet: 1 }\n");
  expect(await runOvnIc(sandbox, "apply", wrong)).toEqual({
    stdout: "",
    stderr: `ovn-icctl apply: ${wrong}:3:10: transit_switches.ts1: unknown key "subnet"\n`,
    status: 1,
  });
  writeFileSync(wrong, "what is this?\n");
  expect((await runOvnIc(sandbox, "apply", wrong)).stderr).toBe(
    `ovn-icctl apply: ${wrong}:1:1: must be a mapping (see \`ovn-icctl export\` for an example)\n`,
  );
});

test("of two concurrent applies, only one makes changes", async () => {
  const { sandbox } = await startTwoZones();
  const file = join(createTempDirectory(), "ic.yaml");
  writeFileSync(
    file,
    "version: 1\ntransit_switches: { ts5: , ts6: }\nzones:\n  az1: { options: { ic-route-adv: true, ic-route-learn: true, ic-route-denylist: 192.0.2.0/24 } }\n",
  );
  const both = await Promise.all([1, 2].map(() => runOvnIc(sandbox, "apply", file, "--yes")));
  expect(both.map(({ status }) => status)).toEqual([0, 0]);
  expect((await sandbox.run("ovn-ic-nbctl", ["ts-list"])).match(/ts[156]/g)?.sort()).toEqual([
    "ts1",
    "ts5",
    "ts6",
  ]);
  expect(await runOvnIc(sandbox, "apply", file, "--dry-run")).toEqual({
    stdout: "No changes.\n",
    stderr: "",
    status: 0,
  });
});

test("removing a filter from the manifest restores the routes without --prune", async () => {
  const { sandbox, nbctl, apply } = await startWithApply();
  const filtered = "zones: { az1: { options: { ic-route-denylist: [10.0.2.0/24, 192.0.2.0/24] } } }";
  expect(await apply(filtered, "--yes")).toMatchObject({ status: 0 });
  expect(await listLearnedRoutes(sandbox, "az1")).toEqual([]);
  expect(await apply("name: other", "--prune", "--dry-run")).toEqual({
    stdout: "No changes.\n",
    stderr: expect.stringMatching(/^warning: manifest "other" owns no .*\n +hint: .*\n$/),
    status: 0,
  });
  expect(await apply("", "--yes")).toMatchObject({ status: 0 });
  expect(await listLearnedRoutes(sandbox, "az1")).toEqual(["10.0.2.1/24 169.254.100.2"]);

  await nbctl("az1", "set", "Logical_Router_Port", "lr1-ts1", "options:ic-route-tag=manual");
  const port = (options: string) =>
    `zones: { az1: { options: { ic-route-adv: true, ic-route-learn: true }, routers: { lr1: { transit_switches: { ts1: { gateway_chassis: {}, options: ${options} } } } } } }`;
  expect(await apply(port("{}"), "--dry-run")).toEqual({
    stdout: "No changes.\n",
    stderr: expect.stringMatching(
      /^warning: az1: ic-route-tag=manual on port lr1-ts1 is not in the manifest\nwarning: .* not owned by any manifest/,
    ),
    status: 0,
  });
  expect(await apply(port("{ ic-route-tag: 010, 010: 5 }"), "--yes")).toMatchObject({ status: 0 });
  expect(await nbctl("az1", "get", "Logical_Router_Port", "lr1-ts1", "options")).toBe(
    '{"010"="5", ic-route-tag="010"}\n',
  );
});

test("apply keeps a zone drained, and export omits the drain and address allocations", async () => {
  const { sandbox, nbctl, settled, apply } = await startWithApply();
  // An empty plan reports the errors of its ports, such as a missing gateway.
  for (const n of [1, 2]) {
    await nbctl(`az${n}`, "--wait=sb", "lrp-set-gateway-chassis", "lr1-ts1", `gw${n}`);
    await claimGatewayPorts(sandbox, `az${n}`, `gw${n}`);
  }
  await settled();
  const getAdvertise = () => nbctl("az1", "get", "NB_Global", ".", "options:ic-route-adv");
  const before = (await runOvnIc(sandbox, "export")).stdout;
  const allocations = ["incus-allocation-az9=169.254.100.9", '"ovn-ic-address:169.254.100.8/24"=az9/lr1'];
  await sandbox.run("ovn-ic-nbctl", [
    "set",
    "Transit_Switch",
    "ts1",
    ...allocations.map((pair) => `external_ids:${pair}`),
  ]);
  expect(await runOvnIc(sandbox, "az", "drain", "az1", "--yes")).toMatchObject({ status: 0 });
  expect((await runOvnIc(sandbox, "export")).stdout).toBe(before);
  expect(await apply(before.replace("version: 1\n", ""), "--yes")).toMatchObject({
    stdout: "No changes.\n",
    stderr: expect.stringContaining("az1: the zone stays drained"),
    status: 0,
  });
  expect(await getAdvertise()).toBe('"false"\n');
});

test("apply refuses invalid addresses, gateways, options and names", { timeout: 300_000 }, async () => {
  const { sandbox, apply } = await startWithApply();
  const router = (zone: string, spec: string) => `${zone}: { routers: { lr1: ${spec} } }`;
  const newPort = (zone: string, spec: string) => router(zone, `{ transit_switches: { ts2: { ${spec} } } }`);
  const zones = (...specs: string[]) => `transit_switches: { ts2: }\nzones: { ${specs.join(", ")} }`;
  const port = (spec: string) => zones(router("az1", `{ transit_switches: { ts1: { ${spec} } } }`));
  const address = "networks: [169.254.2.1/24]";
  const cases: [manifest: string, error: string][] = [
    [port("networks: [169.254.100.2/24]"), "both have 169.254.100.2"],
    [zones(newPort("az1", address), newPort("az2", address)), "(IC0408:"],
    [port("networks: [169.254.100.1/33]"), "is not a valid address"],
    [zones(newPort("az1", "networks: [10.0.1.9/24]")), "overlaps the network of port lr1-ls1"],
    [port("networks: [169.254.100.255/24]"), "is a broadcast address"],
    [port("mac: '00:00:00:00:00:00'"), "is all zeros"],
    [port("gateway_chassis: { nowhere: 1 }"), "nowhere"],
    [port("gateway_chassis: { gw2: 1 }"), "gw2"],
    [port("options: { ic-route-filter-adv: 10.0.0.0/33 }"), "has no valid prefix"],
    [zones("az1: { options: { ic-route-denylist: [10.0.0.0/33] } }"), "is not a valid prefix"],
    [zones("az1: { options: { ic-rotue-adv: true } }"), "unknown option ic-rotue-adv"],
    [
      zones(router("az1", "{ options: { ic-route-filtr-adv: 10.0.0.0/8 } }")),
      "unknown option ic-route-filtr-adv",
    ],
    [zones(router("az1", "{ options: { ic-route-denylist: 10.0.0.0/8 } }")), "applies only to NB_Global"],
    [port("options: { ic-route-tga: blue }"), "unknown option ic-route-tga"],
    [port("options: { route-table: blue }"), 'did you mean "route_table"?'],
    ["options: { vxlan-mode: true }", 'did you mean "vxlan_mode"?'],
    ["options: { ic-route-adv: true }", "has no effect on IC_NB_Global"],
    ["transit_switches: { ts1: { other_config: { subnets: 10.9.0.0/24 } } }", 'did you mean "subnet"?'],
    [port("options: { ic-route-filter-adv: [] }"), "must not be an empty list"],
    ...[
      'ic-route-filter-learn: ""',
      'ic-route-filter-adv: [""]',
      'ic-route-deny-learn: "10.0.0.0/8,"',
      'ic-route-tag: " "',
      'ic-route-learn-tag-rules: "allow:"',
    ].map((option): [string, string] => [port(`options: { ${option} }`), "has no empty entry; use null"]),
    [zones("az1: { options: { ic-encap-filter: '' } }"), "has no empty entry; use null"],
    [port("options: { ic-route-filter-learn: }"), 'key "ic-route-filter-learn" has no value'],
    [port("options: { ic-route-filter-learn: 10.9.0.0/16,10.0.2.0/24 }"), 'key "10.0.2.0/24" has no value'],
    [port("network: []"), 'did you mean "networks"?'],
    [zones("az11: "), 'did you mean "az1"?'],
    [zones("az1: { routers: { lr11: } }"), 'unknown router "lr11" in zone az1 hint: did you mean "lr1"?'],
    [zones(router("az1", "{ transit_switches: { ts11: } }")), 'did you mean "ts1"?'],
  ];
  const before = (await runOvnIc(sandbox, "export")).stdout;
  for (const [manifest, error] of cases) {
    const { status, stderr } = await apply(manifest, "--yes");
    const errors = stderr.replace(/\s+/g, " ").replace(/^warning: .*?(?=error: )/, "");
    expect.soft({ status, errors }, manifest).toEqual({ status: 1, errors: expect.stringContaining(error) });
  }
  expect((await runOvnIc(sandbox, "export")).stdout).toBe(before);
});

test("export omits an empty filter, and null removes a filter", async () => {
  const { sandbox, nbctl, apply } = await startWithApply();
  await nbctl(
    "az1",
    "set",
    "Logical_Router",
    "lr1",
    'options:ic-route-filter-adv=""',
    "options:ic-route-filter-learn=10.0.0.0/8",
  );
  const listFilters = async () => (await runOvnIc(sandbox, "export")).stdout.match(/ic-route-filter-\w+/g);
  expect(await listFilters()).toEqual(["ic-route-filter-learn"]);
  const manifest = "zones: { az1: { routers: { lr1: { options: { ic-route-filter-learn: null } } } } }";
  expect(await apply(manifest, "--yes")).toMatchObject({ status: 0 });
  // Applying an export without the key would restore the filter.
  expect((await runOvnIc(sandbox, "export")).stdout.match(/ic-route-filter-.*/g)).toEqual([
    "ic-route-filter-learn: null",
  ]);
});

test("export omits and names secrets, and apply removes one only for null", async () => {
  const { sandbox, apply } = await startWithApply();
  const declare = (keys: string) => `transit_switches: { ts1: { external_ids: { ${keys} } } }`;
  const read = () => sandbox.run("ovn-ic-nbctl", ["get", "Transit_Switch", "ts1", "external_ids"]);
  const keys = 'api_password: hunter2, hook: "https://user:hunter3@host", wiki: "https://host"';
  expect(await apply(`${declare(keys)}\noptions: { token: hunter4 }`, "--yes")).toMatchObject({ status: 0 });
  const { stdout, stderr, status } = await runOvnIc(sandbox, "export");
  expect(status).toBe(0);
  expect(stdout + stderr).not.toContain("hunter");
  expect(stdout).toContain("wiki: https://host");
  expect(stderr.match(/\w+(\.\w+)+/g)).toEqual([
    "options.token",
    "transit_switches.ts1.external_ids.api_password",
    "transit_switches.ts1.external_ids.hook",
  ]);
  expect(await apply(stdout.replace("version: 1\n", ""), "--prune", "--dry-run")).toMatchObject({
    status: 0,
  });

  for (const [manifest = "", ...options] of [
    [declare("api_password: hunter5, hook: null")],
    [declare("api_password: null, hook: null"), "--json"],
    [`transit_switches: { ts2: { external_ids: { ${keys} } }, ts1: }`],
  ]) {
    const plan = await apply(manifest, "--dry-run", ...options);
    expect(plan.stdout).toContain("https://user:<redacted>@host");
    expect(plan.stdout + plan.stderr).not.toContain("hunter");
  }
  expect(await apply(declare("api_password: null"), "--yes")).toMatchObject({ status: 0 });
  expect(await read()).toContain("hunter3");
  expect(await read()).not.toMatch(/hunter2|wiki/);
  // An offboarded manifest gives up the secret, so that its name owns nothing.
  expect(await apply("", "--prune", "--yes")).toMatchObject({ status: 0 });
  expect(await read()).toBe('{hook="https://user:hunter3@host"}\n');
  expect(await sandbox.run("ovn-ic-nbctl", ["list", "IC_NB_Global"])).not.toContain("ovn-ic-apply");
  expect(await apply(declare("hook: null"), "--yes")).toMatchObject({ status: 0 });
  expect(await read()).not.toContain("hunter3");
});

test("apply --prune keeps a transit switch that is in use when IC-SB has lost its ports", async () => {
  const { sandbox, az1, az2, apply } = await startWithApply();
  expect(await apply("transit_switches: { ts2: }", "--yes")).toMatchObject({ status: 0 });
  expect(await runOvnIc(sandbox, "attach", "az1/lr1", "ts2", "--yes")).toMatchObject({ status: 0 });
  await Promise.all([az1.close(), az2.close()]);
  await sandbox.run("ovn-ic-sbctl", ["--all", "destroy", "Port_Binding"]);
  expect(await apply("", "--prune", "--yes")).toMatchObject({
    stderr: expect.stringContaining("ts2 would be deleted"),
    status: 1,
  });
});

test("apply restores an exported port with six gateways without replanning", async () => {
  const { sandbox, sbctl, settled, apply } = await startWithApply();
  for (const n of [3, 4, 5, 6, 7])
    await sbctl(
      "az1",
      "chassis-add",
      `gw${n}`,
      "geneve",
      `10.255.0.${n}`,
      "--",
      "set",
      "Chassis",
      `gw${n}`,
      "other_config:is-interconn=true",
    );
  await settled();
  const manifest = "zones: { az1: { routers: { lr1: { transit_switches: { ts1: } } } } }";
  expect(await apply(manifest, "--adopt", "--yes")).toMatchObject(APPLIED_UNCLAIMED);
  const exported = (await runOvnIc(sandbox, "export")).stdout.replace("version: 1\n", "");
  expect(await runOvnIc(sandbox, "detach", "az1/lr1", "ts1", "--yes")).toMatchObject({ status: 0 });
  // The port of az2 has no gateway, so the restored paths are broken from the start.
  expect(await apply(exported, "--adopt", "--yes")).toMatchObject({
    status: 0,
    stderr: expect.stringMatching(
      /^warning: az2: .* \(IC0403\)\nApplied, but not fully verified:\n {2}az1: gateway gw\d has not claimed port /,
    ),
  });
  expect(await selectRows(sandbox, "az1.nb", "Gateway_Chassis", "chassis_name")).toHaveLength(6);
});

test("export escapes control characters on a terminal", async () => {
  const sandbox = await startTestSandbox({ azs: ["az1"], northd: false });
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "a\u009b2J\u202ez"]);
  const output = await runOnTerminal(`${programShellCommand("ovn-ic")} export`, {
    ...process.env,
    ...sandbox.env,
  });
  expect(output).toContain("a\\u009b2J\\u202ez");
});
