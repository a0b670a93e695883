import { join } from "node:path";
import { expect, test } from "vitest";
import { formatGatewayDrainOption } from "#core/model/index";
import { joinCtlCommands } from "#test/harness/command-line";
import { parseJsonOutput } from "#test/harness/json-output";
import { createTempDirectory, runOvnIc } from "#test/harness/programs/ic-daemon";
import { waitUntil } from "#test/harness/wait";
import { claimGatewayPorts } from "#test/harness/zones/gateway-claims";
import { selectRows, startTwoZones } from "#test/harness/zones/zones";

test("gateway list and status follow a port from unclaimed to redundant to drained", async () => {
  const { sandbox, settled, nbctl, sbctl } = await startTwoZones();
  const list = (...args: string[]) => runOvnIc(sandbox, "gateway", "list", "--zone=az1", ...args);
  for (const [i, name] of ["gwa", "gwb"].entries())
    await sbctl(
      "az1",
      ...joinCtlCommands(
        `chassis-add ${name} geneve 192.0.2.${i + 1}`,
        `set Chassis ${name} hostname=host-${name} other_config:is-interconn=true`,
      ),
    );
  await nbctl(
    "az1",
    ...joinCtlCommands("lrp-set-gateway-chassis lr1-ts1 gwa 5", "lrp-set-gateway-chassis lr1-ts1 gwb 10"),
  );
  await settled();
  expect(await list()).toMatchObject({
    status: 2,
    stdout: expect.stringMatching(/^1 of 1 transit port is down\.\n[\s\S]*DOWN \(not claimed by any/),
  });

  await claimGatewayPorts(sandbox, "az1", "gwb");
  await waitUntil(
    async () => (await selectRows(sandbox, "ic.sb", "Port_Binding", "gateway")).flat().includes("gwb"),
    "IC-SB has the gateway",
  );
  expect(await list("--fail-on=warning")).toMatchObject({
    status: 0,
    stdout: expect.stringContaining("lr1-ts1 on ts1: not in use"),
  });

  await nbctl(
    "az1",
    "--wait=sb",
    ...joinCtlCommands(
      "ls-add vms",
      "lsp-add vms vm",
      "lrp-add lr1 lr1-vms aa:aa:aa:aa:77:01 10.77.0.1/24",
      "lsp-add vms vms-lr1",
      "set Logical_Switch_Port vms-lr1 type=router addresses=router options:router-port=lr1-vms",
    ),
  );
  await sbctl("az1", "lsp-bind", "vm", "gwa");
  await settled();
  expect((await list()).stdout).toContain("no failover (the port needs a third gateway");
  expect(await runOvnIc(sandbox, "gateway", "drain", "gwb", "--dry-run")).toMatchObject({
    status: 2,
    stderr: expect.stringContaining(
      "warning: az1: the loss of gwb will still stop the traffic of port lr1-ts1",
    ),
  });

  await sbctl(
    "az1",
    ...joinCtlCommands("chassis-add hv geneve 192.0.2.9", "lsp-unbind vm", "lsp-bind vm hv"),
  );
  await settled();
  const live = await list("--fail-on=warning");
  expect(live.status).toBe(0);
  expect(live.stdout).toMatch(/^1 transit port can fail over\.\n/);
  expect(live.stdout).toContain(`\
gwb in zone az1
  host     host-gwb
  encap    geneve 192.0.2.2
  state    in service (ovn-controller not tested)
  active   lr1-ts1 on ts1: can fail over to gwa
`);

  await nbctl("az1", "lrp-set-gateway-chassis", "lr1-ts1", "gwa", "20");
  expect(parseJsonOutput((await list("--json")).stdout)).toMatchObject({
    ports: [{ name: "lr1-ts1", active: "gwb", standby: [], state: "no-failover" }],
  });

  const records = ["gwa", "gwb"].map((name) => `options:${formatGatewayDrainOption(name)}=true`);
  await nbctl("az1", "set", "NB_Global", ".", ...records.slice(0, 1));
  const file = join(createTempDirectory(), "drained.snap");
  await runOvnIc(sandbox, "snapshot", "save", file);
  expect(parseJsonOutput((await list("--from", file, "--json")).stdout)).toMatchObject({
    gateways: expect.arrayContaining([expect.objectContaining({ name: "gwa", drain: "reverted" })]),
    ports: [{ name: "lr1-ts1", active: "gwb", standby: ["gwa"], state: "no-failover" }],
  });
  expect(parseJsonOutput((await runOvnIc(sandbox, "status", "--zone=az1", "--json")).stdout)).toMatchObject({
    zones: [{ drainedGateways: [{ name: "gwa", state: "reverted", ports: ["lr1-ts1"] }] }],
  });

  await nbctl("az1", "set", "NB_Global", ".", ...records);
  expect((await runOvnIc(sandbox, "status")).stdout).toContain(
    "Gateway gwa in az1 is drained.\nGateway gwb in az1 is drained, but still active: no other gateway took over.\n",
  );
});
