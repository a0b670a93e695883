/** Tests the choice between two IC-NB servers that have different databases. */
import { expect, onTestFinished, test, vi } from "vitest";
import { ClusterSelector } from "#core/sync/controller/cluster-selector";
import { CONTROLLER_RULES } from "#core/sync/reconcilers/index";
import { startCombinedServer } from "#test/harness/databases/combined-server";
import { ovsdbMap } from "#test/harness/databases/transact";
import { expectEventually, waitUntil } from "#test/harness/wait";
import { openConnections, stopClock } from "./test-connections.ts";

const OTHER_UUID = "00000000-0000-0000-0000-000000000001";

/** Starts a selector whose replica stays on the first of two servers. */
async function startSelector(hasTwoRemotes = true) {
  const [first, second] = await Promise.all([startCombinedServer(), startCombinedServer()]);
  const { connections, view, sync } = await openConnections({ remotes: first.remotes });
  const setRemotes = vi.spyOn(connections.icNb.client, "setRemotes").mockImplementation(() => {});
  const warnings: string[] = [];
  const icNb = hasTwoRemotes ? `${first.remote},${second.remote}` : first.remote;
  const selector: ClusterSelector = new ClusterSelector(
    "icNb",
    connections,
    view,
    { remotes: { ...first.remotes, icNb }, rules: CONTROLLER_RULES, warn: ({ text }) => warnings.push(text) },
    () => selector.update(),
  );
  onTestFinished(() => selector.stopPolling());
  /** Records an identity in NB, and returns whether the replica is accepted before any server has responded. */
  const record = async (uuid: string | null) => {
    await first.update("nb", "NB_Global", {
      external_ids: ovsdbMap(uuid === null ? {} : { "interconn-nb": uuid }),
    });
    await sync();
    selector.update();
    return selector.acceptsReplica;
  };
  const waitForRemotes = (...servers: { remote: string }[]) =>
    expectEventually(
      async () => setRemotes.mock.lastCall?.[0],
      servers.map(({ remote }) => remote),
    );
  return { first, second, selector, setRemotes, warnings, record, waitForRemotes };
}

test("a replica with the recorded identity, or without a record, is accepted without polling", async () => {
  const { first, record, setRemotes } = await startSelector();
  expect([await record(null), await record(first.icNbUuid)]).toEqual([true, true]);
  expect(setRemotes).not.toHaveBeenCalled();
});

test("a single remote is accepted with any identity", async () => {
  const { record, setRemotes } = await startSelector(false);
  expect(await record(OTHER_UUID)).toBe(true);
  expect(setRemotes).not.toHaveBeenCalled();
});

test("a server without the recorded identity is avoided with one warning, until the record is removed", async () => {
  const { first, second, selector, record, waitForRemotes, setRemotes, warnings } = await startSelector();
  expect(await record(second.icNbUuid)).toBe(false);
  await waitForRemotes(second);
  selector.update();
  expect(selector.acceptsReplica).toBe(false);
  expect(warnings).toEqual([
    expect.stringContaining(`ignoring ${first.remote}, where IC_NB_Global is not ${second.icNbUuid}`),
  ]);

  await record(first.icNbUuid);
  await waitForRemotes(first);
  expect(selector.acceptsReplica).toBe(true);

  expect(await record(null)).toBe(true);
  await waitForRemotes(first, second);
  setRemotes.mockClear();
  selector.update();
  expect(setRemotes).not.toHaveBeenCalled();
});

test("a new identity is accepted once no server has reported the recorded one", async () => {
  const { first, second, selector, record, waitForRemotes, warnings } = await startSelector();
  expect(await record(OTHER_UUID)).toBe(false);
  await waitUntil(() => selector.acceptsReplica, "the replica is accepted");
  expect(warnings).toEqual([]);
  await waitForRemotes(first, second);
});

test("the previous database is preferred again if it returns after a new identity was recorded", async () => {
  const { first, second, selector, record, waitForRemotes } = await startSelector();
  await second.server.kill("SIGKILL");
  stopClock("performance");
  await record(second.icNbUuid);
  vi.advanceTimersByTime(5000);
  await waitUntil(() => selector.acceptsReplica, "the replica is accepted");
  vi.useRealTimers();

  expect(await record(first.icNbUuid)).toBe(true);
  await second.server.restart();
  await waitForRemotes(second);
  expect(selector.acceptsReplica).toBe(false);
});
