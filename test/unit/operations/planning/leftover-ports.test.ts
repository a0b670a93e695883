// Tests the repair of ts1 after it was deleted and created again. lr1 and lr2 each have another private switch.
import { expect, test } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { computeStatus } from "#analysis/status/status";
import { attachRouter } from "#operations/attach/attach-router";
import { detachRouter } from "#operations/attach/detach-router";
import type { AttachRouterSpec } from "#operations/attach/router-spec";
import type { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import type { PlannedDeployment } from "#test/harness/deployment/planned-deployment";
import {
  addRouter,
  addTransitSwitch,
  cacheDeployments,
  useRuleDeployments,
} from "#test/harness/deployment/planned-deployment";
import { addNetwork } from "#test/unit/analysis/doctor/tenant-fixture";

const createDeployment = useRuleDeployments();

type Zone = 1 | 2;
const OLD_SWITCH = "11111111-1111-4111-8111-111111111111";
const REFUSED_JOIN = { code: "refused", result: { plan: { domainJoins: [{ kind: "private-switches" }] } } };

/** Leaves the rows of a zone that has processed the deletion. */
const lose = (n: Zone) => (fixture: DeploymentFixture) =>
  fixture
    .set(`az${n}.nb`, "Logical_Switch", "ts1", { ports: [] })
    .drop(`az${n}.nb`, "Logical_Switch_Port", "ts1-az1", "ts1-az2");

/** Leaves the rows of a zone that has missed the deletion. */
const withdraw = (n: Zone) => (fixture: DeploymentFixture) =>
  fixture.set(`az${n}.nb`, "Logical_Switch_Port", `ts1-az${n}`, {
    enabled: false,
    external_ids: { "interconn-withdrawn": OLD_SWITCH },
  });

const [LOSE_1, LOSE_2, WITHDRAW_1, WITHDRAW_2] = [lose(1), lose(2), withdraw(1), withdraw(2)];

function addEnds(fixture: DeploymentFixture): void {
  for (const n of [1, 2] as const) {
    addNetwork(fixture, n, `lr${n}`, 1);
    fixture.append(`az${n}.nb`, ["Logical_Router_Port", `lr${n}-ts1`, "gateway_chassis"], "Gateway_Chassis", {
      name: `lr${n}-ts1`,
      chassis_name: `gw${n}`,
    });
  }
}

const attach = (deployment: PlannedDeployment, spec: AttachRouterSpec) =>
  deployment.run((session, options) => attachRouter(session, spec, options));

const getLink = (n: Zone) => ({ zone: `az${n}`, router: `lr${n}`, transit: "ts1", routerPort: `lr${n}-ts1` });

const createRecreated = cacheDeployments(async (...mutations: FixtureMutation[]) => {
  const deployment = await createDeployment(
    addEnds,
    addTransitSwitch("ts2"),
    addTransitSwitch("ts3"),
    addRouter("az1", "far1"),
    addRouter("az2", "far2"),
    addRouter("az2", "new"),
    ...mutations,
  );
  for (const [zone, router, transit] of [
    ["az1", "lr1", "ts2"],
    ["az2", "far2", "ts2"],
    ["az2", "lr2", "ts3"],
    ["az1", "far1", "ts3"],
  ] as const)
    await attach(deployment, { zone, router, transit });
  return deployment;
});

/** Lists the subcommands that `doctor` suggests for the lost port of a zone. */
function listFixes({ state }: PlannedDeployment, n: Zone) {
  const finding = runChecks(state, DOCTOR_CHECKS).findings.find(
    ({ code, zone }) => code === "IC0414" && zone === `az${n}`,
  );
  return finding?.fix.map(({ argv }) => argv[1]);
}

test.each<[string, Zone[], FixtureMutation[]]>([
  ["lost ports", [1, 2], [LOSE_1, LOSE_2]],
  ["lost ports", [2, 1], [LOSE_1, LOSE_2]],
  ["a lost and a withdrawn port", [1, 2], [LOSE_1, WITHDRAW_2]],
  ["a lost and a withdrawn port", [2, 1], [LOSE_1, WITHDRAW_2]],
  ["withdrawn ports", [1, 2], [WITHDRAW_1, WITHDRAW_2]],
])(
  "attach restores %s in the order %j, and only the join needs a waiver",
  async (_title, order, mutations) => {
    const deployment = await createRecreated(...mutations);
    const [first, second] = order as [Zone, Zone];
    expect(computeStatus(deployment.state).state).toBe("failed");
    expect(listFixes(deployment, first) ?? []).not.toContain("detach");
    expect((await attach(deployment, getLink(first))).errors).toEqual([]);
    expect(computeStatus(deployment.state).state).toBe("failed");
    // The same rows result if the two routers belong to tenants that have used the name one after the other.
    await expect(attach(deployment, getLink(second))).rejects.toMatchObject(REFUSED_JOIN);
    const { errors } = await deployment.run((session, options) =>
      attachRouter(session, getLink(second), { ...options, allow: ["join-domains"] }),
    );
    expect(errors).toEqual([]);
    const learned = [...deployment.getView("az1").nb.Logical_Router_Static_Route];
    expect(learned.map(({ nexthop }) => nexthop)).toContain("169.254.100.2");
  },
);

test("if the new switch has a new port, the router can be detached, and keeping it needs a waiver", async () => {
  const deployment = await createRecreated(LOSE_1, LOSE_2);
  await attach(deployment, getLink(1));
  await attach(deployment, { zone: "az2", router: "new", transit: "ts1", addresses: ["169.254.100.9/24"] });
  expect(listFixes(deployment, 2)).toEqual(["attach", "detach"]);
  await expect(attach(deployment, getLink(2))).rejects.toMatchObject(REFUSED_JOIN);
  const { errors } = await deployment.run((session, options) => detachRouter(session, getLink(2), options));
  expect(errors).toEqual([]);
  expect(listFixes(deployment, 2)).toBeUndefined();
  expect(deployment.listNames("az2", "Logical_Router_Port")).not.toContain("lr2-ts1");
  expect(deployment.getReservations("ts1")).toEqual({ "169.254.100.9/24": "az2/new" });
});

test("no command is pasted for a router whose switch was deleted in all zones, and has a new port", async () => {
  const deployment = await createRecreated(LOSE_1, LOSE_2);
  await attach(deployment, { zone: "az2", router: "new", transit: "ts1", addresses: ["169.254.100.9/24"] });
  const fixes = runChecks(deployment.state, DOCTOR_CHECKS).findings.flatMap(({ code, fix }) =>
    code === "IC0414" ? fix : [],
  );
  expect(fixes.map(({ isAlternative }) => isAlternative)).toEqual([true, true, true, true]);
});

test("detach does not delete a disconnected port of another switch", async () => {
  const deployment = await createRecreated(LOSE_1, LOSE_2);
  const link = { ...getLink(1), transit: "ts2" };
  await expect(
    deployment.run((session, options) => detachRouter(session, link, options)),
  ).rejects.toMatchObject({ code: "not-found" });
});
