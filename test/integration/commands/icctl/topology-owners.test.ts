import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parseJsonOutput } from "#test/harness/json-output";
import { createTempDirectory, runOvnIc } from "#test/harness/programs/ic-daemon";
import { startTwoZones } from "#test/harness/zones/zones";

const MANIFEST = `version: 1
name: red
transit_switches: { ts2: { other_config: { subnet: 169.254.2.0/24 } } }
zones: { az1: { routers: { lr1: { transit_switches: { ts2: { gateway_chassis: { gw1: 5 } } } } } } }
`;

test("topology shows the manifest or the platform that owns each switch and port", async () => {
  const { sandbox, sbctl, settled } = await startTwoZones();
  const file = join(createTempDirectory(), "red.yaml");
  writeFileSync(file, MANIFEST);
  const applied = runOvnIc(sandbox, "apply", file, "--yes");
  // Claim the new port, as ovn-controller would.
  await sbctl("az1", "wait-until", "Port_Binding", "cr-lrp-lr1-ts2");
  await sbctl("az1", "lsp-bind", "cr-lrp-lr1-ts2", "gw1");
  expect(await applied).toMatchObject({ status: 0 });
  await sandbox.run("ovn-ic-nbctl", ["set", "Transit_Switch", "ts1", "external_ids:vendor=kube-ovn"]);
  await settled();

  const expectOwner = (name: string, owner: object, portCount: number) =>
    expect.objectContaining({
      name,
      owner,
      ports: Array(portCount).fill(expect.objectContaining({ owner })),
    });
  expect(parseJsonOutput((await runOvnIc(sandbox, "topology", "--json")).stdout)).toMatchObject({
    transits: expect.arrayContaining([
      expectOwner("ts1", { kind: "platform", name: "kube-ovn" }, 2),
      expectOwner("ts2", { kind: "manifest", name: "red" }, 1),
    ]),
  });
  expect((await runOvnIc(sandbox, "topology")).stdout).toMatch(
    /^ts2 .*manifest red\n└─ az1 .* manifest red/m,
  );
});
