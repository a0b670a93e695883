// Tests that `doctor` and `route explain` take into account both a zone's rows and the controller that the
// zone runs.
import { assert, expect, test } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { selectSupportedFixes } from "#analysis/doctor/run/supported-fixes";
import { explainRoute, listRoutes } from "#analysis/explain/index";
import { denyRouteFixes } from "#analysis/fixes/fixes";
import { formatRouteVerdict } from "#commands/icctl/format/route-explanation";
import { detectController } from "#deployment/state/controller-release";
import { DeploymentState } from "#deployment/state/deployment-state";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { setZoneOptions } from "#test/harness/analysis/fixture-mutations";
import { labelToUuid } from "#test/harness/memory/fixture-database";
import { createDeploymentWithVms } from "../trace/fixtures.ts";
import { nbUuid, setPortOptions } from "./cases/mutations.ts";

const buildOvnDeployment = (release: string) =>
  new DeploymentFixture().runOvnController("az1", release).runOvnController("az2", release);
const diagnose = ({ dumps }: DeploymentFixture) =>
  runChecks(new DeploymentState(dumps), DOCTOR_CHECKS).findings;
const listCodes = (fixture: DeploymentFixture) => diagnose(fixture).map(({ code }) => code);
const explain = ({ dumps }: DeploymentFixture, text = "10.0.2.0/24") =>
  formatRouteVerdict(explainRoute(new DeploymentState(dumps), { text, from: null, to: null }));
const LEARNED = "10.0.2.0/24 is learned by az1/lr1.";

function detect({ dumps }: DeploymentFixture) {
  const zone = new DeploymentState(dumps).loadedZones.get("az1");
  return zone && detectController(zone);
}

test("detects the controller from its marker, and prefers a route that only OVN writes", () => {
  expect(detect(new DeploymentFixture())).toEqual({ kind: "ovn-ic-tools", release: null });
  expect(detect(buildOvnDeployment("26.03.1"))).toEqual({ kind: "ovn", release: "26.03.1" });
  const takenOver = new DeploymentFixture().set("ic.sb", "Route", "az1", {
    external_ids: { "lr-id": undefined },
  });
  setZoneOptions(1, { northd_internal_version: "23.03.1-20.27.0-70.6" })(takenOver);
  expect(detect(takenOver)).toEqual({ kind: "ovn", release: "23.03.1" });
  setZoneOptions(1, { northd_internal_version: "26.03.1-21.8.0-85.13" })(takenOver);
  expect(detect(takenOver)).toEqual({ kind: "ovn", release: null });
});

/** The IC databases of the fixture have `nb_ic_cfg`, so each zone on 23.03 gets a note about `--wait=sb`. */
const WAIT_NOTES = ["IC0220", "IC0220"];

test.each(["23.03.1", "26.03.1"])("healthy zones of OVN %s have no findings and learn routes", (release) => {
  expect(listCodes(buildOvnDeployment(release))).toEqual(release === "23.03.1" ? WAIT_NOTES : []);
  expect(explain(buildOvnDeployment(release))).toBe(LEARNED);
});

test.each([
  ["ic-route-deny-learn", "10.0.2.0/24"],
  ["ic-route-deny-adv", "10.0.1.0/24"],
  ["ic-route-filter-learn", "not a prefix"],
  ["ic-route-learn-min-plen", "28"],
])("reports %s under OVN 23.03 as ignored, and no route as stale or filtered", (option, value) => {
  const fixture = buildOvnDeployment("23.03.1");
  setPortOptions({ [option]: value })(fixture);
  expect(listCodes(fixture)).toEqual(["IC0511", ...WAIT_NOTES]);
  expect(explain(fixture)).toBe(LEARNED);
  expect(listRoutes(new DeploymentState(fixture.dumps)).filter(({ reason }) => reason)).toEqual([]);
});

test("reports a route that a supported filter rejects as stale, and as still learned", () => {
  const fixture = buildOvnDeployment("26.03.1");
  setPortOptions({ "ic-route-deny-learn": "10.0.2.0/24" })(fixture);
  expect(diagnose(fixture).find(({ code }) => code === "IC0701")?.text).toContain("10.0.2.0/24 via");
  expect(explain(fixture)).toContain(
    `${LEARNED} The controller of az1 has not removed the route yet: deny-list`,
  );
});

test("reports a learned route that remains after its network was deleted", () => {
  const fixture = new DeploymentFixture()
    .drop("ic.sb", "Route", "az2")
    .set("az2.nb", "Logical_Router_Port", "lr2-ls1", { networks: ["10.0.3.1/24"] });
  expect(explain(fixture)).toBe(
    "10.0.2.0/24 is not advertised by any zone. A learned route to it remains on az1/lr1.",
  );
});

/** Moves the attachment of az1 to a new router. lr1 keeps its learned route, and gets a default route to that router. */
function detachBehindNewRouter(): DeploymentFixture {
  const link = (name: string, peer: string, n: number) => ({
    name,
    peer,
    mac: `aa:aa:aa:aa:09:0${n}`,
    networks: [`100.64.0.${n}/30`],
  });
  return createDeploymentWithVms(buildOvnDeployment("26.03.1"))
    .add("az1.nb", "Logical_Router_Port", link("down", "up", 1), link("up", "down", 2))
    .add(
      "az1.nb",
      "Logical_Router_Static_Route",
      { _uuid: "default", ip_prefix: "0.0.0.0/0", nexthop: "100.64.0.1" },
      { _uuid: "in", ip_prefix: "10.0.1.0/24", nexthop: "100.64.0.2" },
      { _uuid: "out", ip_prefix: "10.0.2.0/24", nexthop: "169.254.100.2" },
    )
    .add("az1.nb", "Logical_Router", {
      name: "edge",
      ports: ["lr1-ts1", "down"],
      static_routes: ["in", "out"],
    })
    .set("az1.nb", "Logical_Router", "lr1", {
      ports: ["lr1-ls1", "up"],
      static_routes: ["10.0.2.1/24", "default"],
    })
    .set("ic.sb", "Port_Binding", "ts1-az1", {
      external_ids: { "router-id": nbUuid("Logical_Router", "edge") },
    });
}

const listStaleRoutes = (fixture: DeploymentFixture) =>
  diagnose(fixture).filter(({ code }) => code === "IC0701");

test("a learned route that OVN leaves on a detached router is a warning that does not degrade", () => {
  expect(
    listStaleRoutes(detachBehindNewRouter()).map(({ severity, degrades }) => [severity, degrades]),
  ).toEqual([["warning", undefined]]);
});

test("a learned route that OVN leaves on a detached router is an error if it breaks a path", () => {
  const fixture = detachBehindNewRouter()
    .add("az1.nb", "Logical_Router_Port", {
      name: "old",
      mac: "aa:aa:aa:aa:09:09",
      networks: ["169.254.100.9/24"],
    })
    .set("az1.nb", "Logical_Router", "lr1", { ports: ["lr1-ls1", "up", "old"] });
  expect(listStaleRoutes(fixture)).toMatchObject([{ severity: "error", paths: { count: 2 } }]);
});

test("the routes of a detached router do not lower the severity of an attached router's stale route", () => {
  const fixture = detachBehindNewRouter()
    .add("az1.nb", "Logical_Router_Static_Route", {
      _uuid: "withdrawn",
      ip_prefix: "10.0.9.0/24",
      nexthop: "169.254.100.2",
      external_ids: { "ic-learned-route": labelToUuid("icSb", "Route", "withdrawn") },
    })
    .set("az1.nb", "Logical_Router", "edge", { static_routes: ["in", "out", "withdrawn"] });
  expect(listStaleRoutes(fixture)).toMatchObject([
    { severity: "error", text: expect.stringContaining("10.0.9.0/24") },
    { severity: "warning", text: expect.stringContaining("10.0.2.0/24") },
  ]);
});

test("accepts a second copy of a learned route only under OVN's controller", () => {
  const addCopy = (fixture: DeploymentFixture) =>
    fixture
      .add("az1.nb", "Logical_Router_Static_Route", {
        _uuid: "copy",
        ip_prefix: "10.0.2.1/24",
        nexthop: "169.254.100.2",
        external_ids: { "ic-learned-route": labelToUuid("icSb", "Route", "az2") },
        options: { origin: "connected" },
      })
      .set("az1.nb", "Logical_Router", "lr1", { static_routes: ["10.0.2.1/24", "copy"] });
  expect(listCodes(addCopy(buildOvnDeployment("26.03.1")))).not.toContain("IC0701");
  expect(listCodes(addCopy(new DeploymentFixture()))).toContain("IC0701");
});

test("OVN 23.03 is not out of date for a discard route that it does not advertise", () => {
  const addDiscardRoute = (fixture: DeploymentFixture) =>
    fixture
      .add("az1.nb", "Logical_Router_Static_Route", {
        _uuid: "x",
        ip_prefix: "10.8.0.0/16",
        nexthop: "discard",
      })
      .set("az1.nb", "Logical_Router", "lr1", { static_routes: ["10.0.2.1/24", "x"] });
  expect(listCodes(addDiscardRoute(buildOvnDeployment("23.03.1")))).not.toContain("IC0206");
  expect(listCodes(addDiscardRoute(buildOvnDeployment("26.03.1")))).toContain("IC0206");
});

test("attributes a route with a link-local next hop to its router, and does not report it as stale", () => {
  const fixture = buildOvnDeployment("26.03.1")
    .set("az1.nb", "Logical_Router_Port", "lr1-ls1", { networks: ["10.0.1.1/24", "fd00:1::1/64"] })
    .add("ic.sb", "Route", {
      transit_switch: "ts1",
      availability_zone: "az1",
      ip_prefix: "fd00:1::1/64",
      nexthop: "fe80::a8aa:aaff:feaa:aa01",
      origin: "connected",
      external_ids: {
        "lr-id": nbUuid("Logical_Router", "lr1"),
        "nb-id": nbUuid("Logical_Router_Port", "lr1-ls1"),
      },
    });
  expect(diagnose(fixture).filter(({ severity }) => severity === "error")).toEqual([]);
  expect(explain(fixture, "fd00:1::/64")).toContain(
    "from az1/lr1 is not learned by az2/lr2: link-local-nexthop",
  );
});

test.each([
  [
    "23.03.1",
    "10.0.1.0/24",
    "NB_Global . options:ic-route-blacklist=10.0.1.0/24",
    /does not need to advertise or learn/,
  ],
  ["26.03.1", "10.0.1.0/24", "Logical_Router_Port lr1-ts1 options:ic-route-deny-adv=10.0.1.0/24", /^$/],
  [
    "unknown",
    "10.0.1.0/24",
    "Logical_Router_Port lr1-ts1 options:ic-route-deny-adv=10.0.1.0/24",
    /OVN 26.03 or later/,
  ],
  // A deny list entry for 0.0.0.0/0 would block every IPv4 route.
  ["26.03.1", "0.0.0.0/0", "NB_Global . options:ic-route-adv-default=false", /advertise a default route/],
])("under OVN release %s, the fix that withdraws %s sets %s", (release, prefix, setting, condition) => {
  const deployment = new DeploymentState(buildOvnDeployment(release).dumps);
  const zone = deployment.loadedZones.get("az1");
  const router = zone?.view.nb.Logical_Router.first();
  assert(zone !== undefined && router !== undefined);
  const fixes = denyRouteFixes(zone, router, labelToUuid("icSb", "Route", "az1"), prefix);
  const [fix] = selectSupportedFixes(deployment, fixes);
  expect(fix?.argv.join(" ")).toBe(`ovn-nbctl set ${setting}`);
  expect(fix?.condition ?? "").toMatch(condition);
});

test("does not suggest an option for load balancer VIPs that OVN 23.03 lacks", () => {
  const fixture = buildOvnDeployment("23.03.1")
    .add("az2.nb", "Load_Balancer", { name: "lb", vips: { "10.7.0.1:80": "10.0.2.5:80" } })
    .set("az2.nb", "Logical_Router", "lr2", { load_balancer: ["lb"] });
  expect(explain(fixture, "10.7.0.1/32")).toContain("the zone's controller does not support ic-route-adv-lb");
});

test("a zone that does not learn routes lacks only the networks of other zones", () => {
  const fixture = new DeploymentFixture();
  setZoneOptions(1, { "ic-route-learn": "false" })(fixture);
  expect(diagnose(fixture).find(({ code }) => code === "IC0601")?.text).toBe(
    "10.0.2.0/24 via 169.254.100.2 on ts1 is not learned by router lr1: ic-route-learn is not enabled, so router lr1 in az1 has no route to az2",
  );
});

test("explains that a drained zone is drained", () => {
  const fixture = new DeploymentFixture().drop("ic.sb", "Route", "az1");
  setZoneOptions(1, { "ic-route-adv": "false", "ovn-ic-drained": "true" })(fixture);
  expect(explain(fixture, "10.0.1.0/24")).toContain("is not advertised by az1/lr1: zone az1 is drained.");
});

test("OVN 23.03 is not expected to learn its own route whose lr-id names no router", () => {
  const fixture = new DeploymentFixture()
    .runOvnController("az1", "23.03.1")
    .runOvnController("az2", "23.03.1")
    .set("ic.sb", "Route", "az2", { external_ids: { "lr-id": "00000000-0000-4000-8000-000000000001" } });
  expect(diagnose(fixture).filter(({ severity }) => severity !== "note")).toEqual([]);
  expect(explain(fixture)).toBe(LEARNED);
});
