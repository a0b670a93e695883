// Tests when a configured zone that is lost or decommissioned affects the result of a command or of the library.
import { assert, expect, onTestFinished, test } from "vitest";
import type { DeploymentState } from "#operations/index";
import { computeStatus, openSession, selectDomains } from "#operations/index";
import { startMonitor } from "#test/harness/icctl/monitor";
import { runOvnIc } from "#test/harness/programs/ic-daemon";
import { setGateway, startTwoZones } from "#test/harness/zones/zones";

const LOST_REMOTES = { nb: "unix:/none/nb", sb: "unix:/none/sb" };
const LOST = `--az=az2,nb=${LOST_REMOTES.nb},sb=${LOST_REMOTES.sb}`;

test("a lost zone affects only its own tenants, and none after it is decommissioned", async () => {
  const { sandbox, az2, settled } = await startTwoZones();
  const run = (line: string) => runOvnIc(sandbox, ...line.split(" "));
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts2"]);
  for (const n of [1, 2]) await setGateway(sandbox, `az${n}`, `gw${n}`);
  await settled();
  await az2.close();
  const az1 = sandbox.azs.get("az1");
  assert(az1);
  const zones = { az1: { nb: az1.nb, sb: az1.sb }, az2: LOST_REMOTES };
  const session = await openSession({ icNb: sandbox.icNb, icSb: sandbox.icSb, zones });
  onTestFinished(() => session.close());
  const expectOnlyFirstZone = async (deployment: DeploymentState, command: string) => {
    const expected = { zones: [{ zone: "az1", state: "healthy" }] };
    expect(JSON.parse((await run(`${command} --json ${LOST}`)).stdout)).toMatchObject(expected);
    expect(computeStatus(deployment)).toMatchObject(expected);
  };
  await expectOnlyFirstZone(
    selectDomains(await session.read(), { switches: ["ts2"] }),
    "status --switch=ts2",
  );
  const ignored = { status: 0, stderr: expect.stringContaining("warning: ignoring zone az2") };
  for (const command of ["status", "doctor", "reachability", "gateway list", "topology", "export"])
    expect(await run(`${command} --switch=ts2 ${LOST}`), command).toMatchObject(ignored);
  expect(await run(`route list --switch=ts2 ${LOST}`)).toMatchObject({ status: 0 });
  for (const command of [
    "status --switch=ts1",
    "export --switch=ts1",
    "status --zone=az2 --switch=ts2",
    "status",
  ])
    expect(await run(`${command} ${LOST}`), command).toMatchObject({ status: 1 });

  expect(await run(`az decommission az2 --yes --allow=unreachable-zone=az2 ${LOST}`)).toMatchObject({
    status: 0,
  });
  for (const options of ["", ` ${LOST}`]) {
    expect(await run(`status${options}`)).toMatchObject(ignored);
    expect(await run(`doctor --fail-on=warning${options}`)).toMatchObject({
      status: 2,
      stdout: expect.stringContaining("warning IC0204"),
    });
  }
  await expectOnlyFirstZone(await session.read(), "status");
  const monitor = await startMonitor(sandbox.env, LOST);
  expect(await monitor.read("ovn_ic_zone_state")).toEqual({ "az1 healthy": 1 });
  expect(monitor.readLog()).not.toContain("error:");
});
