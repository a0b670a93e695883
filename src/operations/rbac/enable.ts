// Enables RBAC. The restricted listeners are added last, so that a zone that connects to one finds its
// permissions and can change its existing rows.

import type { JsonObject, OvsSchema } from "ovsdb-client-ts";
import { buildConversionCommand } from "#analysis/fixes/fixes";
import { buildRoleInsertion, extendSchema, OWNER_COLUMN, ZONE_ROLE } from "#core/model/rbac/index";
import { RBAC_ENABLED_OPTION, RBAC_LISTENER_KEY } from "#core/schema/keys/index";
import { is, requireArguments } from "#core/util/arguments";
import { formatCountedNoun } from "#core/util/counted-noun";
import { ProblemError } from "#core/util/problem";
import type { ChangeOptions, ChangeResult, ChangeSession } from "../pipeline/index.ts";
import { CHANGE_OPTIONS } from "../pipeline/index.ts";
import type { RbacPlan, RbacStep, RbacSteps } from "./change.ts";
import { applyRbacChange } from "./change.ts";
import type { IcDatabase, Listener, RbacConnection, RbacState, UnownedRow } from "./database.ts";
import { decodeMap, RBAC_CONNECTION } from "./database.ts";
import { buildListenerRemoval } from "./disable.ts";
import { hasCorrectRole, hasLostRole, isExtended } from "./drift.ts";
import {
  isOpenPort,
  listAddresses,
  parseListener,
  probeAddress,
  verifyListener,
  waitForAddress,
} from "./probe-listener.ts";
import { findNewerSchema, formatSchemaFile } from "./schema-file.ts";
import { readOwnerSupport } from "./zones.ts";

/** The maximum number of owners to set per transaction, so that the server keeps serving other clients. */
const MAX_ROWS_PER_TRANSACTION = 5000;

/** Stores the extended schemas, which ovn-ctl needs in order to keep RBAC when it starts a server. */
export interface SchemaStore {
  /** Returns the path under which the servers find a schema file, such as `ovn-ic-nb-rbac.ovsschema`. */
  locate(name: string): string;
  /** Returns the contents of a file, or null if it does not exist. */
  read(path: string): string | null;
  /** Creates or replaces a file. Throws a `ProblemError` on failure. */
  write(path: string, text: string): void | Promise<void>;
}

/** The configuration that `enableRbac` installs. */
export interface EnableRbacSpec {
  /** The restricted listener of IC-NB, as `pssl:PORT[:IP]`. */
  readonly icNbListen: string;
  /** The restricted listener of IC-SB, as `pssl:PORT[:IP]`. */
  readonly icSbListen: string;
  readonly schemas: SchemaStore;
}

const CALLBACK = is.required(is.function);
const ENABLE_SPEC = is.object<EnableRbacSpec>({
  icNbListen: is.name,
  icSbListen: is.name,
  schemas: is.required(is.object<SchemaStore>({ locate: CALLBACK, read: CALLBACK, write: CALLBACK })),
});

/** Checks for `pssl:PORT[:IP]`. Other listeners cannot identify a zone, because they have no certificates. */
export function isRestrictableTarget(target: string): boolean {
  const listener = parseListener(target);
  return listener?.method === "pssl" && listener.port !== 0;
}

/**
 * Restricts each zone to its own rows in the IC databases, or repairs that configuration, like `ovn-icctl
 * rbac enable`. All clients reload a database when its schema is converted.
 *
 * @throws ChangeError if the plan is refused or cannot be committed
 * @throws ProblemError if a listener is invalid, its port is in use, an IC database cannot be administered, or a
 * stored schema is newer than its database
 * @example await enableRbac(session, { icNbListen: "pssl:6655", icSbListen: "pssl:6656", schemas });
 */
export function enableRbac(
  session: ChangeSession,
  spec: EnableRbacSpec,
  options?: ChangeOptions<RbacPlan>,
): Promise<ChangeResult<RbacPlan>>;
/** @internal RBAC uses no replicas, so the command opens no session. */
export function enableRbac(
  connection: RbacConnection,
  spec: EnableRbacSpec,
  options?: ChangeOptions<RbacPlan>,
): Promise<ChangeResult<RbacPlan>>;
export async function enableRbac(
  connection: RbacConnection,
  spec: EnableRbacSpec,
  options: ChangeOptions<RbacPlan> = {},
): Promise<ChangeResult<RbacPlan>> {
  requireArguments(arguments, {
    session: RBAC_CONNECTION,
    spec: is.required(ENABLE_SPEC),
    options: CHANGE_OPTIONS,
  });
  const { icNbListen, icSbListen, schemas } = spec;
  const invalid = [icNbListen, icSbListen].find((target) => !isRestrictableTarget(target));
  if (invalid !== undefined)
    throw new ProblemError(`invalid listener "${invalid}": expected pssl:PORT[:IP]`, {
      code: "invalid-argument",
    });
  const getTarget = ({ kind }: IcDatabase) => (kind === "icNb" ? icNbListen : icSbListen);
  const getFile = (label: string) => schemas.locate(`ovn-${label.toLowerCase()}-rbac.ovsschema`);
  const plan = async (states: readonly RbacState[]): Promise<RbacSteps> => {
    requireConvertedDatabases(states, schemas, getFile);
    for (const { database } of states)
      if (
        database.endpoint.commands !== undefined &&
        listAddresses(database, getTarget(database)).length === 0
      )
        throw new ProblemError(
          `cannot verify ${getTarget(database)}: ${database.label} is reached through a command`,
          {
            code: "invalid-config",
            hints: [
              {
                parts: [
                  "run ovn-icctl on the database server, or pass ",
                  { option: "icNb" },
                  " and ",
                  { option: "icSb" },
                ],
              },
            ],
          },
        );
    const support = await readOwnerSupport(connection);
    const listeners = await Promise.all(
      states.map((state) => planListeners(state, getTarget(state.database), support)),
    );
    const addresses = states.flatMap(({ database }) => listAddresses(database, getTarget(database)));
    if (new Set(addresses.map(({ host, port }) => `${host} ${port}`)).size < addresses.length)
      throw new ProblemError("the listeners of IC-NB and IC-SB need different ports", {
        code: "invalid-argument",
        hints: [{ parts: ["change ", { option: "icNbListen" }, " or ", { option: "icSbListen" }] }],
      });
    const steps = [
      ...states.flatMap((state) => planSchemaFile(state, schemas, getFile(state.database.label))),
      ...states.flatMap((state) => [
        ...planConversion(state),
        ...planRole(state),
        ...planOwners(state, support),
      ]),
      ...listeners.flatMap(({ steps }) => steps),
    ];
    return { steps, errors: listeners.flatMap(({ errors }) => errors) };
  };
  const verify = async (states: readonly RbacState[]) =>
    (await Promise.all(states.map(({ database }) => verifyListener(database, getTarget(database))))).flat();
  const nextSteps = [
    "Copy the schema files to every IC database server, and add these ovn-ctl options.",
    "Without them, a restart or an upgrade can remove RBAC.",
    `  --db-ic-nb-schema=${getFile("IC-NB")}`,
    `  --db-ic-sb-schema=${getFile("IC-SB")}`,
    "Then connect each zone to the restricted listeners, with a certificate whose CN is the zone name.",
  ];
  return applyRbacChange(connection, { plan, verify, nextSteps }, options);
}

/** Rejects a schema file that is newer than its database, because replacing the file would undo an upgrade. */
function requireConvertedDatabases(
  states: readonly RbacState[],
  schemas: SchemaStore,
  getFile: (label: string) => string,
): void {
  const outdated = states.flatMap(({ database: { label }, schema, remote }) => {
    const file = getFile(label);
    const newer = findNewerSchema(schemas.read(file) ?? "", schema);
    if (newer === null) return [];
    const hint = isExtended(newer)
      ? { text: `convert ${label}`, ...buildConversionCommand(remote, file) }
      : `${file} lacks the RBAC tables; replace it with the output of ovn-icctl rbac schema`;
    return { text: `${label} has schema ${schema.version}, but ${file} has ${newer.version}`, hint };
  });
  if (outdated.length === 0) return;
  throw new ProblemError(`the databases are not converted: ${outdated.map(({ text }) => text).join("; ")}`, {
    code: "failed-precondition",
    hints: [
      ...outdated.map(({ hint }) => hint),
      "then run this command again; to cancel the upgrade instead, delete the newer files first",
    ],
  });
}

function planSchemaFile({ database, schema }: RbacState, schemas: SchemaStore, file: string): RbacStep[] {
  const text = formatSchemaFile(extendSchema(schema));
  const stored = schemas.read(file);
  if (stored === text) return [];
  const description = `${stored === null ? "write" : "replace"} ${file} (schema ${schema.version} with RBAC)`;
  const apply = async () => schemas.write(file, text);
  return [{ database, action: "write-schema", description, apply }];
}

function planConversion({ database, schema }: RbacState): RbacStep[] {
  if (isExtended(schema)) return [];
  const description = `add the RBAC tables to schema ${schema.version}; all clients reload the database`;
  return [{ database, action: "convert", description, apply: () => database.convert(extendSchema(schema)) }];
}

function planRole(state: RbacState): RbacStep[] {
  const { database, schema, roles, hasOption } = state;
  const steps: RbacStep[] = [];
  if (!hasCorrectRole(state)) {
    const description = `${roles.length === 0 ? "add" : "repair"} the role ${ZONE_ROLE} and its permissions`;
    const apply = () => database.commit(buildRoleReplacement(schema, roles));
    steps.push({ database, action: "role", description, apply });
  }
  if (!hasOption) {
    const table = database.globalTable;
    const option = ["map", [[RBAC_ENABLED_OPTION.name, "true"]]];
    // Insert the global row if it is missing, because a restricted zone cannot do that. Read the database
    // again first, because a controller may have inserted the row since planning.
    const apply = async () =>
      database.commit([
        ...(state.hasGlobalRow || (await database.read()).hasGlobalRow
          ? []
          : [{ op: "insert", table, row: {} }]),
        { op: "mutate", table, where: [], mutations: [["options", "insert", option]] },
      ]);
    steps.push({
      database,
      action: "option",
      description: `set ${table} options:${RBAC_ENABLED_OPTION.name}=true`,
      apply,
    });
  }
  return steps;
}

/** Builds one transaction that replaces the role, so that zones never lack their permissions. */
function buildRoleReplacement(schema: OvsSchema, roles: RbacState["roles"]): JsonObject[] {
  return [
    { op: "delete", table: "RBAC_Role", where: [["name", "==", ZONE_ROLE]] },
    ...roles
      .flatMap(({ permissionUuids }) => permissionUuids)
      .map((uuid) => ({ op: "delete", table: "RBAC_Permission", where: [["_uuid", "==", ["uuid", uuid]]] })),
    ...buildRoleInsertion(schema),
  ];
}

type OwnerFilter = (row: UnownedRow) => boolean;

/**
 * Selects the rows that get an owner, depending on the controller of their zone:
 * - With this project's controller, the rows get an owner.
 * - With OVN's controller, they do not. That controller renames a zone without updating the owners, and other
 *   zones would then ignore the zone's rows.
 * - If the controller is unknown, they get an owner only if `restrictsClients` is true. The zone may then be
 *   about to become restricted, and could no longer set the owners itself.
 *
 * @param support the result of `readOwnerSupport`
 * @param restrictsClients whether a listener that is already in use becomes restricted
 */
function createOwnerFilter(support: ReadonlyMap<string, boolean>, restrictsClients: boolean): OwnerFilter {
  return ({ zone }) => support.get(zone) ?? restrictsClients;
}

function planOwners(state: RbacState, support: ReadonlyMap<string, boolean>): RbacStep[] {
  const { database, unownedRows } = state;
  const needsOwner = createOwnerFilter(support, state.listeners.some(hasLostRole));
  const { length } = unownedRows.filter(needsOwner);
  if (length === 0) return [];
  const description = `set the owner of ${formatCountedNoun(length, "row")}`;
  return [{ database, action: "owners", description, apply: () => setOwners(database, needsOwner) }];
}

/** Sets the owner of the selected rows that currently have none. An existing owner is never replaced. */
async function setOwners(database: IcDatabase, needsOwner: OwnerFilter): Promise<void> {
  const updates = (await database.read()).unownedRows.filter(needsOwner).map(({ table, uuid, zone }) => ({
    op: "update",
    table,
    where: [
      ["_uuid", "==", ["uuid", uuid]],
      [OWNER_COLUMN, "==", ""],
    ],
    row: { [OWNER_COLUMN]: zone },
  }));
  const batches: JsonObject[][] = [];
  while (updates.length > 0) batches.push(updates.splice(0, MAX_ROWS_PER_TRANSACTION));
  await database.commit(...batches);
}

async function planListeners(
  state: RbacState,
  target: string,
  support: ReadonlyMap<string, boolean>,
): Promise<RbacSteps> {
  const { database, listeners } = state;
  const { label } = database;
  const port = parseListener(target)?.port;
  const existing = listeners.find((listener) => listener.target === target);
  const isForeign = existing !== undefined && !existing.isManaged && existing.role !== ZONE_ROLE;
  const steps = listeners
    .filter((listener) => hasLostRole(listener) || (isForeign && listener === existing))
    .map((listener): RbacStep => {
      const description = `restrict listener ${listener.target}; its clients are disconnected`;
      const apply = () => replaceListener(database, listener, createOwnerFilter(support, true));
      return { database, action: "listener", description, apply };
    });
  if (isForeign) {
    if (state.remote.startsWith("ssl:") && state.remote.endsWith(`:${port}`))
      throw new ProblemError(`cannot restrict ${target}: this command uses it to connect to ${label}`, {
        code: "invalid-argument",
        hints: ["choose another port"],
      });
    const text = `${label}: ${target} is an existing listener; administrators and OVN's controller could no longer write through it`;
    return { steps, errors: [{ zone: null, text, hints: ["choose another port"] }] };
  }
  if (existing !== undefined) return { steps, errors: [] };
  const probes = await Promise.all(listAddresses(database, target).map(probeAddress));
  if (probes.some(isOpenPort))
    throw new ProblemError(`cannot add ${target} to ${label}: port ${port} is already in use`, {
      code: "already-exists",
      hints: ["choose another port"],
    });
  const apply = () => database.commit(buildListenerInsertion(database, target, {}));
  const description = `add restricted listener ${target}`;
  return { steps: [...steps, { database, action: "listener", description, apply }], errors: [] };
}

/** Closes a listener and opens it again with the zone role, so that all of its clients must reconnect. */
async function replaceListener(
  database: IcDatabase,
  listener: Listener,
  needsOwner: OwnerFilter,
): Promise<void> {
  const { target, row } = listener;
  await database.commit(buildListenerRemoval(database, [listener]));
  for (const address of listAddresses(database, target))
    if (isOpenPort(await waitForAddress(address, (result) => !isOpenPort(result))))
      throw new ProblemError(
        `cannot restrict ${target}: the port is still open after the listener was removed`,
        { code: "failed-precondition" },
      );
  // Rows may have been written without an owner until the listener closed.
  await setOwners(database, needsOwner);
  await database.commit(buildListenerInsertion(database, target, row));
}

/** @param previous the row whose settings are kept */
function buildListenerInsertion(
  { globalTable }: IcDatabase,
  target: string,
  previous: JsonObject,
): JsonObject[] {
  const settings = Object.entries(previous).filter(([column]) => !/^(_|status$|is_connected$)/.test(column));
  const externalIds = decodeMap(previous["external_ids"]).set(RBAC_LISTENER_KEY.name, "true");
  const row = {
    ...Object.fromEntries(settings),
    target,
    role: ZONE_ROLE,
    external_ids: ["map", [...externalIds]],
  };
  const mutations = [["connections", "insert", ["named-uuid", "listener"]]];
  return [
    { op: "insert", table: "Connection", "uuid-name": "listener", row },
    { op: "mutate", table: globalTable, where: [], mutations },
  ];
}
