// Runs the hints of refused commands on real servers. With equal priorities, gwb would take the port from gw1.
import { expect, test } from "vitest";
import { BIN_DIRECTORY } from "#test/harness/programs/built-programs";
import { runProgram } from "#test/harness/programs/ic-daemon";
import { assignGateways, startDeployment } from "#test/integration/commands/icctl/gateway-deployment";

const assignGroup = (priority: number) => [
  `--id=@member create HA_Chassis chassis_name=gw1 priority=${priority}`,
  "--id=@group create HA_Chassis_Group name=edge ha_chassis=@member",
  "set Logical_Router_Port lr1-ts1 ha_chassis_group=@group",
];
const DRAIN = "gateway drain gw1 --yes";
const ATTACH = "attach az1/lr1 ts1 --gateway gwb:30 --yes";

test.each([
  ["a chassis that does not exist", "typo", assignGroup(10)],
  [
    "a group that another port uses",
    "gwb",
    [...assignGroup(10), "set Logical_Router_Port lr1-ls1 ha_chassis_group=@group"],
  ],
])("a refused attach suggests no change of the group for %s", async (_, chassis, commands) => {
  const { run } = await startDeployment(...commands);
  const { stderr, status } = await run(ATTACH.replace("gwb", chassis));
  expect(status, stderr).toBe(1);
  expect(stderr).not.toContain("ha-chassis-group-add-chassis");
});

test("a drain is refused if the standby lacks the bridge mapping of a VLAN network", async () => {
  const { sbctl, run } = await startDeployment(
    ...assignGateways({ gw1: 20, gwb: 10 }),
    "lsp-add ls1 trunk",
    "set Logical_Switch_Port trunk type=localnet addresses=unknown options:network_name=tenants",
    "set Logical_Router_Port lr1-ls1 options:reside-on-redirect-chassis=true",
  );
  for (const [chassis, network] of Object.entries({ gw1: "tenants", gwb: "public" }))
    await sbctl("az1", "set", "Chassis", chassis, `other_config:ovn-bridge-mappings="${network}:br0"`);
  expect(await run(DRAIN)).toMatchObject({ status: 1, stderr: expect.stringContaining("IC0660") });
});

test.each([
  [DRAIN, "a gateway of priority 0", assignGateways({ gw1: 0 }), "ovn-icctl"],
  [DRAIN, "equal priorities", assignGateways({ gw1: 5, gone: 5 }), "ovn-icctl"],
  [DRAIN, "a group member of priority 0", assignGroup(0), "ovn-nbctl"],
  [ATTACH, "a group member of priority 10", assignGroup(10), "ovn-nbctl"],
])(
  "the hint of the refused `%s` for a port with %s adds a standby, and does not move the port",
  async (refused, _, commands, program) => {
    const { sandbox, run, settled, readPriorities, readRemoteGateway } = await startDeployment(...commands);
    const { stderr, status } = await run(refused);
    expect(status, stderr).toBe(1);
    const [, hint = ""] = new RegExp(`hint: .*?: (${program} .*)`).exec(stderr) ?? [];
    expect(hint, stderr).not.toBe("");

    const script = hint.replace("<CHASSIS>", "gwb").replace(/^ovn-icctl attach/, "$& --yes");
    const env = { ...process.env, ...sandbox.env, PATH: `${BIN_DIRECTORY}:${sandbox.env["PATH"]}` };
    expect(await runProgram(["sh", "-c", script], env), script).toMatchObject({ status: 0 });
    await settled();
    const priorities = await readPriorities(program === "ovn-icctl" ? "Gateway_Chassis" : "HA_Chassis");
    expect(Number(priorities["gwb"])).toBeLessThan(Number(priorities["gw1"]));
    expect(await readRemoteGateway()).toBe("gw1");

    expect(await run(DRAIN)).toMatchObject({ status: 0 });
    expect(await readRemoteGateway()).toBe("gwb");
  },
);
