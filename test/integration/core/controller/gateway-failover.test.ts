/** Tests the move of a remote port to another gateway, and its other changes, while a controller cannot reconcile. */
import { expect, onTestFinished, test } from "vitest";
import { startProxy } from "#client/test/fixtures/proxy";
import { Challenge, isLockHeld } from "#core/connection/lock-probes";
import { syncZone } from "#core/index";
import { ZONE_LOCK } from "#core/model/index";
import { getIcSbChallengeLocks, getPendingMoveLock } from "#core/model/liveness/liveness-protocol";
import type { ControllerConfig } from "#core/sync/controller/options";
import { CONTROLLER_RULES } from "#core/sync/reconcilers/index";
import { waitForPortWrites } from "#test/harness/controllers";
import { connectTestClient, startCombinedServer } from "#test/harness/databases/combined-server";
import { insert, namedUuid } from "#test/harness/databases/transact";
import { WAIT_TIMEOUT_MS, waitUntil } from "#test/harness/wait";
import { startController } from "./test-connections.ts";

/** Starts az1 with the unbound port p2 of az2, whose gateway is gw2. */
async function startWithRemotePort() {
  const databases = await startCombinedServer();
  const { remotes, run, select, update } = databases;
  await databases.insert("icNb", "Transit_Switch", { name: "ts1" });
  const zone = { availability_zone: namedUuid("az") };
  await run(
    "icSb",
    insert("Availability_Zone", "az", { name: "az2" }),
    insert("Encap", "encap", { type: "geneve", ip: "192.0.2.2", gateway_name: "gw2" }),
    insert("Gateway", "gw", { ...zone, name: "gw2", encaps: namedUuid("encap") }),
    insert("Port_Binding", "port", {
      ...zone,
      logical_port: "p2",
      transit_switch: "ts1",
      tunnel_key: 1,
      address: "00:00:00:00:00:02 169.254.0.2/24",
    }),
  );
  await run(
    "sb",
    insert("Datapath_Binding", "ts1", { tunnel_key: 1 }),
    insert("Port_Binding", "port", {
      logical_port: "p2",
      type: "remote",
      datapath: namedUuid("ts1"),
      tunnel_key: 1,
    }),
  );
  await syncZone({ remotes });
  const isBound = async () =>
    JSON.stringify((await select("sb", "Port_Binding"))[0]?.chassis).includes("uuid");
  return { ...databases, isBound, move: () => update("icSb", "Port_Binding", { gateway: "gw2" }) };
}

test("a standby binds a moved port if the holder of the zone lock does not", async () => {
  const { remote, remotes, move, isBound } = await startWithRemotePort();
  await (await connectTestClient("sb", remote)).lock(ZONE_LOCK).acquire();
  const { controller, until } = startController(remotes);
  await until(() => controller.state === "standby");
  await move();
  await waitUntil(isBound, "the port is bound");
});

test("a controller without NB and IC-NB binds a moved port", async () => {
  const { remotes, move, isBound } = await startWithRemotePort();
  await move();
  const { controller } = startController({ ...remotes, nb: "unix:/nonexistent", icNb: "unix:/nonexistent" });
  await waitUntil(isBound, "the port is bound");
  expect(controller.state).toBe("connecting");
});

/** Starts a controller that reaches IC-NB through a proxy. */
async function startBehindProxy(
  remotes: ControllerConfig["remotes"],
  options: Partial<ControllerConfig> = {},
) {
  const proxy = await startProxy({ target: remotes.icNb });
  onTestFinished(() => proxy.stop());
  return { ...startController({ ...remotes, icNb: proxy.remote }, options), proxy };
}

const NEW_ADDRESS = "00:00:00:00:00:09 169.254.0.9/24";

test.each(["daemon", "once"] as const)(
  "in the mode %s, a stalled IC-NB delays a port's new address, but not its move",
  async (mode) => {
    const { remotes, move, isBound, select, update } = await startWithRemotePort();
    const { controller, proxy, settle } = await startBehindProxy(remotes, { mode });
    await settle();
    const before = await select("nb", "Logical_Switch_Port");
    proxy.stall();
    await update("icSb", "Port_Binding", { address: NEW_ADDRESS });
    await waitForPortWrites(controller);
    await move();
    await waitUntil(isBound, "the port is bound");
    await waitForPortWrites(controller);
    expect(await select("nb", "Logical_Switch_Port")).toEqual(before);
    expect(controller.settled).toBe(false);
    expect(controller.describeAwaitedDatabases()).toContain("OVN_IC_Northbound");
    proxy.resume();
    await settle();
    expect(await select("nb", "Logical_Switch_Port")).toMatchObject([{ addresses: NEW_ADDRESS }]);
  },
);

test("a stalled IC-NB delays the deletion of a port that changes its switch", async () => {
  const { remotes, select, update } = await startWithRemotePort();
  const { controller, proxy, settle } = await startBehindProxy(remotes);
  await settle();
  proxy.stall();
  await update("icSb", "Port_Binding", { transit_switch: "ts2" });
  await waitForPortWrites(controller);
  expect(await select("nb", "Logical_Switch_Port")).toHaveLength(1);
  proxy.resume();
  await settle();
  expect(await select("nb", "Logical_Switch_Port")).toEqual([]);
});

test("a move alone needs no round trip to IC-NB", async () => {
  const { remotes, move, isBound } = await startWithRemotePort();
  const { controller, proxy, settle, until } = await startBehindProxy(remotes);
  await settle();
  proxy.stall();
  await move();
  await waitUntil(isBound, "the port is bound");
  await until(() => controller.settled);
  expect(controller.view.pendingPorts.size).toBe(0);
});

test("a standby that takes over during a stall keeps a deleted port until IC-NB is reloaded", async () => {
  const { remote, remotes, run, select } = await startWithRemotePort();
  const lock = (await connectTestClient("sb", remote)).lock(ZONE_LOCK);
  await lock.acquire();
  const { controller, proxy, until } = await startBehindProxy(remotes);
  await until(() => controller.state === "standby" && controller.view.pendingPorts.size === 0);
  proxy.stall();
  await run("icSb", { op: "delete", table: "Port_Binding", where: [] });
  await controller.connections.icSb.client.sync();
  await lock.release();
  await waitForPortWrites(controller);
  expect(await select("nb", "Logical_Switch_Port")).toHaveLength(1);
  proxy.cut();
  proxy.resume();
  await until(() => controller.settled);
  expect(await select("nb", "Logical_Switch_Port")).toEqual([]);
});

test("a response to a challenge announces a move only while SB lacks it", async () => {
  const { remote, remotes, move, select, update } = await startWithRemotePort();
  const { controller, settle } = startController(remotes, {
    rules: { reconcilers: [], conditions: CONTROLLER_RULES.conditions },
  });
  const { session } = await connectTestClient("icSb", remote);
  const limits = { timeout: WAIT_TIMEOUT_MS };
  const listPendingMoves = async () => {
    await settle();
    await controller.connections.icSb.client.sync();
    const challenge = new Challenge(getIcSbChallengeLocks("az1"));
    await waitUntil(
      async () => (await challenge.poll(session, limits)) === "answered",
      "the controller responds",
    );
    challenge.end();
    return Promise.all(
      ["gw2", null].map((gateway) => isLockHeld(session, getPendingMoveLock("az1", gateway), limits)),
    );
  };
  expect(await listPendingMoves()).toEqual([false, false]);
  await move();
  expect(await listPendingMoves()).toEqual([true, false]);
  await update("sb", "Port_Binding", { chassis: (await select("sb", "Chassis"))[0]?._uuid ?? null });
  expect(await listPendingMoves()).toEqual([false, false]);
});
