/**
 * Test zones with real databases and northd. Each zone has this topology:
 *
 *     ls1 (10.0.N.0/24) -- lr1 -- ts1 (169.254.100.N/24)
 */

import type { OvsSchema, Replica, TableRequests, Transaction } from "ovsdb-client-ts";
import { OvsdbClient } from "ovsdb-client-ts";
import { expect, onTestFinished } from "vitest";
import { shareTls } from "#core/connection/remotes";
import type { Controller } from "#core/sync/controller/controller";
import { Controller as SyncController } from "#core/sync/controller/controller";
import type { ControllerConfig } from "#core/sync/controller/options";
import type { PlannedTransaction } from "#core/sync/plan/work-item";
import { CONTROLLER_RULES } from "#core/sync/reconcilers/registry";
import type { Sandbox, SandboxOptions } from "#sandbox/index";
import { startSandbox } from "#sandbox/index";
import { joinCtlCommands } from "../command-line.ts";
import { listPendingWrites, waitForReplicas } from "../controllers.ts";
import type { Cell } from "../databases/cells.ts";
import { toSortedCells } from "../databases/cells.ts";
import { DatabaseClients } from "../databases/database-clients.ts";
import type { DatabaseId } from "../databases/names.ts";
import { getSandboxRemotes, getZoneRemotes } from "../databases/names.ts";
import { WAIT_TIMEOUT_MS } from "../wait.ts";

/** Starts a sandbox that stops when the test ends. */
export async function startTestSandbox(options: SandboxOptions = {}): Promise<Sandbox> {
  const sandbox = await startSandbox({ azs: ["az1", "az2"], routes: true, ...options });
  onTestFinished(() => sandbox.stop(), WAIT_TIMEOUT_MS);
  return sandbox;
}

/** Writes to a database as an external client, with a separate connection and replica. */
export async function writeDatabase<S extends OvsSchema>(
  schema: S,
  remotes: string,
  fill: (transaction: Transaction<S>, replica: Replica<S>) => void,
): Promise<void> {
  const client = await OvsdbClient.connect({ remotes, schema });
  try {
    const tables = Object.fromEntries(Object.keys(schema.tables).map((name) => [name, {}]));
    const replica = await client.replica(tables as TableRequests<S>).synced();
    const transaction = replica.transaction();
    fill(transaction, replica);
    expect(await transaction.commit({ timeout: WAIT_TIMEOUT_MS })).toMatchObject({ status: "committed" });
  } finally {
    await client.close();
  }
}

/** Adds a gateway and a router. The router connects a local network to transit switches. */
export async function addRouter(sandbox: Sandbox, zone: string, n: number): Promise<void> {
  await sandbox.run(
    "ovn-sbctl",
    joinCtlCommands(
      `chassis-add gw${n} geneve 10.255.0.${n}`,
      `set Chassis gw${n} other_config:is-interconn=true`,
    ),
    zone,
  );
  await sandbox.run(
    "ovn-nbctl",
    joinCtlCommands(
      "lr-add lr1",
      `lrp-add lr1 lr1-ls1 aa:aa:aa:aa:0${n}:01 10.0.${n}.1/24`,
      "ls-add ls1",
      "lsp-add ls1 ls1-lr1",
      "lsp-set-type ls1-lr1 router",
      "lsp-set-addresses ls1-lr1 router",
      "lsp-set-options ls1-lr1 router-port=lr1-ls1",
    ),
    zone,
  );
}

/** Attaches a zone's router to an existing transit switch. */
export async function attachToSwitch(sandbox: Sandbox, zone: string, n: number, name = "ts1"): Promise<void> {
  const routerPort = `lr1-${name}`;
  const switchPort = `${name}-${zone}`;
  const address = `169.254.${100 + Number(name.replace(/\D/g, "")) - 1}.${n}/24`;
  await sandbox.run(
    "ovn-nbctl",
    joinCtlCommands(
      `--wait=sb lrp-add lr1 ${routerPort} aa:aa:aa:aa:aa:0${n} ${address}`,
      `lsp-add ${name} ${switchPort}`,
      `lsp-set-type ${switchPort} router`,
      `lsp-set-addresses ${switchPort} router`,
      `lsp-set-options ${switchPort} router-port=${routerPort}`,
    ),
    zone,
  );
}

export interface TestController extends Controller {
  readonly written: PlannedTransaction[];
}

/**
 * Creates an in-process controller that stops when the test ends. In a sandbox with RBAC, the controller
 * uses the restricted listeners unless its zone is one of `unrestrictedZones`.
 */
export function createTestController(
  sandbox: Sandbox,
  zone: string,
  options: Partial<ControllerConfig> = {},
): TestController {
  const databases = getSandboxRemotes(sandbox);
  const remotes = getZoneRemotes(zone, (database) => {
    const remote = databases.get(database);
    if (remote === undefined) throw new Error(`no database ${database}`);
    return remote;
  });
  const { icNb, icSb, tls } = sandbox.getIcAccess(zone);
  const written: PlannedTransaction[] = [];
  const made = new SyncController({
    remotes: { ...remotes, icNb, icSb },
    tls: shareTls(tls),
    rules: CONTROLLER_RULES,
    ...options,
    onCommitted: (transaction) => written.push(transaction),
  });
  onTestFinished(() => made.close(), WAIT_TIMEOUT_MS);
  return Object.assign(made, { written });
}

/** Reconciles once, like `sync --once`, and returns the writes. */
export async function syncOnce(sandbox: Sandbox, zone: string): Promise<PlannedTransaction[]> {
  const once = createTestController(sandbox, zone);
  once.start();
  await once.waitUntil(() => once.settled, AbortSignal.timeout(WAIT_TIMEOUT_MS));
  await once.close();
  return once.written;
}

/**
 * Waits until northd and all controllers have caught up and are idle. Asserts that a full reconciliation
 * plans nothing.
 */
export async function settle(sandbox: Sandbox, ...controllers: TestController[]): Promise<void> {
  const signal = AbortSignal.timeout(WAIT_TIMEOUT_MS);
  const writes = () => controllers.reduce((sum, controller) => sum + controller.written.length, 0);
  for (;;) {
    const before = writes();
    const answering = [...sandbox.azs.keys()].filter((zone) => sandbox.processes.get(`${zone}/northd`)?.up);
    await getDatabaseClients(sandbox).waitForNorthd(answering);
    await Promise.all(controllers.map(waitForReplicas));
    for (const controller of controllers) await controller.waitUntil(() => controller.settled, signal);
    if (writes() === before && controllers.every((controller) => controller.settled)) break;
  }
  for (const controller of controllers) expect(listPendingWrites(controller)).toEqual([]);
}

const clientsBySandbox = new WeakMap<Sandbox, DatabaseClients>();

/** Returns direct connections to a sandbox's databases. They close when the test ends. */
function getDatabaseClients(sandbox: Sandbox): DatabaseClients {
  const databases = clientsBySandbox.get(sandbox) ?? new DatabaseClients(getSandboxRemotes(sandbox));
  if (!clientsBySandbox.has(sandbox)) {
    clientsBySandbox.set(sandbox, databases);
    onTestFinished(() => databases.close());
  }
  return databases;
}

/**
 * Returns the values of the given columns for all rows, in a stable order. The column names are passed as a
 * comma-separated list.
 */
export async function selectRows(
  sandbox: Sandbox,
  database: DatabaseId,
  table: string,
  columns: string,
): Promise<Cell[][]> {
  return toSortedCells(await getDatabaseClients(sandbox).select(database, table), columns.split(","));
}

/** Returns the prefix and next hop of a zone's learned routes. */
export async function listLearnedRoutes(sandbox: Sandbox, zone: string): Promise<string[]> {
  const routes = await selectRows(
    sandbox,
    `${zone}.nb`,
    "Logical_Router_Static_Route",
    "ip_prefix,nexthop,external_ids",
  );
  return routes
    .filter(([, , ids]) => JSON.stringify(ids).includes("ic-learned-route"))
    .map(([prefix, nexthop]) => `${prefix} ${nexthop}`);
}

/**
 * Returns the prefix, next hop and origin of each advertised route. The result covers either one zone or all
 * zones.
 */
export async function listAdvertisedRoutes(sandbox: Sandbox, zone?: string): Promise<string[]> {
  const zones = await selectRows(sandbox, "ic.sb", "Availability_Zone", "_uuid,name");
  const names = new Map(zones.map(([uuid, name]) => [uuid, name]));
  const routes = await selectRows(sandbox, "ic.sb", "Route", "ip_prefix,nexthop,origin,availability_zone");
  return routes
    .filter(([, , , uuid]) => zone === undefined || names.get(uuid ?? null) === zone)
    .map(([prefix, nexthop, origin]) => `${prefix} ${nexthop} ${origin}`);
}

/** Makes a chassis the gateway of a zone's port lr1-ts1, and claims the port as ovn-controller does. */
export async function setGateway(sandbox: Sandbox, zone: string, chassis: string): Promise<void> {
  await sandbox.run("ovn-nbctl", ["--wait=sb", "lrp-set-gateway-chassis", "lr1-ts1", chassis], zone);
  await sandbox.run("ovn-sbctl", ["lsp-bind", "cr-lr1-ts1", chassis], zone);
}

/** Starts two zones attached to ts1 with in-process controllers, and waits until they settle. */
export async function startTwoZones(
  options: Partial<ControllerConfig> = {},
  sandboxOptions: SandboxOptions = {},
  second: Partial<ControllerConfig> = {},
) {
  const sandbox = await startTestSandbox(sandboxOptions);
  const az1 = createTestController(sandbox, "az1", options);
  const az2 = createTestController(sandbox, "az2", second);
  az1.start();
  az2.start();
  await Promise.all([addRouter(sandbox, "az1", 1), addRouter(sandbox, "az2", 2)]);
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts1"]);
  await settle(sandbox, az1, az2);
  await Promise.all([attachToSwitch(sandbox, "az1", 1), attachToSwitch(sandbox, "az2", 2)]);
  await settle(sandbox, az1, az2);
  const settled = () => settle(sandbox, az1, az2);
  const nbctl = (zone: string, ...args: string[]) => sandbox.run("ovn-nbctl", args, zone);
  const sbctl = (zone: string, ...args: string[]) => sandbox.run("ovn-sbctl", args, zone);
  return { sandbox, az1, az2, settled, nbctl, sbctl };
}

/** Starts two zones that have exchanged routes, with no controller running. */
export async function startTwoSyncedZones(options: SandboxOptions = {}): Promise<Sandbox> {
  const sandbox = await startTestSandbox(options);
  await Promise.all([addRouter(sandbox, "az1", 1), addRouter(sandbox, "az2", 2)]);
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts1"]);
  for (const zone of ["az1", "az2"]) await syncOnce(sandbox, zone);
  await Promise.all([attachToSwitch(sandbox, "az1", 1), attachToSwitch(sandbox, "az2", 2)]);
  for (const zone of ["az1", "az2", "az1"]) await syncOnce(sandbox, zone);
  return sandbox;
}

/** Like `startTwoSyncedZones`, with three zones that have recorded the identity of IC-SB. */
export async function startThreeSyncedZones(): Promise<Sandbox> {
  const sandbox = await startTwoSyncedZones({ azs: ["az1", "az2", "az3"] });
  await addRouter(sandbox, "az3", 3);
  await syncOnce(sandbox, "az3");
  await attachToSwitch(sandbox, "az3", 3);
  await sandbox.run("ovn-ic-sbctl", ["init"]);
  for (const zone of ["az3", "az2", "az1"]) await syncOnce(sandbox, zone);
  return sandbox;
}
