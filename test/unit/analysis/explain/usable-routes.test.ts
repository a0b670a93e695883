// Tests how `route explain` reports the ports that `ic-route-usable-only` excludes.
import { expect, test } from "vitest";
import { explainRoute } from "#analysis/explain/index";
import { formatRouteVerdict, suggestRouteCommands } from "#commands/icctl/format/route-explanation";
import { DeploymentState } from "#deployment/state/deployment-state";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { setRelease } from "#test/harness/analysis/fixture-mutations";
import { setPortOptions } from "../doctor/cases/mutations.ts";

test.each([
  ["Logical_Router_Port", "lr1-ts1"],
  ["Logical_Switch_Port", "ts1-az1"],
])("names the disabled %s %s, and suggests enabling it", (table, name) => {
  const { dumps } = setPortOptions({ "ic-route-usable-only": "true" })(new DeploymentFixture())
    .set("az1.nb", table, name, { enabled: false })
    .drop("az1.nb", "Logical_Router_Static_Route")
    .set("az1.nb", "Logical_Router", "lr1", { static_routes: [] });
  const found = explainRoute(new DeploymentState(dumps), { text: "10.0.2.0/24", from: null, to: null });
  expect(formatRouteVerdict(found)).toBe(
    `10.0.2.0/24 from az2/lr2 is not learned by az1/lr1: transit-port-disabled (${table} ${name}).`,
  );
  expect(suggestRouteCommands(found)).toEqual([
    `Next, in az1: ovn-nbctl --db=<REMOTE> set ${table} ${name} enabled=true`,
  ]);
});

test("suggests doctor for a transit port without a gateway", () => {
  const { dumps } = setPortOptions({ "ic-route-usable-only": "true" })(new DeploymentFixture())
    .set("ic.sb", "Port_Binding", "ts1-az1", { gateway: "" })
    .drop("ic.sb", "Route", "az1");
  const found = explainRoute(new DeploymentState(dumps), { text: "10.0.1.0/24", from: null, to: null });
  expect(formatRouteVerdict(found)).toContain("transit-port-without-gateway");
  expect(suggestRouteCommands(found)).toEqual(["Next: ovn-icctl doctor"]);
});

test("a learned route whose BFD session is down is rejected", () => {
  const { dumps } = new DeploymentFixture()
    .add("az1.nb", "BFD", { _uuid: "bfd", logical_port: "lr1-ts1", dst_ip: "169.254.100.2", status: "down" })
    .set("az1.nb", "Logical_Router_Static_Route", "10.0.2.1/24", { bfd: "bfd" });
  const found = explainRoute(new DeploymentState(dumps), { text: "10.0.2.0/24", from: null, to: null });
  expect(formatRouteVerdict(found)).toBe(
    "10.0.2.0/24 from az2/lr2 is not usable by az1/lr1: learned-route-bfd-down (BFD 169.254.100.2).",
  );
});

test("a learned route that ovn-northd ignores is not described as replaced by another path", () => {
  const fixture = new DeploymentFixture();
  setRelease(1, "24.03.9")(fixture);
  fixture.set("az1.nb", "Logical_Router_Static_Route", "10.0.2.1/24", {
    nexthop: "fe80::2",
    output_port: "lr1-ts1",
  });
  const found = explainRoute(new DeploymentState(fixture.dumps), {
    text: "10.0.2.0/24",
    from: null,
    to: null,
  });
  expect(formatRouteVerdict(found)).toContain("is learned by az1/lr1, but ovn-northd ignores it on az1/lr1.");
});
