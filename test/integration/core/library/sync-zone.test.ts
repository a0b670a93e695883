import { expect, onTestFinished, test } from "vitest";
import type { DatabaseOptions } from "#core/index";
import { createController, SyncError, simulateZone, syncZone } from "#core/index";
import { createInterruptedOutcome } from "#core/sync/pass/outcomes";
import type { Sandbox } from "#sandbox/index";
import { createTestClock } from "#test/harness/test-clock";
import { WAIT_TIMEOUT_MS, waitUntil } from "#test/harness/wait";
import {
  addRouter,
  attachToSwitch,
  createTestController,
  selectRows,
  setGateway,
  settle,
  startTestSandbox,
} from "#test/harness/zones/zones";

const MISSING = "unix:/nonexistent";

function inAz1({ env }: Sandbox): DatabaseOptions {
  return { environment: env, zone: "az1" };
}

/** Starts az2 with a bound transit port, and az1 without a controller. */
async function startWithRemotePort(): Promise<Sandbox> {
  const sandbox = await startTestSandbox();
  const az2 = createTestController(sandbox, "az2");
  az2.start();
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts1"]);
  await addRouter(sandbox, "az2", 2);
  await settle(sandbox, az2);
  await attachToSwitch(sandbox, "az2", 2);
  await setGateway(sandbox, "az2", "gw2");
  await settle(sandbox, az2);
  await sandbox.run("ovn-nbctl", ["--wait=sb", "sync"], "az1");
  return sandbox;
}

async function expectBoundRemotePort(sandbox: Sandbox): Promise<void> {
  const bindings = await selectRows(sandbox, "az1.sb", "Port_Binding", "type,chassis");
  expect(bindings).toContainEqual(["remote", expect.stringMatching(/^[0-9a-f-]{36}$/)]);
}

function waitForRemotePort(sandbox: Sandbox): Promise<unknown> {
  const listTypes = () => selectRows(sandbox, "az1.nb", "Logical_Switch_Port", "type");
  return waitUntil(async () => (await listTypes()).flat().includes("remote"), "the port of az2 is in NB");
}

test("a pass with a slow ovn-northd binds the new remote port, and returns the changed rows", async () => {
  const sandbox = await startWithRemotePort();
  const northd = sandbox.processes.get("az1/northd");
  northd?.kill("SIGSTOP");
  const pass = syncZone(inAz1(sandbox));
  await waitForRemotePort(sandbox);
  northd?.kill("SIGCONT");
  const { zone, status, rows } = await pass;
  expect({ zone, status }).toEqual({ zone: "az1", status: "in-sync" });
  expect(rows).toContainEqual(expect.objectContaining({ table: "Logical_Switch_Port", name: "ts1-az2" }));
  await expectBoundRemotePort(sandbox);
  expect(await syncZone(inAz1(sandbox))).toMatchObject({ status: "in-sync", transactions: 0, rows: [] });
});

test("a pass has not converged while the remote port of an interrupted pass has no binding", async () => {
  const sandbox = await startWithRemotePort();
  const northd = sandbox.processes.get("az1/northd");
  northd?.kill("SIGSTOP");
  const abort = new AbortController();
  const interrupted = syncZone(inAz1(sandbox), abort.signal);
  await waitForRemotePort(sandbox);
  abort.abort();
  expect(await interrupted).toMatchObject({ status: "not-converged" });
  const clock = createTestClock([/^bindings: ovn-northd/]);
  expect(await syncZone({ ...inAz1(sandbox), clock })).toMatchObject({
    status: "not-converged",
    message: expect.stringContaining("ovn-northd has not created a binding for remote port ts1-az2"),
  });
  northd?.kill("SIGCONT");
  expect(await syncZone(inAz1(sandbox))).toMatchObject({ status: "in-sync" });
  await expectBoundRemotePort(sandbox);
});

test("while a controller is active, a pass returns standby and writes nothing", async () => {
  const sandbox = await startTestSandbox({ azs: ["az1"], northd: false });
  await using controller = createController(inAz1(sandbox));
  controller.start();
  await controller.waitUntil(() => controller.settled, AbortSignal.timeout(WAIT_TIMEOUT_MS));
  expect(await syncZone(inAz1(sandbox))).toMatchObject({ status: "standby", rows: [] });
});

test.each(Object.entries({ syncZone, simulateZone }))("%s names an unreachable database", async (_, run) => {
  const sandbox = await startTestSandbox({ azs: ["az1"], northd: false });
  const clock = createTestClock([/^sync: OVN_IC_Southbound .*No such file/]);
  const pass = run({ environment: sandbox.env, remotes: { icSb: MISSING }, clock });
  await expect(pass).rejects.toBeInstanceOf(SyncError);
  await expect(pass).rejects.toMatchObject({
    name: "SyncError",
    code: "unreachable",
    message: expect.stringMatching(/OVN_IC_Southbound \(unix:\/nonexistent: .*nothing was written$/),
    result: { status: "error", rows: [] },
  });
});

test("a pass that is interrupted while connected servers send their rows has not converged", async () => {
  const sandbox = await startTestSandbox({ azs: ["az1"], northd: false });
  await using controller = createController(inAz1(sandbox));
  const clients = Object.values(controller.connections).map(({ client }) => client);
  const outcome = new Promise((resolve) => {
    for (const { session } of clients)
      session.onStateChange(() => {
        if (clients.every(({ connected }) => connected))
          resolve(createInterruptedOutcome(controller, false, "60 seconds"));
      });
  });
  controller.start();
  expect(await outcome).toEqual({
    status: "not-converged",
    message: expect.stringMatching(/^changes still pending after 60 seconds: waiting for OVN_/),
  });
});

test("a pass in a zone without a name throws failed-precondition", async () => {
  const sandbox = await startTestSandbox({ azs: ["az1"], northd: false });
  await sandbox.run("ovn-nbctl", ["set", "NB_Global", ".", 'name=""'], "az1");
  await expect(syncZone(inAz1(sandbox))).rejects.toMatchObject({ code: "failed-precondition" });
});

test.each([
  { timeout: -1 },
  { timeout: 0 },
  { timeout: Number.NaN },
  { cronInterval: 60 },
  { mode: "cron", cronInterval: -1 } as const,
])("%o is an invalid argument", (options) =>
  expect(syncZone(options)).rejects.toMatchObject({ code: "invalid-argument" }),
);

function startUnconnectedController() {
  const controller = createController({
    remotes: { nb: MISSING, sb: MISSING, icNb: MISSING, icSb: MISSING },
  });
  onTestFinished(() => controller.close());
  controller.start();
  return controller;
}

test("closing a controller rejects pending and later waits", async () => {
  const controller = startUnconnectedController();
  const pending = expect(controller.waitUntil(() => false)).rejects.toMatchObject({ code: "closed" });
  await controller[Symbol.asyncDispose]();
  await pending;
  await expect(controller.waitUntil(() => false)).rejects.toMatchObject({ code: "closed" });
});

test("a wait that times out names the databases that did not respond", async () => {
  const controller = startUnconnectedController();
  await expect(controller.waitUntil(() => controller.settled, AbortSignal.timeout(50))).rejects.toMatchObject(
    {
      code: "timeout",
      message: expect.stringMatching(
        /^the controller timed out waiting for OVN_Northbound .*OVN_IC_Southbound/,
      ),
    },
  );
});
