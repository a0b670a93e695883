/** Controllers that start together read their routes in turn, and none can keep another from it. */
import { OvsdbClient } from "ovsdb-client-ts";
import { expect, it, onTestFinished, vi } from "vitest";
import { startStandalone } from "../../../packages/ovsdb-client-ts/test/fixtures/index.ts";
import { icSb } from "../../../src/core/schema/ic-sb.ts";
import { TURN_LOCK, Turns } from "../../../src/core/sync/run/turns.ts";
import { PATIENCE } from "../../harness/wait.ts";
import { controller, twoQuietZones } from "../../harness/zones/zones.ts";

async function connect(remotes: string) {
  const client = await OvsdbClient.connect({ schema: icSb, remotes, probeInterval: 0 });
  onTestFinished(() => client.close());
  return client;
}

it.each(["the first is done", "its patience has ended"])("the second begins when %s", async (when) => {
  await using server = await startStandalone({ schema: icSb });
  const [first, second] = [await connect(server.remote), await connect(server.remote)];
  await first.lock(TURN_LOCK).acquire();
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  try {
    const work = vi.fn(async () => {});
    const done = new Turns(second.session).take(work);
    await second.sync();
    expect(work).not.toHaveBeenCalled();
    if (when === "the first is done") await first.lock(TURN_LOCK).release();
    else vi.advanceTimersByTime(5000);
    await done;
    expect(work).toHaveBeenCalledOnce();
  } finally {
    vi.useRealTimers();
  }
});

it("a turn lasts until all is done that has shared it", async () => {
  await using server = await startStandalone({ schema: icSb });
  const client = await connect(server.remote);
  const turns = new Turns(client.session);
  await turns.take(async () => {
    await turns.take(() => client.sync());
    expect(client.lock(TURN_LOCK).held).toBe(true);
  });
  expect(client.lock(TURN_LOCK).held).toBe(false);
});

it("a backup, which has no locks, is read without", async () => {
  await using server = await startStandalone({ schema: icSb, extraArgs: ["--sync-from=unix:nobody"] });
  const client = await connect(server.remote);
  await new Turns(client.session).take(async () => {
    const replica = await client.replica({ Route: {} }).synced({ timeout: PATIENCE });
    expect(replica.complete).toBe(true);
  });
});

it("a controller stands in line, deletes nothing meanwhile, and goes on if its turn never comes", async () => {
  const sandbox = await twoQuietZones();
  await (await connect(sandbox.icSb)).lock(TURN_LOCK).acquire();
  const az1 = controller(sandbox, "az1");
  const lock = az1.connections.icSb.client.lock(TURN_LOCK);
  const signal = AbortSignal.timeout(PATIENCE);
  az1.start();
  await az1.until(() => lock.requested, signal);
  await az1.until(() => az1.settled, signal);
  expect(az1.view.icSb.Route.size).toBeGreaterThan(0);
  expect(az1.written).toEqual([]);
  expect(lock.requested).toBe(false);
});
