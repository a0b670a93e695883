// Tests the changes of ts1 after az1 has missed the deletion of an earlier switch with that name.
import { expect, test } from "vitest";
import { findRecordedSwitchUuid, formatReservationKey } from "#core/model/index";
import { attachRouter } from "#operations/attach/attach-router";
import { detachRouter } from "#operations/attach/detach-router";
import type { Manifest } from "#operations/manifest/index";
import { applyManifest } from "#operations/manifest/index";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { setRouterPort } from "#test/harness/analysis/fixture-mutations";
import type { PlannedDeployment } from "#test/harness/deployment/planned-deployment";
import {
  addRouter,
  addTransitSwitch,
  cacheDeployments,
  useRuleDeployments,
} from "#test/harness/deployment/planned-deployment";
import { missDeletion, outdateRecord, withdrawPort } from "#test/unit/analysis/doctor/cases/ports";

const createDeployment = cacheDeployments(useRuleDeployments());

const attach = (deployment: PlannedDeployment, zone: string, router: string, transit = "ts1") =>
  deployment.run((session, options) => attachRouter(session, { zone, router, transit }, options));

function apply(deployment: PlannedDeployment, zone: string, router: string, transit = "ts1") {
  const manifest: Manifest = {
    version: 1,
    name: "red",
    zones: { [zone]: { routers: { [router]: { transit_switches: { [transit]: null } } } } },
  };
  return deployment.run((session, options) => applyManifest(session, [manifest], options));
}

const COMMANDS = [
  ["attach", attach],
  ["apply", apply],
] as const;

const reserve =
  (address: string, owner: string): FixtureMutation =>
  (fixture) =>
    fixture.set("ic.nb", "Transit_Switch", "ts1", {
      external_ids: { [formatReservationKey(address)]: owner },
    });

test.each(COMMANDS)("%s refuses to join a switch that has a leftover port in any zone", async (_, join) => {
  for (const zone of ["az1", "az2"] as const) {
    const deployment = await createDeployment(missDeletion, addRouter(zone, "red"));
    const { plan, errors } = await join(deployment, zone, "red");
    expect(errors, zone).toEqual([expect.stringContaining("ts1-az1")]);
    expect(plan.errors).toContainEqual(expect.objectContaining({ code: "IC0427", zone: "az1" }));
  }
});

test("apply refuses to recreate and join a switch whose deletion a zone has missed", async () => {
  const deployment = (await createDeployment()).reset(missDeletion, addRouter("az2", "red"), (fixture) =>
    fixture.drop("ic.nb", "Transit_Switch", "ts1"),
  );
  const manifest: Manifest = {
    version: 1,
    name: "red",
    transit_switches: { ts1: {} },
    zones: { az2: { routers: { red: { transit_switches: { ts1: { networks: ["169.254.100.9/24"] } } } } } },
  };
  const { plan } = await deployment.run((session, options) => applyManifest(session, [manifest], options));
  expect(plan.errors).toContainEqual(expect.objectContaining({ code: "IC0427", zone: "az1" }));
});

test.each<[string, FixtureMutation, string]>([
  ["whose old port is withdrawn", withdrawPort, "ts1"],
  ["beside the one with a leftover port", missDeletion, "ts2"],
  [
    "whose outdated copy has no port",
    (fixture) =>
      outdateRecord(
        fixture.add("az1.nb", "Logical_Switch", { name: "ts2", other_config: { "interconn-ts": "ts2" } }),
        "ts2",
      ),
    "ts2",
  ],
])("attach joins a switch %s", async (_, mutate, transit) => {
  const deployment = await createDeployment(addTransitSwitch("ts2"), addRouter("az1", "red"), mutate);
  expect(await attach(deployment, "az1", "red", transit)).toMatchObject({ errors: [] });
});

test("apply may remove the leftover port in the change that adds a port", async () => {
  const deployment = await createDeployment(missDeletion, addRouter("az1", "red"), (fixture) =>
    fixture.set("az1.nb", "Logical_Switch_Port", "ts1-az1", { external_ids: { "ovn-ic-apply": "red" } }),
  );
  const manifest: Manifest = {
    version: 1,
    name: "red",
    zones: { az1: { routers: { red: { transit_switches: { ts1: { switch_port: "ts1-red" } } } } } },
  };
  const { plan } = await deployment.run((session, options) =>
    applyManifest(session, [manifest], { ...options, prune: true }),
  );
  expect(plan.errors).not.toContainEqual(expect.objectContaining({ code: "IC0427" }));
  expect(deployment.listNames("az1", "Logical_Switch_Port")).not.toContain("ts1-az1");
});

test("attach ignores the outdated record of a zone that runs OVN's controller", async () => {
  const deployment = await createDeployment(addRouter("az2", "red"), (fixture) =>
    missDeletion(fixture).runOvnController("az1", "26.03.0"),
  );
  expect(await attach(deployment, "az2", "red")).toMatchObject({ errors: [] });
});

test.each(COMMANDS)(
  "%s reuses the rows of a withdrawn port, which is exported only then",
  async (_, join) => {
    const deployment = await createDeployment(withdrawPort);
    expect(deployment.getAttachment("az1", "lr1", "ts1")).toBeUndefined();
    const { errors } = await join(deployment, "az1", "lr1");
    expect(errors).toEqual([]);
    expect(deployment.getAttachment("az1", "lr1", "ts1")).toMatchObject({
      switch_port: "ts1-az1",
      networks: ["169.254.100.1/24"],
    });
    expect(deployment.getView("az1").nbIndexes.switchPortByName.get("ts1-az1")?.enabled).toBeNull();
    expect(deployment.state.ic.icSbIndexes.portByName.has("ts1-az1")).toBe(true);
  },
);

test.each(COMMANDS)("%s refuses to keep a withdrawn port that would learn every tag", async (_, join) => {
  const deployment = await createDeployment(
    withdrawPort,
    setRouterPort(1, "lr1-ts1", { options: { "ic-route-tag": "red" } }),
    setRouterPort(2, "lr2-ts1", {
      options: { "ic-route-tag": "blue", "ic-route-learn-tag-rules": "allow:blue" },
    }),
  );
  await expect(join(deployment, "az1", "lr1")).rejects.toMatchObject({
    code: "refused",
    result: { plan: { domainJoins: expect.arrayContaining([expect.objectContaining({ kind: "tags" })]) } },
  });
});

test("apply does not keep a withdrawn port on the private switch of another manifest", async () => {
  const deployment = await createDeployment(withdrawPort, (fixture) =>
    fixture.set("ic.nb", "Transit_Switch", "ts1", { external_ids: { "ovn-ic-apply": "blue" } }),
  );
  await expect(apply(deployment, "az1", "lr1")).rejects.toMatchObject({ code: "failed-precondition" });
});

test("detach deletes a withdrawn port, and keeps the new tenant's reservation of its address", async () => {
  const deployment = await createDeployment(withdrawPort, reserve("169.254.100.1/24", "az2/red"));
  const link = { zone: "az1", router: "lr1", transit: "ts1" };
  expect(await deployment.run((session, options) => detachRouter(session, link, options))).toMatchObject({
    errors: [],
  });
  expect(deployment.listNames("az1", "Logical_Switch_Port")).not.toContain("ts1-az1");
  expect(deployment.getReservations("ts1")).toEqual({ "169.254.100.1/24": "az2/red" });
});

test.each(COMMANDS)("%s requests no key on an outdated copy, and keeps its record", async (_, join) => {
  const read = async (...mutations: FixtureMutation[]) => {
    const deployment = await createDeployment(addRouter("az1", "red"), ...mutations);
    const getRecord = () => findRecordedSwitchUuid(deployment.getView("az1"), "ts1");
    const record = getRecord();
    const { errors, plan } = await join(deployment, "az1", "red");
    expect(errors).toEqual([]);
    expect(getRecord()).toBe(record);
    return plan.steps.some(({ rows }) => JSON.stringify(rows).includes("requested-tnl-key"));
  };
  expect([await read(), await read(outdateRecord)]).toEqual([true, false]);
});

test.each(COMMANDS)("%s does not allocate the address of a withdrawn port", async (_, join) => {
  const deployment = await createDeployment(withdrawPort, addRouter("az2", "red"));
  await join(deployment, "az2", "red");
  expect(deployment.getReservations("ts1")).toEqual({ "169.254.100.3/24": "az2/red" });
});

test.each(COMMANDS)(
  "%s reserves the address of a withdrawn port, unless the new tenant has it",
  async (_, join) => {
    const free = await createDeployment(withdrawPort);
    await join(free, "az1", "lr1");
    expect(free.getReservations("ts1")).toEqual({ "169.254.100.1/24": "az1/lr1" });
    const taken = await createDeployment(withdrawPort, reserve("169.254.100.1/24", "az2/red"));
    expect((await join(taken, "az1", "lr1")).plan.errors).toContainEqual(
      expect.objectContaining({ code: "IC0308" }),
    );
  },
);

test.each(COMMANDS)("%s refuses to keep a withdrawn port that would join two tenants", async (_, join) => {
  const deployment = await createDeployment(
    withdrawPort,
    addTransitSwitch("ts2"),
    addRouter("az1", "new"),
    addRouter("az2", "old"),
  );
  for (const [zone, router, transit] of [
    ["az1", "new", "ts1"],
    ["az2", "old", "ts2"],
    ["az1", "lr1", "ts2"],
  ] as const)
    expect((await attach(deployment, zone, router, transit)).errors, router).toEqual([]);
  await expect(join(deployment, "az1", "lr1")).rejects.toMatchObject({
    code: "refused",
    result: { plan: { domainJoins: [{ kind: "private-switches" }] } },
  });
});
