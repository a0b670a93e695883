import { describe, expect, test } from "vitest";
import { findAssertedRouters } from "#deployment/domains/asserted-routers";
import type { RouterMember } from "#deployment/domains/routing-domains";
import { isMeantToReach, listPartnerTenants } from "#deployment/domains/tenant-intent";
import { findTenant, findTransitTenants, hasTenants, listTenants } from "#deployment/domains/tenants";
import { DeploymentState } from "#deployment/state/deployment-state";
import { findTagRuleErrors } from "#operations/attach/attach-checks";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import type { DeploymentPlan, TenantPlan } from "#test/harness/analysis/random-tenants";
import { buildPlannedDeployment } from "#test/harness/analysis/random-tenants";
import { setPortOptions } from "../analysis/doctor/cases/mutations.ts";

const [TAG, RULES] = ["ic-route-tag", "ic-route-learn-tag-rules"];

test.each<[Record<string, string>, string | null | undefined]>([
  [{ [TAG]: "red" }, undefined],
  [{ [TAG]: "red", [RULES]: "block:blue" }, undefined],
  [{ [TAG]: "red", [RULES]: "allow:" }, undefined],
  [{ [TAG]: "red", [RULES]: "allow:red" }, "red"],
  [{ [TAG]: "service", [RULES]: "allow:red,blue" }, "service"],
  [{ [RULES]: "allow:red" }, "red"],
  [{ [RULES]: "allow:red,blue" }, null],
])("the only port with the options %j has the tenant %s", (options, tenant) => {
  const deployment = new DeploymentState(setPortOptions(options)(new DeploymentFixture()).dumps);
  expect(findTransitTenants(deployment, "ts1")?.ports.get("ts1-az1")?.tag).toBe(tenant);
});

test("a tag rule is refused if the release of OVN's controller is unknown", () => {
  const { dumps } = new DeploymentFixture()
    .set("az1.nb", "NB_Global", "az1", { options: {} })
    .setLiveness("az1", { activeController: "ovn" });
  const zone = new DeploymentState(dumps).loadedZones.get("az1");
  expect(findTagRuleErrors(zone, undefined, "allow:red")).toMatchObject([
    { zone: "az1", text: expect.stringMatching(/may be ignored.*release unknown/) },
  ]);
});

const RED: TenantPlan = { name: "red", id: 1, zone: 1, uses: "hub", octet: 0 };
const BLUE: TenantPlan = { name: "blue", id: 2, zone: 1, uses: "both", octet: 0 };
const GOLD: TenantPlan = { name: "gold", id: 3, zone: 1, uses: "private", octet: 0 };
const PLAN: DeploymentPlan = {
  hasTags: false,
  hasOwners: true,
  isShared: true,
  serviceZone: 2,
  tenants: [RED, BLUE, GOLD],
};

/** Describes each tenant by the names of its ports on the hub, and by its routers. */
const describeTenants = (deployment: DeploymentState) =>
  listTenants(deployment)
    .map(({ ports, parts }) => {
      const routers = parts.flatMap((part) => part.routers.map(({ name }) => name)).sort();
      return `${[...new Set(ports.map(({ tenantName }) => tenantName))]}: ${routers}`;
    })
    .sort();

const getRouter = (deployment: DeploymentState, text: string): RouterMember => ({
  kind: "router",
  zone: text.slice(0, 3),
  uuid: findAssertedRouters(deployment, text)[0]?._uuid ?? "",
});

const setOwner = (owner: string) => (fixture: DeploymentFixture) => {
  for (const port of ["hub-red1", "hub-blue1"])
    fixture.set("az1.nb", "Logical_Switch_Port", port, { external_ids: { "ovn-ic-apply": owner } });
};

describe("the tenants of a hub", () => {
  test.each<[Partial<DeploymentPlan>, string[]]>([
    [{}, ["hub/az2/svc: svc", "hub/red: red1", "ts-blue: blue1,blue2"]],
    [{ hasOwners: false }, ["hub/az1/red1: red1", "hub/az2/svc: svc", "ts-blue: blue1,blue2"]],
    [{ hasTags: true, isShared: false }, ["hub/blue: blue1,blue2", "hub/red: red1", "hub/svc: svc"]],
    [{ isShared: false }, [": blue1,blue2,red1,svc"]],
  ])("with %j are %j", async (changes, expected) => {
    const deployment = await buildPlannedDeployment({ ...PLAN, ...changes });
    expect(describeTenants(deployment)).toEqual([": gold1,gold2", ...expected].sort());
  });

  test.each([
    ["team", true],
    ["default", false],
    ["hub", false],
  ])("with the common owner %s are one tenant: %s", async (owner, isOne) => {
    const deployment = await buildPlannedDeployment(PLAN, setOwner(owner));
    const [red, blue] = ["az1/red1", "az2/blue2"].map((name) =>
      findTenant(deployment, getRouter(deployment, name)),
    );
    expect(red === blue).toBe(isOne);
  });

  test.each<Partial<DeploymentPlan>>([{}, { hasOwners: false }, { hasTags: true }])(
    "with %j keep the routers that have lost their ports",
    async (changes) => {
      const plan = { ...PLAN, ...changes };
      const tenants = plan.tenants.map((tenant): TenantPlan => ({ ...tenant, fault: "deleted-port" }));
      const after = await buildPlannedDeployment({ ...plan, tenants });
      expect(describeTenants(after)).toEqual(describeTenants(await buildPlannedDeployment(plan)));
      expect(isMeantToReach(after, getRouter(after, "az1/red1"), getRouter(after, "az2/svc"))).toBe(true);
      expect([...(findTransitTenants(after, "hub")?.ports.keys() ?? [])]).toEqual(["hub-svc"]);
    },
  );
});

test("a deployment with one private switch has no tenants", () => {
  expect(hasTenants(new DeploymentState(new DeploymentFixture().dumps))).toBe(false);
});

describe("routers are meant to reach each other", () => {
  const open = (tenant: TenantPlan): TenantPlan => ({ ...tenant, fault: "open-filter" });
  const between = { from: "az1/red1", to: "az1/blue1" };

  test.each<
    [
      string,
      boolean,
      Partial<DeploymentPlan>,
      { from: string; to: string; expect?: string; protocol?: string },
    ]
  >([
    ["in one tenant", true, {}, { from: "az1/blue1", to: "az2/blue2" }],
    ["as a tenant and a service", true, {}, { from: "az2/blue2", to: "az2/svc" }],
    ["by filters without manifests", true, { hasOwners: false }, { from: "az1/red1", to: "az2/svc" }],
    ["as two filtered tenants", false, {}, between],
    ["outside the hub", false, {}, { from: "az1/gold1", to: "az2/svc" }],
    ["with one open filter", false, { tenants: [open(RED), BLUE] }, between],
    ["with two open filters", true, { tenants: [open(RED), open(BLUE)] }, between],
    ["by an assertion", true, {}, { ...between, expect: "reachable" }],
    ["despite an assertion", false, {}, { from: "az1/red1", to: "az2/svc", expect: "unreachable" }],
    [
      "despite an assertion about UDP",
      true,
      {},
      { from: "az1/red1", to: "az2/svc", expect: "unreachable", protocol: "udp" },
    ],
  ])("%s: %s", async (_title, expected, changes, pair) => {
    const external_ids = pair.expect ? { "ovn-ic-assertions-hub": JSON.stringify([pair]) } : {};
    const deployment = await buildPlannedDeployment({ ...PLAN, ...changes }, (fixture) =>
      fixture.set("ic.nb", "Transit_Switch", "hub", { external_ids }),
    );
    expect(isMeantToReach(deployment, getRouter(deployment, pair.from), getRouter(deployment, pair.to))).toBe(
      expected,
    );
  });
});

test("a router that keeps another transit does not rejoin the private switch whose port it has lost", async () => {
  const deployment = await buildPlannedDeployment({ ...PLAN, isShared: false }, (fixture) =>
    fixture
      .unlink("az1.nb", ["Logical_Switch", "ts-blue", "ports"], "ts-blue-blue1")
      .drop("az1.nb", "Logical_Switch_Port", "ts-blue-blue1")
      .drop("az1.sb", "Port_Binding", "ts-blue-blue1"),
  );
  expect(describeTenants(deployment)).toEqual([": blue1,red1,svc", ": blue2", ": gold1,gold2"]);
});

test.each([
  [1, true],
  [2, false],
])("with %i forbidden directions, the service is a partner of a tenant: %s", async (count, expected) => {
  const ends = ["az1/red1", "az2/svc"];
  const assertions = [ends, ends.toReversed()]
    .slice(0, count)
    .map(([from, to]) => ({ from, to, expect: "unreachable" }));
  const deployment = await buildPlannedDeployment(PLAN, (fixture) =>
    fixture.set("ic.nb", "Transit_Switch", "hub", {
      external_ids: { "ovn-ic-assertions-hub": JSON.stringify(assertions) },
    }),
  );
  const [red, service] = ends.map((end) => findTenant(deployment, getRouter(deployment, end)));
  expect(red && service && listPartnerTenants(deployment, red).includes(service)).toBe(expected);
});
