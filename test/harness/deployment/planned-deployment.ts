/**
 * Runs operations on a `DeploymentFixture`. Each operation is planned on a copy of the rows, which is either in memory or
 * on six bare `ovsdb-server` processes. Its steps and the controllers then run in memory.
 */
import { existsSync } from "node:fs";
import type { JsonValue, OvsSchema } from "ovsdb-client-ts";
import { OvsdbClient } from "ovsdb-client-ts";
import { startStandalone } from "ovsdb-client-ts/testing";
import { afterAll, beforeAll, onTestFinished } from "vitest";
import type { DatabaseName } from "#core/model/index";
import { listReservations, SCHEMAS } from "#core/model/index";
import { assessCronJob } from "#core/model/liveness/cron-job";
import { extendSchema, reduceSchema, ZONE_ROLE } from "#core/model/rbac/index";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import type { Problem } from "#core/util/problem";
import type { ZoneLiveness } from "#deployment/liveness/liveness";
import { createUnknownZoneLiveness } from "#deployment/liveness/liveness";
import { readDumps } from "#deployment/reader/index";
import type { DumpResult } from "#deployment/state/database-dump";
import { isDatabaseDump } from "#deployment/state/database-dump";
import type { AnyRowSource, DeploymentDumps, DeploymentState } from "#deployment/state/deployment-state";
import { getTable, isPeer } from "#deployment/state/deployment-state";
import { readSnapshot, writeSnapshot } from "#deployment/state/snapshot";
import { exportManifest } from "#operations/manifest/index";
import type { ChangeOptions, ChangeResult, ChangeSession, EditPlan } from "#operations/pipeline/index";
import { SimulatedDeployment } from "#operations/pipeline/index";
import { openSession } from "#operations/pipeline/session/open-session";
import { RBAC_TABLES } from "#operations/snapshot/server-access";
import { STOPPED } from "#test/harness/analysis/deployment-fixture";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { RUNS_ALL_COMBINATIONS } from "#test/harness/combinations";
import { insert, namedUuid, transact } from "#test/harness/databases/transact";
import { encodeColumns, encodeTables } from "#test/harness/deployment/dumps";
import { waitUntil } from "#test/harness/wait";
import { buildState } from "#test/unit/operations/pipeline/fixture-states";
import { addColumns } from "#test/unit/operations/snapshot/ic-databases";

const DATABASES = ["icNb", "icSb", "nb", "sb", "nb", "sb"] as const;
const LABELS = ["ic.nb", "ic.sb", "az1.nb", "az1.sb", "az2.nb", "az2.sb"];

/** An endpoint at which no server listens. */
export const MISSING_SERVER = { remotes: "unix:/nonexistent/db.sock", tls: {} };

/** The problems that every plan has, because neither a controller nor ovn-northd is running. */
const STOPPED_COMPONENT =
  /^(the controller|ovn-northd|ovn-controller on gateway \S+) .*; the (change|gateway) /;

async function startServer(database: DatabaseName, hasRbac: boolean) {
  const described: OvsSchema = SCHEMAS[database];
  const schema =
    database === "icNb" || database === "icSb"
      ? (hasRbac ? extendSchema : reduceSchema)(described)
      : described;
  const server = await startStandalone({ schema });
  const client = await OvsdbClient.connect({ remotes: server.remote, database: schema.name });
  return { server, client, remote: server.remote };
}

/**
 * Starts an IC-NB whose `remote` has the zone role. The server denies all writes there, because a Unix socket has
 * no certificate. The listener has a table of its own, which `replaceRows` leaves alone.
 */
async function startRestrictedIcNb(): Promise<Server> {
  const text = { type: "string" } as const;
  const self = { type: { key: { type: "uuid", refTable: "Listener" }, min: 0, max: "unlimited" } } as const;
  const schema = addColumns(extendSchema(SCHEMAS.icNb), "Listener", { target: text, role: text, self });
  const server = await startStandalone({ schema, extraArgs: [`--remote=db:${schema.name},Listener,self`] });
  const client = await OvsdbClient.connect({ remotes: server.remote, database: schema.name });
  const remote = `${server.remote}.restricted`;
  await transact(client, [
    insert("Listener", "listener", { target: `p${remote}`, role: ZONE_ROLE, self: namedUuid("listener") }),
  ]);
  await waitUntil(() => existsSync(remote.slice("unix:".length)), "the restricted listener is open");
  return { server, client, remote };
}

type Server = Awaited<ReturnType<typeof startServer>>;

async function replaceRows({ client }: Server, source: AnyRowSource): Promise<void> {
  // A `DeploymentState` does not have the rows of the RBAC tables.
  const tables = [...(source.serverSchema?.tables.values() ?? [])].filter(
    ({ name }) => !RBAC_TABLES.includes(name),
  );
  const insertions = tables.flatMap((table) =>
    [...getTable(source, table.name)].map(
      (row): JsonValue => ({
        op: "insert",
        table: table.name,
        uuid: row._uuid,
        row: encodeColumns(row, table),
      }),
    ),
  );
  // A server rejects a UUID that the same transaction deletes.
  await transact(
    client,
    tables.map(({ name }) => ({ op: "delete", table: name, where: [] })),
  );
  await transact(client, insertions);
}

/** Copies the rows of a deployment to the servers, and connects to them. */
async function openOnServers(
  servers: readonly Server[],
  { state, configuredZones, unreachable }: PlannedDeployment,
): Promise<ChangeSession> {
  const { icNb, icSb, zones } = state.rows;
  const sources: AnyRowSource[] = [icNb, icSb, ...zones.flatMap(({ nb, sb }) => [nb, sb])];
  await Promise.all(servers.map((server, i) => sources[i] && replaceRows(server, sources[i])));
  const getRemote = (index: number) => {
    const remote = servers[index]?.remote ?? "";
    return unreachable.includes(LABELS[index] ?? "") ? `${remote}.closed` : remote;
  };
  const remotes = Object.entries({
    az1: { nb: getRemote(2), sb: getRemote(3) },
    az2: { nb: getRemote(4), sb: getRemote(5) },
  });
  return openSession({
    icNb: getRemote(0),
    icSb: getRemote(1),
    zones: Object.fromEntries(remotes.filter(([zone]) => configuredZones.includes(zone))),
  });
}

/**
 * Opens a session on the rows of a deployment. Its liveness is the result of a probe on the bare servers: the processes
 * of a zone with a readable SB are stopped, and those of the other zones are unknown.
 */
function openInMemory({ state, dumps }: PlannedDeployment): Promise<ChangeSession> {
  const zones = [...state.zones.values()].flatMap((zone): ZoneLiveness[] => {
    const index = dumps.zones.findIndex(({ name }) => name === zone.name);
    const place = { zone: zone.name, configIndex: index < 0 ? null : index };
    const unknown = createUnknownZoneLiveness(place, "its SB cannot be read", "make the SB readable");
    const sb = dumps.zones[index]?.sb;
    if (isPeer(zone) || sb === undefined || !isDatabaseDump(sb)) return [unknown];
    // Without a record, the session reads the state of a cron job from NB.
    const [global] = zone.rows.nb.table("NB_Global");
    if (assessCronJob(global, Date.now()) !== null) return [];
    return [{ ...unknown, controller: STOPPED, northd: STOPPED }];
  });
  return openSession({ dumps: { ...dumps, liveness: dumps.liveness && { ...dumps.liveness, zones } } });
}

type SessionOpener = (deployment: PlannedDeployment) => Promise<ChangeSession>;

/** Creates a deployment from the changed fixture, and runs its controllers. */
export type DeploymentFactory = (...mutations: FixtureMutation[]) => Promise<PlannedDeployment>;

/** Runs `create` once for each list of identical arguments, and returns a new copy of its result from each call. */
export function cacheDeployments<A extends unknown[]>(
  create: (...args: A) => Promise<PlannedDeployment>,
): (...args: A) => Promise<PlannedDeployment> {
  const cache = new Map<A, PlannedDeployment>();
  return async (...args) => {
    for (const [key, deployment] of cache)
      if (key.length === args.length && key.every((value, i) => value === args[i])) return deployment.copy();
    const deployment = await create(...args);
    cache.set(args, deployment);
    return deployment.copy();
  };
}

function createFactory(open: SessionOpener): DeploymentFactory {
  return async (...mutations) => {
    const deployment = new PlannedDeployment(open, buildState(mutations));
    await deployment.edit();
    return deployment;
  };
}

/** Creates a deployment whose sessions need no servers. They allow only reads and dry runs. */
export const createMemoryDeployment = createFactory(openInMemory);

/**
 * Starts the servers of a test file, and returns the function that creates a deployment on them.
 *
 * With `hasRbac`, the IC databases have the RBAC tables, and IC-NB denies the writes of sessions.
 */
export function usePlannedDeployments({ hasRbac = false } = {}): DeploymentFactory {
  let servers: Server[] = [];
  beforeAll(async () => {
    servers = await Promise.all(
      DATABASES.map((database) =>
        database === "icNb" && hasRbac ? startRestrictedIcNb() : startServer(database, hasRbac),
      ),
    );
  });
  afterAll(async () => {
    await Promise.all(servers.map(({ client }) => client.close()));
    await Promise.all(servers.map(({ server }) => server.stop()));
  });
  return createFactory((deployment) => openOnServers(servers, deployment));
}

/**
 * Returns the function that creates a deployment for the test of a rule. The deployment is in memory, except in
 * `npm run test:long`, which repeats on servers each test file that calls this function.
 */
export function useRuleDeployments(): DeploymentFactory {
  return RUNS_ALL_COMBINATIONS ? usePlannedDeployments() : createMemoryDeployment;
}

/** Formats problems as `ZONE: TEXT`. */
function formatProblems(problems: readonly Problem[]): string[] {
  return problems
    .filter(({ text }) => !STOPPED_COMPONENT.test(text))
    .map(({ zone, text }) => (zone === null ? text : `${zone}: ${text}`));
}

/** The result of an operation, with a summary of its plan. */
export interface PlannedResult<R> {
  readonly result: R;
  readonly plan: EditPlan;
  /** The database of each step, such as `icNb` or `az1.nb`. */
  readonly targets: string[];
  readonly errors: string[];
  readonly warnings: string[];
}

/** The rows of a deployment with the zones az1 and az2. */
export class PlannedDeployment {
  state: DeploymentState;
  /** The zones that sessions are configured with. The others are peers. */
  configuredZones: readonly string[] = ["az1", "az2"];
  /** The databases that sessions cannot connect to, such as `az2.sb`. */
  unreachable: readonly string[] = [];
  readonly #open: SessionOpener;

  constructor(open: SessionOpener, state: DeploymentState) {
    this.#open = open;
    this.state = state;
  }

  /** Returns an independent deployment with the same rows. An edit replaces `state`, so the two can share it. */
  copy(): PlannedDeployment {
    const { configuredZones, unreachable } = this;
    return Object.assign(new PlannedDeployment(this.#open, this.state), { configuredZones, unreachable });
  }

  /** The current rows, as a snapshot of the configured zones would have them. */
  get dumps(): DeploymentDumps {
    const { dumps, rows } = this.state;
    const read = (label: string, dump: DumpResult, source: AnyRowSource | undefined): DumpResult => {
      if (!isDatabaseDump(dump) || source === undefined || this.unreachable.includes(label))
        return {
          database: dump.database,
          remote: dump.remote,
          kind: "unreachable",
          reason: "connection refused",
        };
      return {
        ...dump,
        timestamp: new Date().toISOString(),
        tables: encodeTables(source.serverSchema, (name) => getTable(source, name)),
      };
    };
    const zones = dumps.zones
      .map(({ name, nb, sb }, i) => ({
        name,
        nb: read(`${name}.nb`, nb, rows.zones[i]?.nb),
        sb: read(`${name}.sb`, sb, rows.zones[i]?.sb),
      }))
      .filter(({ name }) => this.configuredZones.includes(name ?? ""));
    const liveness = dumps.liveness && {
      ...dumps.liveness,
      zones: dumps.liveness.zones.flatMap((zone) => {
        const configIndex = zones.findIndex(({ name }) => name === zone.zone);
        return configIndex < 0 ? [] : { ...zone, configIndex };
      }),
    };
    return {
      icNb: read("ic.nb", dumps.icNb, rows.icNb),
      icSb: read("ic.sb", dumps.icSb, rows.icSb),
      zones,
      liveness,
    };
  }

  /** Replaces the rows with those of a fixture, without running the controllers. */
  reset(...mutations: readonly FixtureMutation[]): this {
    this.state = buildState(mutations);
    return this;
  }

  /** Applies edits without validation, and runs the controllers. */
  async edit(...edits: readonly DatabaseEdit[]): Promise<void> {
    const simulation = new SimulatedDeployment(this.state);
    for (const edit of edits) {
      // A commit waits until the controller has created the rows that such an edit requires.
      if (edit.prerequisiteError !== undefined) await simulation.converge();
      await simulation.apply(edit);
    }
    await simulation.converge();
    this.state = simulation.getState();
  }

  /** Opens a session on the current rows. It stays open until the test ends, unless the caller closes it. */
  async openSession(): Promise<ChangeSession> {
    const session = await this.#open(this);
    onTestFinished(() => session.close());
    return session;
  }

  /** Plans an operation, and applies its steps even if the plan has errors. */
  async run<R extends ChangeResult>(
    operation: (session: ChangeSession, options: ChangeOptions) => Promise<R>,
  ): Promise<PlannedResult<R>> {
    const session = await this.openSession();
    try {
      const result = await operation(session, { dryRun: true, force: true });
      const { plan } = result;
      await this.edit(...plan.steps.map(({ edit }) => edit));
      return {
        result,
        plan,
        targets: plan.steps.map(({ zone, database }) => (zone === null ? database : `${zone}.${database}`)),
        errors: formatProblems(plan.errors),
        warnings: formatProblems(plan.warnings),
      };
    } finally {
      await session.close();
    }
  }

  getView(zone: string) {
    const loaded = this.state.loadedZones.get(zone);
    if (loaded === undefined) throw new Error(`unknown zone ${zone}`);
    return loaded.view;
  }

  /** Returns a router's ports on a transit switch, as a manifest describes them. */
  getAttachment(zone: string, router: string, transitSwitch: string) {
    return exportManifest(this.state).zones?.[zone]?.routers?.[router]?.transit_switches?.[transitSwitch];
  }

  /** Returns the owner of each reserved address. */
  getReservations(transitSwitch: string): Record<string, string> {
    const row = this.state.ic.icNbIndexes.transitSwitchByName.get(transitSwitch);
    const reservations = listReservations(row?.external_ids ?? new Map());
    return Object.fromEntries(reservations.map(({ address, owner }) => [address, owner]));
  }

  /** Lists the sorted names of the rows of a table in a zone's NB, or in IC-NB if `zone` is null. */
  listNames(zone: string | null, table: string): string[] {
    const { icNb, zones } = this.state.rows;
    const source = zone === null ? icNb : zones[this.state.getConfigIndex(zone)]?.nb;
    return source === undefined ? [] : [...getTable(source, table)].map((row) => String(row["name"])).sort();
  }
}

/** Opens a session on a snapshot of the servers of `live`. */
export async function openOffline({ endpoints, timeout }: ChangeSession) {
  const bytes = await writeSnapshot(await readDumps({ endpoints, timeout }), new Date().toISOString());
  const { dumps } = await readSnapshot(bytes);
  return { dumps, session: await openSession({ dumps }) };
}

/** Adds a router without ports. */
export const addRouter =
  (zone: "az1" | "az2", name: string, columns = {}): FixtureMutation =>
  (fixture) =>
    fixture.add(`${zone}.nb`, "Logical_Router", { name, ...columns });

/** Adds a transit switch without ports. */
export const addTransitSwitch =
  (name: string, columns = {}): FixtureMutation =>
  (fixture) =>
    fixture.add("ic.nb", "Transit_Switch", { name, ...columns });

/** Builds an edit that deletes a router of az1 together with its ports. */
export function deleteRouter(name: string): DatabaseEdit<"nb"> {
  return {
    database: "nb",
    zone: "az1",
    fill: (txn) => {
      for (const { _uuid } of [...txn.find("Logical_Router", "name", name)])
        txn.delete("Logical_Router", _uuid);
    },
  };
}
