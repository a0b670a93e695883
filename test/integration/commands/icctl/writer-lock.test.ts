// The writer lock and the replicas of a change, on IC databases without zones.
import { spawn } from "node:child_process";
import { OvsdbClient } from "ovsdb-client-ts";
import { expect, onTestFinished, test, vi } from "vitest";
import type { Server } from "#client/test/fixtures/index";
import { NO_ELECTIONS, startCluster, startStandalone, transact } from "#client/test/fixtures/index";
import { ConnectionPool } from "#core/connection/connection-pool";
import { isLockHeld } from "#core/connection/lock-probes";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import { icNb } from "#core/schema/ic-nb";
import { icSb } from "#core/schema/ic-sb";
import { yieldToIo } from "#core/util/event-loop";
import { catchUp } from "#deployment/reader/catch-up";
import * as library from "#operations/index";
import { acquireWriterLock, WRITER_LOCK } from "#operations/pipeline/commit/writer-lock";
import { planChange } from "#operations/pipeline/plan/plan-change";
import { ChangeSession } from "#operations/pipeline/session/session";
import { createExpiringLimits } from "#test/harness/expiring-waits";
import { OVN_ICCTL_COMMAND } from "#test/harness/programs/ic-daemon";
import { WAIT_TIMEOUT_MS, waitUntil } from "#test/harness/wait";

const TS1 = { name: "ts1", other_config: new Map([["subnet", "169.254.1.0/24"]]) };

async function stopAtEnd<T extends { stop(): Promise<void> }>(starting: Promise<T>): Promise<T> {
  const started = await starting;
  onTestFinished(() => started.stop());
  return started;
}

const startIcNb = () =>
  stopAtEnd(startStandalone({ schema: icNb, seed: (txn) => void txn.insert("Transit_Switch", TS1) }));

const startIcNbCluster = () =>
  stopAtEnd(
    startCluster({
      schema: icNb,
      electionTimer: NO_ELECTIONS,
      seed: (txn) => void txn.insert("Transit_Switch", TS1),
    }),
  );

/** Opens a session with a new IC-SB. */
async function openSession(icNbRemotes: string) {
  const south = await stopAtEnd(startStandalone({ schema: icSb }));
  const session = await library.openSession({ icNb: icNbRemotes, icSb: south.remote });
  onTestFinished(() => session.close());
  return session;
}

/** Requests the writer lock, and returns when the lock is held or the request is queued. */
async function requestLock(remotes: string) {
  let isWaiting = false;
  let isHeld = false;
  const onWaiting = () => {
    isWaiting = true;
  };
  const acquired = acquireWriterLock({ remotes, tls: {} }, { timeout: WAIT_TIMEOUT_MS, onWaiting }).then(
    (lock) => {
      isHeld = true;
      return lock;
    },
  );
  onTestFinished(async () => (await acquired).release());
  while (!isWaiting && !isHeld) await Promise.race([acquired, yieldToIo()]);
  return { acquired, isWaiting };
}

const addSwitch = (server: Server, name: string) =>
  transact(server.remote, server.database, { op: "insert", table: "Transit_Switch", row: { name } });

test("a change waits for longer than its timeout while the queue advances", async () => {
  const { remote } = await startIcNb();
  const first = await (await requestLock(remote)).acquired;
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
  try {
    const queue = [await requestLock(remote), await requestLock(remote), await requestLock(remote)];
    let holder = first;
    for (const { acquired } of queue) {
      await vi.advanceTimersByTimeAsync(0.75 * WAIT_TIMEOUT_MS);
      await holder.release();
      holder = await acquired;
      // The server has notified the queue when it replies to the holder.
      await holder.confirm();
      await yieldToIo();
    }
  } finally {
    vi.useRealTimers();
  }
});

test("a forced change takes no progress lock, so that no client can extend its wait", async () => {
  const { remote } = await startIcNb();
  await (await requestLock(remote)).acquired;
  await using other = await OvsdbClient.connect({ remotes: remote, schema: icNb });
  let isProgressLockHeld: Promise<boolean> | undefined;
  const onLock = () => {
    isProgressLockHeld ??= isLockHeld(other.session, `${WRITER_LOCK}_progress_0`, {
      timeout: WAIT_TIMEOUT_MS,
    });
  };
  const options = { force: true, reporter: { onLock } };
  const { endpoints } = await openSession(remote);
  await using session = await ChangeSession.open(endpoints, createExpiringLimits(/^writer lock:/));
  const result = await library.reserveAddresses(session, { transitSwitch: "ts1" }, options);
  expect([result.status, await isProgressLockHeld]).toEqual(["applied", false]);
});

test("SIGKILL of the holder passes the lock to the next change", async () => {
  const north = await startIcNb();
  const south = await stopAtEnd(startStandalone({ schema: icSb }));
  const first = await (await requestLock(north.remote)).acquired;
  const [file = "", ...args] = [...OVN_ICCTL_COMMAND, "ipam", "next", "ts1"];
  const env = { ...process.env, OVN_IC_NB_DB: north.remote, OVN_IC_SB_DB: south.remote };
  const child = spawn(file, args, { env });
  onTestFinished(() => void child.kill("SIGKILL"));
  let stderr = "";
  child.stderr.on("data", (data) => {
    stderr += data;
  });
  await waitUntil(() => stderr !== "", "the command waits");
  expect(stderr).toContain("waiting for another command");
  // The server grants the lock to the suspended command, which cannot release it.
  child.kill("SIGSTOP");
  await first.release();
  const next = await requestLock(north.remote);
  expect(next.isWaiting).toBe(true);
  child.kill("SIGKILL");
  await (await next.acquired).confirm();
});

test("another change commits during a prompt, and the prompt is repeated with a new plan", async () => {
  const session = await openSession((await startIcNb()).remote);
  const reserve = (options = {}) => library.reserveAddresses(session, { transitSwitch: "ts1" }, options);
  let prompts = 0;
  const confirm = async () => prompts++ > 0 || (await reserve()).status === "applied";
  expect(await reserve({ reporter: { confirm } })).toMatchObject({ status: "applied" });
  expect(prompts).toBe(2);
});

test("confirm approves a plan only by returning true", async () => {
  const session = await openSession((await startIcNb()).remote);
  for (const answer of ["no", 1, { confirmed: false }, undefined, true]) {
    const reporter = { confirm: async () => answer as boolean };
    const { status } = await library.reserveAddresses(session, { transitSwitch: "ts1" }, { reporter });
    expect(status).toBe(answer === true ? "applied" : "planned");
  }
});

test("planning lets connections respond, and ignores the changes that arrive meanwhile", async () => {
  const north = await startIcNb();
  const session = await openSession(north.remote);
  const snapshot = session.deployment();
  await addSwitch(north, "ts2");
  await session.catchUp(WAIT_TIMEOUT_MS);
  const edit: DatabaseEdit<"icNb"> = {
    database: "icNb",
    zone: null,
    fill: (txn) => void txn.insert("Transit_Switch", { name: "ts2" }),
  };
  const events: string[] = [];
  setImmediate(() => events.push("event loop"));
  const { steps } = await planChange(snapshot, { edits: [edit] });
  expect([...events, steps.length]).toEqual(["event loop", 1]);
});

test("a change in a cluster waits at the leader, and plans again if the lock is stolen or the leader changes", async () => {
  const north = await startIcNbCluster();
  const session = await openSession(north.remotes);
  const other = await OvsdbClient.connect({ remotes: north.remotes, schema: icNb });
  onTestFinished(() => other.close());
  const lock = other.lock(WRITER_LOCK);
  await lock.acquire();
  const changeLeader = async () => {
    const leader = await north.leader();
    await leader.appctl("cluster/failure-test", "transfer-leadership");
    await waitUntil(async () => (await north.leader()) !== leader, "another member is the leader");
  };
  const disruptions = [() => lock.steal(), changeLeader];
  const events: string[] = [];
  const reporter: library.ChangeReporter = {
    onLock({ state }) {
      events.push(state);
      if (state === "waiting") void lock.release();
    },
    onPlan: () => disruptions.shift()?.(),
    onReplan: () => void events.push("replan"),
    onCommitted: () => void events.push("committed"),
  };
  await library.reserveAddresses(session, { transitSwitch: "ts1" }, { reporter });
  expect(events).toEqual(["waiting", "done", "replan", "waiting", "done", "replan", "done", "committed"]);
});

test("a replica on a lagging follower catches up with the leader before planning", async () => {
  const north = await startIcNbCluster();
  const leader = await north.leader();
  const [follower = leader] = north.members.filter((member) => member !== leader);
  const client = await OvsdbClient.connect({
    remotes: follower.remote,
    database: icNb.name,
    leaderOnly: false,
  });
  onTestFinished(() => client.close());
  const replica = await client.replica({ Transit_Switch: {} }).synced();
  await follower.appctl("cluster/failure-test", "stop-raft-rpc");
  await addSwitch(leader, "ts2");

  const pool = new ConnectionPool({ timeout: WAIT_TIMEOUT_MS });
  onTestFinished(() => pool.close());
  const servers = pool.getServers("icNb", { remotes: north.remotes, tls: {} });
  const names = catchUp(client, replica, servers, WAIT_TIMEOUT_MS).then(() =>
    [...replica.table("Transit_Switch")].map(({ name }) => name),
  );
  await follower.appctl("cluster/failure-test", "clear");
  // The leader notices the missing entry when it sends the next one.
  await addSwitch(leader, "ts3");
  expect(await names).toContain("ts2");
});
