import { expect, it } from "vitest";
import { compareDeployments } from "#analysis/events/index";
import { DeploymentState } from "#deployment/state/deployment-state";
import { buildDeployment, setRouterPort } from "#test/harness/analysis/fixture-mutations";
import {
  buildDeploymentDumps,
  buildDump,
  buildUnreachable,
  nextUuid,
} from "#test/unit/deployment/state/dump-fixtures";

it("ignores differences in UUIDs", () => {
  expect(
    compareDeployments(
      new DeploymentState(buildDeploymentDumps()),
      new DeploymentState(buildDeploymentDumps()),
    ),
  ).toEqual({
    differences: [],
    unknown: [],
  });
});

it("reports a changed gateway address and a withdrawn route", () => {
  const [zone, encap, other] = [nextUuid(), nextUuid(), nextUuid()];
  const at = (ip: string, routes: readonly string[]) => ({
    icSb: {
      Availability_Zone: [{ _uuid: ["uuid", zone], name: "az2" }],
      Encap: [{ _uuid: ["uuid", encap], type: "geneve", ip, gateway_name: "gw2" }],
      Gateway: [{ name: "gw2", availability_zone: ["uuid", zone], encaps: ["uuid", encap] }],
      Route: routes.map((ip_prefix) => ({
        _uuid: ["uuid", nextUuid()],
        ip_prefix,
        nexthop: "169.254.0.2",
        transit_switch: "ts1",
        availability_zone: ["uuid", zone],
      })),
    },
  });
  const before = new DeploymentState({
    ...buildDeploymentDumps(),
    icSb: buildDump("icSb", at("10.0.0.1", ["10.1.0.0/16", "10.2.0.0/16"]).icSb),
  });
  const now = new DeploymentState({
    ...buildDeploymentDumps({
      nb: {
        NB_Global: [{ _uuid: ["uuid", other], name: "az1", options: ["map", [["ic-route-adv", "true"]]] }],
      },
    }),
    icSb: buildDump("icSb", at("10.0.0.9", ["10.2.0.0/16"]).icSb),
  });
  const { differences } = compareDeployments(before, now);
  expect(differences).toContainEqual({
    kind: "gateway",
    zone: "az2",
    change: "changed",
    resources: [{ name: "gw2", old: "geneve 10.0.0.1", new: "geneve 10.0.0.9" }],
  });
  expect(differences).toContainEqual({
    kind: "advertised route",
    zone: "az2",
    change: "removed",
    resources: [
      { name: "10.1.0.0/16 via 169.254.0.2 on ts1", old: "", prefix: "10.1.0.0/16", transitSwitch: "ts1" },
    ],
  });
});

it("lists a database that is available on only one side as unknown", () => {
  const before = new DeploymentState(buildDeploymentDumps());
  const now = new DeploymentState({ ...buildDeploymentDumps(), icSb: buildUnreachable("icSb") });
  const { differences, unknown } = compareDeployments(before, now);
  expect(
    differences.filter(({ kind }) => ["zone", "gateway", "port", "advertised route"].includes(kind)),
  ).toEqual([]);
  expect(unknown).toContain("OVN_IC_Southbound");
});

it("detects a change in either of two routers with the same name", () => {
  const having = (...values: string[]) => {
    const routers = values.map((value) => ({
      _uuid: ["uuid", nextUuid()],
      name: "lr",
      options: ["map", [["ic-route-learn-min-plen", value]]],
    }));
    return new DeploymentState(buildDeploymentDumps({ nb: { Logical_Router: routers } }));
  };
  const changed = (now: DeploymentState) =>
    compareDeployments(having("8", "8"), now).differences.flatMap(({ resources }) => resources);
  const resource = { name: "lr ic-route-learn-min-plen", router: "lr", old: "8", new: "24" };
  expect(changed(having("24", "8"))).toEqual([resource]);
  expect(changed(having("8", "24"))).toEqual([resource]);
});

it("reports a changed filter of a transit port and a changed subnet", () => {
  const build = (filter: string, subnet: string) =>
    buildDeployment(
      setRouterPort(1, "lr1-ts1", { options: { "ic-route-filter-adv": filter, other: filter } }),
      (fixture) => fixture.set("ic.nb", "Transit_Switch", "ts1", { other_config: { subnet } }),
    );
  const [before, now] = [build("10.0.0.0/8", "169.254.100.0/24"), build("10.0.0.0/9", "169.254.0.0/16")];
  expect(compareDeployments(before, now).differences).toMatchObject([
    {
      kind: "port option",
      zone: "az1",
      resources: [
        { name: "lr1-ts1 ic-route-filter-adv", router: "lr1", old: "10.0.0.0/8", new: "10.0.0.0/9" },
      ],
    },
    { kind: "transit switch", resources: [{ name: "ts1", old: "169.254.100.0/24", new: "169.254.0.0/16" }] },
  ]);
});
