/** Commits an edit after another client has changed a column that the edit has read. */
import type { Transaction } from "ovsdb-client-ts";
import { expect, test } from "vitest";
import type { Schemas } from "#core/model/index";
import { formatReservationKey } from "#core/model/index";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import { ensureAttachment } from "#operations/attach/attach";
import { attachRouter } from "#operations/attach/attach-router";
import { addTransitRouterPort, connectRouter, connectSwitch } from "#operations/attach/transit-router";
import { reserveAddresses } from "#operations/ipam/reservations";
import { applyManifest, planIcApply } from "#operations/manifest/index";
import type { Manifest } from "#operations/manifest/manifest";
import { adoptKeys, adoptRow, toAnyTransaction } from "#operations/manifest/ownership";
import type { ChangeResult } from "#operations/pipeline/index";
import { simulateEdit } from "#operations/pipeline/simulate/simulate-edit";
import { moveZoneReservations } from "#operations/zone/zone-edits";
import { addRouter, usePlannedDeployments } from "#test/harness/deployment/planned-deployment";
import { fixtureUuid } from "#test/harness/memory/memory-zone";
import { addSecondPort } from "#test/unit/operations/planning/attach-fixtures";

const createDeployment = usePlannedDeployments();

type NbFill = DatabaseEdit<"nb">["fill"];
type IcNbFill = DatabaseEdit<"icNb">["fill"];

const DRY_RUN = { dryRun: true, force: true };
const TS1 = fixtureUuid("icNb", "Transit_Switch", "ts1");
const RED = fixtureUuid("nb", "Logical_Router", "red");

async function openSession() {
  const deployment = await createDeployment(addRouter("az1", "red"), (fixture) =>
    fixture.add("ic.nb", "Transit_Router", { name: "tr1" }).set("ic.nb", "Transit_Switch", "ts1", {
      external_ids: { [formatReservationKey("169.254.100.1/24")]: "az1/lr1" },
    }),
  );
  return deployment.openSession();
}

/** Fills two transactions from the same rows, and returns the status of the one that commits second. */
async function race<D extends "nb" | "icNb">(
  begin: () => Transaction<Schemas[D]>,
  first: (txn: Transaction<Schemas[D]>) => void,
  second: (txn: Transaction<Schemas[D]>) => void,
) {
  const [winner, loser] = [begin(), begin()];
  first(winner);
  second(loser);
  expect((await winner.commit()).status).toBe("committed");
  return (await loser.commit()).status;
}

const getFirstFill = async (change: Promise<ChangeResult>) =>
  (await change).plan.steps[0]?.edit.fill as IcNbFill;
const applyToTs1 = (ts1: NonNullable<Manifest["transit_switches"]>[string]) =>
  planIcApply([{ version: 1, transit_switches: { ts1 } }], {
    zones: [],
    isCentral: true,
    includesAny: () => true,
  }).fill;

test("an edit of a transit switch is retried after a concurrent change of its external_ids", async () => {
  const session = await openSession();
  const row = { table: "Transit_Switch", uuid: TS1, location: "IC-NB" };
  const zones = { az1: { routers: { red: { transit_switches: { ts1: null } } } } };
  const edits: Record<string, IcNbFill> = {
    attach: await getFirstFill(attachRouter(session, { router: "red", transit: "ts1" }, DRY_RUN)),
    reserve: await getFirstFill(reserveAddresses(session, { transitSwitch: "ts1" }, DRY_RUN)),
    allocate: await getFirstFill(applyManifest(session, { version: 1, zones }, DRY_RUN)),
    "set a key": applyToTs1({ other_config: { key: "value" } }),
    assert: applyToTs1({ assertions: [{ from: "az1/lr1", to: "az2/lr2", expect: "reachable" }] }),
    "adopt the row": (txn) => adoptRow(toAnyTransaction(txn), row, "red"),
    "adopt a key": (txn) =>
      adoptKeys(toAnyTransaction(txn), row, { owner: "red", keys: { other_config: { key: "value" } } }),
    "rename a zone": (txn) => moveZoneReservations(txn, "az1", "rome"),
  };
  for (const [name, fill] of Object.entries(edits)) {
    const other: IcNbFill = (txn) => txn.setKey("Transit_Switch", TS1, "external_ids", "other", name);
    expect(await race<"icNb">(() => session.icNb.replica.transaction(), other, fill), name).toBe("tryAgain");
  }
});

test("a new transit router port is retried after another port has taken its network", async () => {
  const { icNb } = await openSession();
  const port = {
    transitRouter: "tr1",
    networks: ["10.9.0.1/24"],
    mac: null,
    chassis: "gw1",
    suggested: null,
  };
  const add =
    (name: string): IcNbFill =>
    (txn) =>
      addTransitRouterPort(txn, { ...port, name, isAnyNetwork: true });
  expect(await race<"icNb">(() => icNb.replica.transaction(), add("a"), add("b"))).toBe("tryAgain");
});

test("a new connection is retried after a concurrent change of the ports at either end", async () => {
  const session = await openSession();
  await session.refresh({ routers: ["az1/red"] });
  const { replica } = session.openZone("nb", "az1");
  const port = { router: "red", networks: ["169.254.100.7/24"], mac: null, gateways: null, suggested: [] };
  const names = { transitSwitch: "ts1", routerPort: "new", switchPort: "new-peer" };
  const attach: NbFill = (txn) =>
    void ensureAttachment(txn, { ...port, ...names, options: new Map(), routes: false });
  const addRouterPort =
    (name: string): NbFill =>
    (txn) =>
      txn.mutate("Logical_Router", RED, "ports", "insert", [txn.insert("Logical_Router_Port", { name })]);
  const addSwitchPort =
    (name: string): NbFill =>
    (txn) =>
      connectSwitch(txn, "ts1", name, `${name}-peer`);
  const races: Record<string, [NbFill, NbFill]> = {
    "router of an attachment": [addRouterPort("a"), attach],
    "switch of an attachment": [addSwitchPort("b"), attach],
    "switch of a transit router": [addSwitchPort("c"), addSwitchPort("d")],
    "peer of a transit router": [
      addRouterPort("e"),
      (txn) => connectRouter(txn, { ...port, name: "new", peer: "lr1-ls1" }),
    ],
  };
  for (const [name, [first, second]] of Object.entries(races))
    expect(await race<"nb">(() => replica.transaction(), first, second), name).toBe("tryAgain");
});

test("a reservation conflicts with a concurrent one, and its rollback releases only the new address", async () => {
  const deployment = await createDeployment(addSecondPort);
  const session = await deployment.openSession();
  const spec = { router: "lr1", transit: "ts1", routerPort: "second", addresses: ["169.254.100.8/24"] };
  const { plan } = await attachRouter(session, spec, DRY_RUN);
  const edit = plan.steps[0]?.edit as DatabaseEdit<"icNb">;
  const [ts] = session.icNb.table("Transit_Switch").index(["name"]).find("ts1");
  const key = formatReservationKey("169.254.100.8/24");
  const reserveFor = async (owner: string) => {
    const txn = session.icNb.replica.transaction();
    txn.setKey("Transit_Switch", ts?._uuid ?? expect.unreachable(), "external_ids", key, owner);
    await txn.commit();
    await session.refresh();
  };
  await reserveFor("vpc7");
  await expect(simulateEdit(edit, session.icNb)).rejects.toThrow(
    "169.254.100.8/24 was just allocated to vpc7",
  );
  await reserveFor("az1/lr1");
  const { changes } = await simulateEdit(
    { ...edit, fill: edit.rollback ?? expect.unreachable() },
    session.icNb,
  );
  expect(changes.map((change) => change.new?.["external_ids"])).toEqual([ts?.external_ids]);
});

test("a reservation of a manifest conflicts with a concurrent one", async () => {
  const session = await (await createDeployment(addRouter("az1", "red"))).openSession();
  const zones = { az1: { routers: { red: { transit_switches: { ts1: null } } } } };
  const { plan } = await applyManifest(session, { version: 1, zones }, DRY_RUN);
  const { fill } = (plan.steps[0]?.edit ?? expect.unreachable()) as DatabaseEdit<"icNb">;
  const txn = session.icNb.replica.transaction();
  for (const { _uuid } of [...txn.rows("Transit_Switch")])
    txn.setKey("Transit_Switch", _uuid, "external_ids", formatReservationKey("169.254.100.3/24"), "vpc7");
  expect(() => fill(txn)).toThrow("169.254.100.3/24 was just allocated to vpc7");
});
