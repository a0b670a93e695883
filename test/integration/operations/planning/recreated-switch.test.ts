// These scenarios take several plans. The other cases are in test/unit/operations/planning.
import { expect, test } from "vitest";
import { findRecordedSwitchUuid } from "#core/model/index";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import {
  addRouter,
  addTransitSwitch,
  usePlannedDeployments,
} from "#test/harness/deployment/planned-deployment";
import { outdateRecord, withdrawPort } from "#test/unit/analysis/doctor/cases/ports";
import { attach, COMMANDS, reserve } from "#test/unit/operations/planning/recreated-switch-fixtures";

const createDeployment = usePlannedDeployments();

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
