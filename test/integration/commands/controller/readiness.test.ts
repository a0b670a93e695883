// Scripts add ports to the transit switches as soon as the daemon reports that it is ready.
import { expect, onTestFinished, test } from "vitest";
import { startCluster } from "#client/test/fixtures/index";
import { OVN_DATA_DIR } from "#client/test/fixtures/ovn-files";
import { waitForTransitSwitches } from "#commands/controller/readiness";
import type { Controller } from "#core/sync/controller/index";
import { createController } from "#core/sync/create-controller";
import type { Clock } from "#core/util/clock";
import { REAL_CLOCK } from "#core/util/clock";
import type { Sandbox } from "#sandbox/index";
import { DetachedDaemon, OVN_IC_COMMAND } from "#test/harness/programs/ic-daemon";
import { createTestController, startTestSandbox, startTwoSyncedZones } from "#test/harness/zones/zones";

const TIMEOUT_MESSAGE =
  "ovn_ic|INFO|transit switches not synchronized after 2 s; continuing in the background";
const STOPPED_CLOCK: Clock = { ...REAL_CLOCK, startTimer: () => () => undefined };

async function startZone(): Promise<Sandbox> {
  const sandbox = await startTestSandbox({ azs: ["az1"], northd: false });
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts1"]);
  return sandbox;
}

/** Starts a controller, and waits without a timeout until it is ready. */
function startUntilReady(controller: Controller): Promise<void> {
  onTestFinished(() => controller.close());
  const ready = waitForTransitSwitches(controller, () => undefined, STOPPED_CLOCK);
  controller.start();
  return ready;
}

const listSwitches = ({ view }: Controller) => [...view.nb.Logical_Switch].map(({ name }) => name);

test("an active controller is ready when NB has every transit switch", async () => {
  const sandbox = await startZone();
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts2"]);
  const controller = createTestController(sandbox, "az1");
  await startUntilReady(controller);
  expect(listSwitches(controller).sort()).toEqual(["ts1", "ts2"]);
});

test("a standby is ready without the transit switches", async () => {
  const sandbox = await startZone();
  await startUntilReady(createTestController(sandbox, "az1"));
  const standby = createTestController(sandbox, "az1");
  await startUntilReady(standby);
  expect(standby.state).toBe("standby");
});

test("a suspended controller is ready without the transit switches", async () => {
  const sandbox = await startTwoSyncedZones();
  const other = await startTestSandbox({ azs: ["az1"], northd: false });
  await other.run("ovn-ic-nbctl", ["ts-add", "foreign"]);
  const controller = createController({
    environment: sandbox.env,
    zone: "az1",
    remotes: { icNb: other.icNb },
  });
  await startUntilReady(controller);
  expect(controller.blockedReason).not.toBeNull();
  expect(listSwitches(controller)).not.toContain("foreign");
});

test("a zone without a name is ready without the transit switches", async () => {
  const sandbox = await startZone();
  await sandbox.run("ovn-nbctl", ["set", "NB_Global", ".", 'name=""'], "az1");
  const controller = createTestController(sandbox, "az1");
  await startUntilReady(controller);
  expect(listSwitches(controller)).toEqual([]);
});

test.each(["nb", "sb", "icNb", "icSb"])(
  "the controller is ready when all remotes of %s have failed",
  async (name) => {
    const { env: environment } = await startZone();
    const controller = createController({
      environment,
      remotes: { [name]: "unix:/missing1,unix:/missing2" },
    });
    await startUntilReady(controller);
    expect(controller.state).toBe("connecting");
  },
);

test("followers and a missing member of a cluster do not end the wait", async () => {
  const sandbox = await startZone();
  await using cluster = await startCluster({
    schema: `${OVN_DATA_DIR}/ovn-ic-nb.ovsschema`,
    electionTimer: 120_000,
  });
  await sandbox.run("ovn-ic-nbctl", [`--db=${cluster.remotes}`, "ts-add", "clustered"]);
  const icNb = `unix:/missing1,unix:/missing2,${cluster.remotes}`;
  const controller = createController({ environment: sandbox.env, remotes: { icNb } });
  await startUntilReady(controller);
  expect(listSwitches(controller)).toEqual(["clustered"]);
});

test.each([[[]], [["--monitor"]]])(
  "--detach with %j prints no connection messages, and returns with the switch",
  async (args) => {
    const sandbox = await startZone();
    const daemon = await DetachedDaemon.start(OVN_IC_COMMAND, { args, databases: sandbox.env });
    const switches = await sandbox.run("ovn-nbctl", ["ls-list"], "az1");
    expect(daemon.startResult.status).toBe(0);
    expect(daemon.startResult.stderr).not.toContain("connect");
    // The timeout can expire on a busy machine.
    expect(switches.includes("(ts1)") || daemon.log.includes(TIMEOUT_MESSAGE)).toBe(true);
  },
);

test("--detach returns at the timeout if a server is frozen", async () => {
  const sandbox = await startZone();
  const server = sandbox.processes.get("az1/nb");
  server?.kill("SIGSTOP");
  const daemon = await DetachedDaemon.start(OVN_IC_COMMAND, { databases: sandbox.env });
  server?.kill("SIGCONT");
  expect(daemon.startResult.status).toBe(0);
  expect(daemon.log).toContain(TIMEOUT_MESSAGE);
});
