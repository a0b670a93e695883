/** Tests the two ways in which a controller writes: planned transactions, and its status in NB. */
import { expect, test, vi } from "vitest";
import { ZONE_LOCK } from "#core/model/index";
import { commitPlanned } from "#core/sync/controller/commit";
import { StatusPublisher } from "#core/sync/controller/status-publisher";
import { ZoneLockLease } from "#core/sync/controller/zone-lock-lease";
import type { Reconciler } from "#core/sync/plan/index";
import { planSilently, updateRow } from "#core/sync/plan/index";
import { startCombinedServer } from "#test/harness/databases/combined-server";
import { openConnections, stopClock } from "./test-connections.ts";

/** Sets the name in NB_Global to the work key. */
const RENAME: Reconciler = {
  name: "rename",
  writes: ["nb"],
  dependsOnLeader: false,
  watches: {},
  keys: () => [],
  plan(name, view, plan) {
    for (const row of view.nb.NB_Global)
      updateRow(view, plan, "nb", "NB_Global", row, { columns: { name }, why: "" });
  },
};

async function startWriter() {
  const databases = await startCombinedServer();
  const { connections, view, sync } = await openConnections({ remotes: databases.remotes });
  const lock = connections.sb.client.lock(ZONE_LOCK);
  const lease = new ZoneLockLease(connections.sb.client.session, lock);
  await lock.acquire();
  const planRename = (key: string) => {
    const item = { reconciler: RENAME, key };
    return { database: "nb", parts: [{ item, operations: planSilently(view, item).operations.nb }] } as const;
  };
  const makeReadOnly = async () => {
    await databases.server.appctl("ovsdb-server/set-active-ovsdb-server", "unix:/nonexistent");
    await databases.server.appctl("ovsdb-server/connect-active-ovsdb-server");
  };
  return { ...databases, connections, view, sync, lock, lease, planRename, makeReadOnly };
}

test("a write needs the zone lock only if it has a lease", async () => {
  const { connections, lock, lease, planRename } = await startWriter();
  const rename = async (name: string, held: ZoneLockLease | null) =>
    (await commitPlanned(connections, "az1", held, planRename(name), "overwrite")).status;
  expect([await rename("a", lease), await rename("a", lease)]).toEqual(["committed", "unchanged"]);
  await lock.release();
  expect([await rename("b", lease), await rename("b", null)]).toEqual(["notLocked", "committed"]);
});

test.each([
  ["abort", "tryAgain"],
  ["overwrite", "committed"],
] as const)(
  "with the policy %s, a write to a row that has just changed has the status %s",
  async (onConflict, status) => {
    const { connections, planRename } = await startWriter();
    const commits = [planRename("a"), planRename("b")].map((planned) =>
      commitPlanned(connections, "az1", null, planned, onConflict),
    );
    expect(await Promise.all(commits)).toMatchObject([{ status: "committed" }, { status }]);
  },
);

test("the server checks the zone lock for a write to SB", async () => {
  const { connections, lock, lease, insert, sync, view } = await startWriter();
  await insert("sb", "Datapath_Binding", { tunnel_key: 1 });
  await sync();
  const reconciler: Reconciler = {
    ...RENAME,
    plan(_key, _view, plan) {
      for (const row of view.sb.Datapath_Binding)
        updateRow(view, plan, "sb", "Datapath_Binding", row, { columns: { tunnel_key: 2 }, why: "" });
    },
  };
  const item = { reconciler, key: "" };
  const planned = {
    database: "sb",
    parts: [{ item, operations: planSilently(view, item).operations.sb }],
  } as const;
  await lock.release();
  expect(await commitPlanned(connections, "az1", lease, planned, "overwrite")).toMatchObject({
    status: "notLocked",
  });
  expect(await commitPlanned(connections, "az1", null, planned, "overwrite")).toEqual({
    status: "committed",
  });
});

test("a write to a backup server is persistently unavailable, and one on a closed connection is retried", async () => {
  const { connections, planRename, makeReadOnly } = await startWriter();
  const planned = planRename("a");
  const commit = () => commitPlanned(connections, "az1", null, planned, "overwrite");
  await makeReadOnly();
  await connections.nb.client.sync();
  expect(await commit()).toMatchObject({ status: "unavailable", persistent: true });
  await connections.nb.client.close();
  expect(await commit()).toMatchObject({ status: "tryAgain" });
});

test("the status is written only if it differs, and undefined leaves a key as it is", async () => {
  const { connections, sync, lease } = await startWriter();
  const onWritten = vi.fn();
  const publisher = new StatusPublisher(connections.nb, onWritten);
  const publish = async (problem: string | null | undefined) => {
    publisher.publish({ problem }, lease);
    const { isWriting } = publisher;
    publisher.publish({ problem: isWriting ? "ignored" : undefined }, lease);
    await sync();
    return [isWriting, publisher.problem];
  };
  expect(await publish(null)).toEqual([false, null]);
  expect(await publish("a")).toEqual([true, "a"]);
  expect(await publish("a")).toEqual([false, "a"]);
  expect(await publish(undefined)).toEqual([false, "a"]);
  expect(await publish(null)).toEqual([true, null]);
  expect(onWritten).toHaveBeenCalledTimes(2);
});

test("the status is not written without the zone lock, and is retried after five seconds", async () => {
  const { connections, sync, lock, lease } = await startWriter();
  stopClock("performance");
  const publisher = new StatusPublisher(connections.nb, () => {});
  const publishAfter = async (milliseconds: number) => {
    vi.advanceTimersByTime(milliseconds);
    publisher.publish({ problem: "a" }, lease);
    await sync();
    return publisher.problem;
  };
  await lock.release();
  expect(await publishAfter(0)).toBeNull();
  await lock.acquire();
  expect([await publishAfter(4999), await publishAfter(1)]).toEqual([null, "a"]);
});

test("a rejected status is reported once", async () => {
  const { connections, sync, lock, makeReadOnly } = await startWriter();
  await lock.release();
  await makeReadOnly();
  const onError = vi.fn();
  const publisher = new StatusPublisher(connections.nb, () => {}, onError);
  for (const problem of ["a", "b"]) {
    await sync();
    publisher.publishFinal({ problem }, null);
  }
  await sync();
  expect(onError.mock.calls).toEqual([
    [expect.stringMatching(/^cannot publish the controller's status in NB: /)],
  ]);
});
