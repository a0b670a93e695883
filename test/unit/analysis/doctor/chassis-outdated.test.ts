import { expect, test } from "vitest";
import { chassisOutdated } from "#analysis/doctor/checks/registry";
import { runChecks } from "#analysis/doctor/index";
import { DeploymentState } from "#deployment/state/deployment-state";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { addChassis } from "#test/unit/deployment/gateway-mutations";
import { announceFeatures } from "./cases/releases.ts";
import { PlatformFixture } from "./platform-fixtures.ts";

const listFindings = ({ dumps }: DeploymentFixture) =>
  runChecks(new DeploymentState(dumps), [chassisOutdated]).findings;

test.each<[string, string[], number]>([
  ["25.03.0", ["port-up-notif"], 1],
  ["23.09.0", ["port-up-notif"], 1],
  ["23.06.3", ["port-up-notif"], 0],
  ["24.09.2", ["port-up-notif", "fdb-timestamp"], 0],
  ["25.03.0", ["port-up-notif", "fdb-timestamp", "ct-next-zone", "ct-state-save"], 1],
  ["25.09.0", ["port-up-notif", "fdb-timestamp", "ct-label-flush"], 1],
  ["25.03.2", ["port-up-notif", "fdb-timestamp", "ct-label-flush"], 0],
  ["25.03.90", ["port-up-notif", "fdb-timestamp", "ct-label-flush"], 0],
  ["26.09.0", ["ct-label-flush", "ct-state-save"], 0],
  ["26.09.0", [], 0],
  ["unknown", ["port-up-notif"], 0],
])("ovn-northd %s and a gateway with the features %j give %i findings", (northd, features, count) => {
  expect(listFindings(announceFeatures(northd, features)(new DeploymentFixture()))).toHaveLength(count);
});

test("a current gateway whose datapath lacks ct-label-flush is not reported", () => {
  const fixture = announceFeatures("26.03.1", ["fdb-timestamp", "ct-state-save"])(new DeploymentFixture());
  fixture.set("az1.sb", "Chassis", "gw1", { other_config: { "ct-label-flush": "false" } });
  expect(listFindings(fixture)).toEqual([]);
});

test("an old gateway of another zone is not reported", () => {
  expect(
    listFindings(announceFeatures("26.03.1", ["port-up-notif"], "gw2")(new DeploymentFixture())),
  ).toEqual([]);
});

test("an old hypervisor degrades its zone only if it hosts an interconnected VM", () => {
  const fixture = new PlatformFixture("neutron");
  for (const name of ["hv5", "hv6"]) {
    addChassis(name, "hypervisor")(fixture);
    announceFeatures("26.03.1", ["port-up-notif"], name)(fixture);
  }
  fixture.add("az1.sb", "Port_Binding", {
    logical_port: "guest1",
    datapath: "ls1",
    tunnel_key: 9,
    chassis: "hv6",
  });
  expect(listFindings(fixture)).toMatchObject([
    { zone: "az1", degrades: "chassis-outdated", rows: [{ name: "hv6" }] },
  ]);
});
