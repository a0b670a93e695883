// Commands accept names in the form in which they are printed: with the zone, as in az1/gw1.

import { expect, test } from "vitest";
import { assignGateways, startDeployment } from "./gateway-deployment.ts";

test("commands accept the names of gateways, ports, routers and switches with their zone", async () => {
  const { run, nbctl, readRemoteGateway } = await startDeployment(...assignGateways({ gw1: 2, gwb: 1 }));
  expect((await run("gateway drain az2/gw1 --yes")).stderr).toContain('unknown gateway "az2/gw1"');
  expect(await run("gateway drain az1/gw1 --yes")).toMatchObject({ stderr: "", status: 0 });
  expect(await readRemoteGateway()).toBe("gwb");
  expect(await run("gateway undrain az1/gw1 --yes")).toMatchObject({ stderr: "", status: 0 });
  const router = `az1/${(await nbctl("az1", "get", "Logical_Router", "lr1", "_uuid")).trim()}`;
  const names = "--router-port=az1/lr1-ts1 --switch-port=az1/ts1-az1 --gateway=az1/gw1:2 --gateway=az1/gwb:1";
  expect(await run(`attach ${router} az1/ts1 ${names} --yes`)).toMatchObject({ stdout: "No changes.\n" });
  expect((await run("detach az1/lr1 az1/ts1 --router-port=az1/lr1-ts1 --dry-run")).stdout).toContain(
    "ts1-az1",
  );
  expect(await run("wait --port=az1/ts1-az1")).toMatchObject({ status: 0 });
  expect((await run("wait --port=az2/ts1-az1", /^wait: .*ts1-az1/)).status).not.toBe(0);
  expect((await run("gateway list --switch=az1/ts1")).stdout).toContain("lr1-ts1 on ts1");
  expect((await run("ipam list az1/ts1")).stdout).toMatch(/^ts1: /);
  expect(await run(`trace ${router} az2/lr1`)).toMatchObject({ stderr: "" });
});

test("--switch=az1/ts1 selects only the switch with that whole name if it exists", async () => {
  const { sandbox, run } = await startDeployment(...assignGateways({ gw1: 1 }));
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "az1/ts1"]);
  const { stdout } = await run("export --switch=az1/ts1");
  expect(stdout).toContain("az1/ts1");
  expect(stdout).not.toContain("lr1");
});
