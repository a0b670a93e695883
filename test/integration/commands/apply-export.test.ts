import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { createTempDirectory, runOvnIc } from "#test/harness/programs/ic-daemon";
import { selectRows, startTwoZones } from "#test/harness/zones/zones";

const MANIFEST = `version: 1
transit_switches:
  ts2: { other_config: { subnet: 169.254.2.0/24 } }
  ts3:
zones:
  az1:
    options: { ic-route-denylist: 192.0.2.0/24 }
    routers:
      lr1:
        transit_switches:
          ts2: { networks: [169.254.2.1/24], gateway_chassis: { gw1: 5 } }
  az2:
    routers:
      lr1:
        transit_switches:
          ts2: { networks: [169.254.2.2/24], switch_port: lsp-ts2-az2, gateway_chassis: { gw2: 5 } }
`;

test("apply creates a manifest's resources, detects drift and prunes removed entries", async () => {
  const { sandbox, nbctl } = await startTwoZones();
  const file = join(createTempDirectory(), "ic.yaml");
  writeFileSync(file, MANIFEST);
  expect(await runOvnIc(sandbox, "apply", file, "--yes")).toMatchObject({ status: 0, stderr: "" });
  const check = () => runOvnIc(sandbox, "apply", file, "--check");
  expect(await check()).toEqual({ stdout: "", stderr: "", status: 0 });
  await nbctl("az2", "lrp-del", "lrp-lr1-ts2");
  expect(await check()).toMatchObject({
    stdout: expect.stringContaining("az2: Logical_Router_Port lrp-lr1-ts2 is missing\n"),
    status: 2,
  });
  writeFileSync(file, "version: 1\nzones: { az1: , az2: }\n");
  expect(await runOvnIc(sandbox, "apply", file, "--prune", "--yes")).toMatchObject({ status: 0, stderr: "" });
  expect(await sandbox.run("ovn-ic-nbctl", ["ts-list"])).toMatch(/^\S+ \(ts1\)\n$/);
});

test("apply keeps unmanaged resources and their transit switch", async () => {
  const { sandbox, nbctl } = await startTwoZones();
  const file = join(createTempDirectory(), "ic.yaml");
  const apply = (text: string, ...args: string[]) => {
    writeFileSync(file, text);
    return runOvnIc(sandbox, "apply", file, ...args);
  };
  const port = "{ networks: [169.254.2.1/24], ha_chassis_group: edge }";
  const made = `version: 1
transit_switches: { ts2: }
zones: { az1: { ha_chassis_groups: { edge: { gw1: 5 } }, routers: { lr1: { transit_switches: { ts2: ${port} } } } } }
`;
  expect(await apply(made, "--yes")).toMatchObject({ status: 0, stderr: "" });
  await nbctl("az1", "lr-add", "own");
  expect(await runOvnIc(sandbox, "attach", "az1/own", "ts2", "--yes")).toMatchObject({ status: 0 });
  const nothing = "version: 1\nzones: { az1: }\n";
  expect(await apply(nothing, "--prune", "--yes")).toEqual({
    stdout: "",
    stderr:
      "ovn-icctl apply: cannot prune ts2: router own of zone az1 is still attached; run ovn-icctl detach first\n",
    status: 1,
  });
  expect(await runOvnIc(sandbox, "detach", "az1/own", "ts2", "--yes")).toMatchObject({ status: 0 });
  expect(await apply(nothing, "--prune", "--yes")).toMatchObject({ status: 0, stderr: "" });
  expect(await apply(nothing, "--prune", "--check")).toEqual({ stdout: "", stderr: "", status: 0 });
  expect(await selectRows(sandbox, "az1.nb", "HA_Chassis_Group", "name")).toEqual([]);
});

test("export prints the current state, and manifest errors include their location", async () => {
  const { sandbox } = await startTwoZones();
  const directory = createTempDirectory();
  const exported = await runOvnIc(sandbox, "export");
  const file = join(directory, "all.yaml");
  writeFileSync(file, exported.stdout);
  expect(await runOvnIc(sandbox, "apply", file, "--check")).toEqual({
    stdout: "",
    stderr: "",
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
    "version: 1\ntransit_switches: { ts5: , ts6: }\nzones:\n  az1: { options: { ic-route-denylist: 192.0.2.0/24 } }\n",
  );
  const both = await Promise.all([1, 2].map(() => runOvnIc(sandbox, "apply", file, "--yes")));
  expect(both.map(({ status }) => status)).toEqual([0, 0]);
  expect((await sandbox.run("ovn-ic-nbctl", ["ts-list"])).match(/ts[156]/g)?.sort()).toEqual([
    "ts1",
    "ts5",
    "ts6",
  ]);
  expect(await runOvnIc(sandbox, "apply", file, "--check")).toEqual({
    stdout: "",
    stderr: "",
    status: 0,
  });
});
