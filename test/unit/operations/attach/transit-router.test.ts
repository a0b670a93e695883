/** Tests the transactions with rows that have changed since the plan was made. */
import { expect, test } from "vitest";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import { copyDatabase } from "#core/sync/simulation/index";
import type { RouterPeerSpec, TransitRouterPortSpec } from "#operations/attach/transit-router";
import {
  addTransitRouterPort,
  connectRouter,
  connectSwitch,
  disconnectRouter,
  disconnectSwitch,
  ensureLocalTransitRouterPort,
  removeTransitRouterPort,
} from "#operations/attach/transit-router";
import { applyEdit } from "#operations/pipeline/simulate/simulate-edit";
import { MemoryZone } from "#test/harness/memory/memory-zone";

const { databases } = new MemoryZone({
  icNb: {
    Transit_Router_Port: [
      { name: "near", networks: ["fd00::1/64", "10.1.0.1/24"], chassis: "gw1", mac: "0a:00:00:00:00:01" },
      { name: "far" },
    ],
    Transit_Router: [
      { name: "tr1", ports: ["near"] },
      { name: "tr2", ports: ["far"] },
    ],
  },
  nb: {
    Logical_Router_Port: [
      { name: "free" },
      { name: "taken", peer: "blue-tr1" },
      { name: "stale", peer: "deleted" },
      { name: "blue-tr1", peer: "taken", networks: ["10.2.0.2/24"], mac: "0a:00:00:00:00:02" },
      { name: "blue-other", peer: "other" },
    ],
    Logical_Router: [
      { name: "tr1", ports: ["free", "taken", "stale"], options: { "interconn-tr": "tr1" } },
      { name: "blue", ports: ["blue-tr1", "blue-other"] },
      { name: "red" },
    ],
    Logical_Switch_Port: [{ name: "web-tr1", options: { "router-port": "near" } }, { name: "vm" }],
    Logical_Switch: [
      { name: "web", ports: ["web-tr1", "vm"] },
      { name: "db" },
      { name: "twice" },
      { _uuid: "duplicate", name: "twice" },
    ],
  },
});

async function editIcNb(fill: DatabaseEdit<"icNb">["fill"]) {
  const icNb = copyDatabase("icNb", databases.icNb);
  return { icNb, ...(await applyEdit({ fill }, icNb)) };
}

async function editNb(fill: DatabaseEdit<"nb">["fill"]) {
  const nb = copyDatabase("nb", databases.nb);
  return { nb, ...(await applyEdit({ fill }, nb)) };
}

const PORT = { transitRouter: "tr1", name: "new", networks: ["10.9.0.1/24"], isAnyNetwork: true, mac: null };
const addPort = (spec: Partial<TransitRouterPortSpec>) =>
  editIcNb((txn) => addTransitRouterPort(txn, { ...PORT, chassis: null, suggested: "gw2", ...spec }));
const PEER = { router: "red", name: "new", peer: "free", networks: ["10.9.0.2/24"], mac: null };
const connect = (spec: Partial<RouterPeerSpec>) =>
  editNb((txn) => connectRouter(txn, { ...PEER, gateways: null, suggested: [], ...spec }));

test.each<[Partial<TransitRouterPortSpec>, string]>([
  [{ transitRouter: "tr3" }, "transit router tr3 not found"],
  [{ networks: ["10.1.0.9/24"] }, "10.1.0.9/24 was just allocated to port near on tr1"],
  [{ name: "far" }, "port far already exists but is not on tr1"],
  [{ networks: [] }, "tr1 needs an address"],
  [{ suggested: null }, "the zone has no interconnection gateway"],
])("a transit router port with %j is rejected: %s", async (spec, message) => {
  await expect(addPort(spec)).rejects.toThrow(message);
});

test.each<[string, Partial<TransitRouterPortSpec>, object]>([
  [
    "a specified network that overlaps",
    { networks: ["10.1.0.9/24"], isAnyNetwork: false },
    { chassis: "gw2" },
  ],
  ["an invalid network", { networks: ["invalid"], chassis: "gw3" }, { chassis: "gw3" }],
  [
    "an address in its own network",
    { name: "near", networks: ["10.1.0.9/24"] },
    { chassis: "gw1", networks: ["10.1.0.9/24"], mac: "0a:00:00:00:00:01" },
  ],
])("a transit router port with %s is written", async (_, spec, columns) => {
  const { icNb } = await addPort(spec);
  expect(
    [...icNb.table("Transit_Router_Port")].find(({ name }) => name === (spec.name ?? "new")),
  ).toMatchObject(columns);
});

test.each([
  ["tr1", "far"],
  ["tr1", "unknown"],
  ["tr3", "near"],
])("removing from %s the port %s changes nothing", async (router, port) => {
  expect((await editIcNb((txn) => removeTransitRouterPort(txn, router, port))).changes).toEqual([]);
});

test.each([
  ["unknown", "switch unknown not found", "not-found"],
  ["twice", "more than one switch is named twice", "failed-precondition"],
  ["db", "switch port web-tr1 already exists; choose another name", "already-exists"],
])("connecting the switch %s fails: %s", async (name, message, code) => {
  await expect(editNb((txn) => connectSwitch(txn, name, "web-tr1", "near"))).rejects.toMatchObject({
    message,
    code,
  });
});

test("a switch port is reused only for the same router port", async () => {
  expect((await editNb((txn) => connectSwitch(txn, "web", "web-tr1", "near"))).changes).toEqual([]);
  await expect(editNb((txn) => connectSwitch(txn, "web", "web-tr1", "free"))).rejects.toThrow(
    "already exists",
  );
});

test.each<[Partial<RouterPeerSpec>, string, string]>([
  [{ router: "green" }, "router green not found", "unknown-router"],
  [{ peer: "unknown" }, "port unknown not found", "not-found"],
  [
    { name: "blue-tr1", peer: "taken" },
    "router port blue-tr1 already exists; choose another name",
    "already-exists",
  ],
  [
    { router: "blue", name: "blue-tr1" },
    "router port blue-tr1 already exists; choose another name",
    "already-exists",
  ],
  [
    { peer: "taken" },
    "transit router port taken is already connected to its peer blue-tr1",
    "already-exists",
  ],
])("peering with %j fails: %s", async (spec, message, code) => {
  await expect(connect(spec)).rejects.toMatchObject({ message, code });
});

test("a port whose peer was deleted is peered again, and an existing peer keeps its settings", async () => {
  const { nb } = await connect({ peer: "stale" });
  expect([...nb.table("Logical_Router_Port")].find(({ name }) => name === "stale")?.peer).toBe("new");
  expect(
    (await connect({ router: "blue", name: "blue-tr1", peer: "taken", networks: null })).changes,
  ).toEqual([]);
});

test.each<[string, DatabaseEdit<"nb">["fill"]]>([
  ["web-tr1", (txn) => disconnectSwitch(txn, "web", "near")],
  ["blue-tr1", (txn) => disconnectRouter(txn, "blue", "taken")],
])("a disconnection deletes only the port %s", async (name, fill) => {
  const { changes } = await editNb(fill);
  expect(changes.flatMap((change) => (change.new ? [] : change.old?.["name"]))).toEqual([name]);
});

test.each([
  ["tr1", "free", []],
  ["tr1", "new", ["Logical_Router_Port"]],
  ["tr2", "new", ["Logical_Router", "Logical_Router_Port"]],
])("the zone's copy of %s with port %s needs new rows in %j", async (router, port, tables) => {
  const { changes } = await editNb((txn) => ensureLocalTransitRouterPort(txn, router, port));
  expect(changes.flatMap(({ table, old }) => (old ? [] : table)).sort()).toEqual(tables);
});
