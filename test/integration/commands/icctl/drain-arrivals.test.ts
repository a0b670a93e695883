// `gateway drain` and `gateway undrain` while a platform adds and deletes ports.

import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { drainGateway, undrainGateway } from "#operations/index";
import type { ChangeReporter, ChangeResult, EditPlan } from "#operations/pipeline/index";
import { ChangeSession } from "#operations/pipeline/index";
import { joinCtlCommands } from "#test/harness/command-line";
import { createExpiringLimits } from "#test/harness/expiring-waits";
import { createTempDirectory } from "#test/harness/programs/ic-daemon";
import { WAIT_TIMEOUT_MS, waitUntil } from "#test/harness/wait";
import { getEndpoints } from "#test/harness/zones/endpoints";
import { selectRows } from "#test/harness/zones/zones";
import { assignGateways, SILENT_PEER, startDeployment } from "./gateway-deployment.ts";

/** Starts a deployment in which gw1 is active for the port lr1-ts1. Tenant N has the port tN on the same switch. */
async function startPlatform() {
  const deployment = await startDeployment(...assignGateways({ gw1: 20, gwb: 10 }));
  const { sandbox, nbctl, settled } = deployment;
  const write = async (...commands: string[]) => {
    await nbctl("az1", "--wait=sb", ...joinCtlCommands(...commands));
    await settled();
  };
  const session = await ChangeSession.open(getEndpoints(sandbox), { timeout: WAIT_TIMEOUT_MS });
  onTestFinished(() => session.close());
  return {
    ...deployment,
    session,
    write,
    addTenant: (n: number, gateways = ["gw1 20", "gwb 10"]) =>
      write(
        `lr-add r${n}`,
        `lrp-add r${n} t${n} 0a:00:00:00:65:0${n} 169.254.100.${100 + n}/24`,
        ...gateways.map((gateway) => `lrp-set-gateway-chassis t${n} ${gateway}`),
        `lsp-add ts1 ts1-t${n}`,
        `set Logical_Switch_Port ts1-t${n} type=router addresses=router options:router-port=t${n}`,
      ),
    deleteTenant: (n: number) => write(`lr-del r${n}`, `lsp-del ts1-t${n}`),
    /** Returns the priority of gw1, by port. */
    readGw1: async () => {
      const rows = await selectRows(sandbox, "az1.nb", "Gateway_Chassis", "name,priority");
      return Object.fromEntries(
        rows.flatMap(([name, priority]) =>
          String(name).endsWith("-gw1") ? [[String(name).replace(/-gw1$/, ""), priority]] : [],
        ),
      );
    },
  };
}

/** Returns a reporter that records the rows of each plan, and awaits `interfere` with the plan's number. */
function watchPlans(interfere: (count: number) => Promise<unknown> | false = () => false) {
  const plans: string[][] = [];
  const onPlan = async ({ steps }: EditPlan) => {
    const rows = steps.flatMap((step) => step.rows).filter(({ table }) => table === "Gateway_Chassis");
    await interfere(plans.push(rows.map(({ name }) => name)));
  };
  return { plans, onPlan };
}

/** Returns a `confirm` function that awaits `interfere` during the first prompt, and counts the prompts. */
function watchPrompts(interfere: () => Promise<unknown>) {
  const prompts = { count: 0 };
  const confirm: ChangeReporter["confirm"] = async () => {
    if (++prompts.count === 1) await interfere();
    return true;
  };
  return { prompts, confirm };
}

const summarize = ({ status, verification }: ChangeResult) => [status, verification?.result];

test.each(["planning", "the prompt"])(
  "a drain commits its plan if ports are added and deleted during %s, and then moves the new port alone",
  async (phase) => {
    const { session, addTenant, deleteTenant, readGw1, readRemoteGateway } = await startPlatform();
    await addTenant(1);
    const interfere = () => addTenant(2).then(() => deleteTenant(1));
    const { plans, onPlan } = watchPlans((count) => phase === "planning" && count === 1 && interfere());
    const { prompts, confirm } = watchPrompts(interfere);
    const reporter = phase === "planning" ? { onPlan } : { onPlan, confirm };
    const result = await drainGateway(session, "gw1", { reporter });
    expect(plans).toEqual([["lr1-ts1-gw1", "t1-gw1"], ["t2-gw1"]]);
    expect(prompts.count).toBe(phase === "planning" ? 0 : 1);
    expect(summarize(result)).toEqual(["applied", "verified"]);
    expect(result.steps.map(({ written }) => written)).toEqual([true, true]);
    expect(await readGw1()).toEqual({ "lr1-ts1": 0, t2: 0 });
    expect(await readRemoteGateway()).toBe("gwb");
  },
);

test.each([
  ["its priority", "gw1 25"],
  ["its standby", "gwc 15"],
])("a planned port that changes %s during the prompt causes a second prompt", async (_, gateway) => {
  const { session, write } = await startPlatform();
  const { prompts, confirm } = watchPrompts(() => write(`lrp-set-gateway-chassis lr1-ts1 ${gateway}`));
  const result = await drainGateway(session, "gw1", { reporter: { confirm } });
  expect([prompts.count, ...summarize(result)]).toEqual([2, "applied", "verified"]);
});

test("a drain is incomplete if a port arrives during each of four plans", async () => {
  const { session, addTenant, readGw1 } = await startPlatform();
  const { onPlan } = watchPlans(addTenant);
  const result = await drainGateway(session, "gw1", { reporter: { onPlan } });
  expect(summarize(result)).toEqual(["applied", "incomplete"]);
  expect(result.verification?.findings).toMatchObject([{ text: expect.stringContaining("port t4 ") }]);
  expect(await readGw1()).toEqual({ "lr1-ts1": 0, t1: 0, t2: 0, t3: 0, t4: 20 });
});

test("a new port without a standby stays on the gateway, and leaves the drain incomplete", async () => {
  const { session, addTenant, readGw1 } = await startPlatform();
  const { confirm } = watchPrompts(() => addTenant(1, ["gw1 20"]));
  const result = await drainGateway(session, "gw1", { reporter: { confirm } });
  expect(summarize(result)).toEqual(["applied", "incomplete"]);
  expect(await readGw1()).toEqual({ "lr1-ts1": 0, t1: 20 });
});

test("a drain is pending if another zone binds a new port to the gateway that the port has left", async () => {
  const { sandbox, run, az2, addTenant, nbctl } = await startPlatform();
  expect(await run("gateway drain gw1 --yes")).toMatchObject({ status: 0 });
  const { onPlan } = watchPlans(async () => {
    await addTenant(1);
    await az2.close();
    await nbctl("az1", "lrp-set-gateway-chassis", "t1", "gw1", "5");
    const readGateway = () => sandbox.run("ovn-ic-sbctl", ["get", "Port_Binding", "ts1-t1", "gateway"]);
    await waitUntil(async () => (await readGateway()).includes("gwb"), "IC-SB has the new gateway");
  });
  const limits = createExpiringLimits(/^verification: .*az2 still binds port/, SILENT_PEER);
  await using session = await ChangeSession.open(getEndpoints(sandbox), limits);
  const result = await drainGateway(session, "gw1", { reporter: { onPlan } });
  expect(summarize(result)).toEqual(["unchanged", "pending"]);
  expect(result.verification?.findings[0]?.text).toContain("ts1-t1");
});

test("a reset of a planned port is a revert, which does not name a new port", async () => {
  const { session, addTenant, nbctl, stopClaiming } = await startPlatform();
  const { onPlan } = watchPlans(() => addTenant(1).then(stopClaiming));
  let reset: Promise<unknown> | undefined;
  const onCommitted = () => {
    reset = nbctl("az1", "lrp-set-gateway-chassis", "lr1-ts1", "gw1", "25");
  };
  const result = await drainGateway(session, "gw1", { reporter: { onPlan, onCommitted } });
  await reset;
  expect(summarize(result)).toEqual(["applied", "reverted"]);
  expect(result.verification?.findings).toMatchObject([{ text: expect.stringMatching(/ port lr1-ts1$/) }]);
});

test("a saved plan moves only its own ports, exits with 6, and is refused if one of them has changed", async () => {
  const { run, write, addTenant, deleteTenant, readGw1 } = await startPlatform();
  const file = join(createTempDirectory(), "plan.json");
  await addTenant(1);
  expect(await run(`gateway drain gw1 --dry-run --out ${file}`)).toMatchObject({ status: 2 });
  await addTenant(2);
  await deleteTenant(1);
  await write("lrp-set-gateway-chassis lr1-ts1 gwc 15");
  const mismatch = { status: 1, stderr: expect.stringContaining("does not match") };
  expect(await run(`gateway drain gw1 --plan ${file}`)).toMatchObject(mismatch);
  await write("lrp-del-gateway-chassis lr1-ts1 gwc");
  expect(await run(`gateway drain gwb --plan ${file}`)).toMatchObject(mismatch);
  expect(await run(`gateway drain gw1 --plan ${file}`)).toMatchObject({
    status: 6,
    stderr: expect.stringMatching(/port t2 arrived.*ovn-icctl gateway drain gw1/s),
  });
  expect(await readGw1()).toEqual({ "lr1-ts1": 0, t2: 20 });
  expect(await run(`gateway drain gw1 --plan ${file}`)).toMatchObject(mismatch);
  expect(await run("gateway drain gw1 --yes")).toMatchObject({ status: 0 });
  expect(await readGw1()).toEqual({ "lr1-ts1": 0, t2: 0 });
});

test("an undrain commits its plan, and then restores a port that was drained during the prompt", async () => {
  const { session, run, addTenant, deleteTenant, readGw1 } = await startPlatform();
  await addTenant(1);
  await drainGateway(session, "gw1");
  const { plans, onPlan } = watchPlans();
  const { prompts, confirm } = watchPrompts(async () => {
    await deleteTenant(1);
    await addTenant(2);
    expect(await run("gateway drain gw1 --yes")).toMatchObject({ status: 0 });
  });
  const result = await undrainGateway(session, "gw1", { reporter: { onPlan, confirm } });
  expect(plans).toEqual([["lr1-ts1-gw1", "t1-gw1"], ["t2-gw1"]]);
  expect([prompts.count, ...summarize(result)]).toEqual([1, "applied", "verified"]);
  expect(await readGw1()).toEqual({ "lr1-ts1": 20, t2: 20 });
});

test("a repeated drain that is rolled back leaves the ports of the first drain on their new gateway", async () => {
  const { run, addTenant, stopClaiming, readGw1 } = await startPlatform();
  expect(await run("gateway drain gw1 --yes")).toMatchObject({ status: 0 });
  await addTenant(1);
  await stopClaiming();
  expect(await run("gateway drain gw1 --yes", /^(verification|move)/)).toMatchObject({ status: 4 });
  expect(await readGw1()).toEqual({ "lr1-ts1": 0, t1: 20 });
});

test("without IC-NB, an undrain restores the priorities that an incomplete undrain has left", async () => {
  const { run, write, readGw1 } = await startPlatform();
  expect(await run("gateway drain gw1 --yes")).toMatchObject({ status: 0 });
  await write("remove NB_Global . options ovn-ic-drained-gateway-gw1");
  await run("gateway undrain gw1 --yes --ic-nb-db=unix:/nonexistent");
  expect(await readGw1()).toEqual({ "lr1-ts1": 20 });
});
