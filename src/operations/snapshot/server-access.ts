// Decides which listeners, TLS settings and RBAC rows of a snapshot are restored. Existing ones are never changed:
// the restore may be connected through them, and they may have been adapted to another host.

import type { AnyRow, Atom, CopySource, DatabaseSchema, Datum, OvsSchema, Uuid } from "ovsdb-client-ts";
import type { IcDatabaseName } from "#core/model/index";
import { DATABASE_LABELS, IC_DATABASES, IC_GLOBAL_TABLES, SERVER_CONFIG_TABLES } from "#core/model/index";
import { ZONE_ROLE } from "#core/model/rbac/index";
import { RBAC_ENABLED_OPTION, RBAC_LISTENER_KEY } from "#core/schema/keys/index";
import type { Problem } from "#core/util/problem";
import { suggestArgv } from "#core/util/suggested-commands";
import { isDefaultValue } from "../pipeline/index.ts";
import { parseListener } from "../rbac/probe-listener.ts";
import type { SavedDatabase } from "./saved-database.ts";

/** The tables that `rbac enable` adds. */
export const RBAC_TABLES: readonly string[] = ["RBAC_Role", "RBAC_Permission"];

/** The tables that configure the listeners of a server and the permissions of its clients. */
export const ACCESS_TABLES: ReadonlySet<string> = new Set([...SERVER_CONFIG_TABLES, ...RBAC_TABLES]);

/** The part of a restore that concerns the `ACCESS_TABLES` of one database. */
export interface AccessPlan {
  /** The saved rows to insert. */
  readonly rows: ReadonlySet<Uuid>;
  /** The targets of the saved TLS listeners that must accept connections after the restore. */
  readonly tlsListeners: readonly string[];
  /** The listeners that are not restored. */
  readonly manualSteps: readonly Problem[];
  /** Why the RBAC configuration will not be in effect after the restore. Null if it will, or if none was saved. */
  readonly rbacFault: string | null;
  /** The target of the listener for restricted zones, if it is known. */
  readonly restrictedListener: string | null;
}

/** The plan of a restore that leaves the access configuration alone. */
export const NO_ACCESS_CHANGES: AccessPlan = {
  rows: new Set(),
  tlsListeners: [],
  manualSteps: [],
  rbacFault: null,
  restrictedListener: null,
};

/**
 * Selects the missing listeners, TLS settings and RBAC rows that are safe to restore.
 *
 * A listener is restored only if it uses TLS, which authenticates its clients. In addition:
 * - A restricted listener needs a server that can enforce its role.
 * - An unrestricted listener is restored only if the database has lost all of its listeners.
 *
 * Any other listener may have been closed on purpose, or would expose the database on another host.
 */
export function planAccess(
  saved: SavedDatabase,
  live: CopySource<OvsSchema>,
  server: DatabaseSchema,
): AccessPlan {
  const listSaved = (table: string) => (saved.schema.tables.has(table) ? [...saved.rows.table(table)] : []);
  const listLive = (table: string) => (server.tables.has(table) ? [...live.table(table)] : []);
  const supportsRbac =
    RBAC_TABLES.every((table) => server.tables.has(table)) &&
    server.tables.get("Connection")?.columns.has("role") === true;
  const restoresRoles = supportsRbac && listLive("RBAC_Role").length === 0;
  const roles = (restoresRoles ? listSaved : listLive)("RBAC_Role");
  const liveListeners = listLive("Connection");
  const savedTargets = new Set(listSaved("Connection").map(getTarget));
  // A new listener replaces a saved one with the same port, because the address can differ on another host.
  const findLive = (listener: AnyRow) =>
    liveListeners.find((other) => getTarget(other) === getTarget(listener)) ??
    liveListeners.find(
      (other) => !savedTargets.has(getTarget(other)) && getPort(other) === getPort(listener),
    );
  const missing = listSaved("Connection").filter((listener) => findLive(listener) === undefined);
  const isSafe = (listener: AnyRow) =>
    isTls(listener) &&
    (isRestricted(listener)
      ? supportsRbac && roles.some(({ name }) => name === listener["role"])
      : liveListeners.length === 0);
  const restored = missing.filter(isSafe);
  const rows = [
    ...restored,
    ...(listLive("SSL").length === 0 ? listSaved("SSL") : []),
    ...(restoresRoles ? RBAC_TABLES.flatMap(listSaved) : []),
  ];

  const listeners = [...liveListeners, ...restored];
  const savedRestricted = listSaved("Connection").filter(isRestricted);
  const hadRbac =
    savedRestricted.length > 0 ||
    listSaved(IC_GLOBAL_TABLES[saved.database]).some(({ options }) => hasKey(options, RBAC_ENABLED_OPTION));
  const describeRbacFault = () => {
    if (!supportsRbac) return "its schema lacks the RBAC tables";
    const hasPermissions = ({ permissions }: AnyRow) => !isDefaultValue(permissions ?? null);
    const isUsable = (name: Datum | undefined) =>
      roles.some((role) => role["name"] === name && hasPermissions(role));
    const names = [...savedRestricted, ...listeners].map(({ role }) => role).filter(Boolean);
    const unusable = names.find((name) => !isUsable(name));
    if (unusable !== undefined) return `its role ${unusable} is missing or has no permissions`;
    const exposed = savedRestricted.map(findLive).find((listener) => listener?.["role"] === "");
    if (exposed !== undefined) return `its listener ${getTarget(exposed)} has no role`;
    const lost = missing.find((listener) => isRestricted(listener) && !isSafe(listener));
    if (lost !== undefined) return `its listener ${getTarget(lost)} cannot be restricted`;
    return listeners.some(({ role }) => Boolean(role)) ? null : "it has no restricted listener";
  };
  const expected = listSaved("Connection").flatMap(
    (row) => findLive(row) ?? restored.filter((restoredRow) => restoredRow === row),
  );
  const restricted = savedRestricted.find(({ role }) => role === ZONE_ROLE) ?? savedRestricted[0];
  return {
    rows: new Set(rows.map(({ _uuid }) => _uuid)),
    tlsListeners: expected
      .filter((row) => isTls(row) && (isRestricted(row) || restored.includes(row)))
      .map(getTarget),
    manualSteps: missing
      .filter((listener) => !isSafe(listener) && !isRestricted(listener))
      .map((listener) => describeSkippedListener(saved.database, listener)),
    rbacFault: hadRbac ? describeRbacFault() : null,
    restrictedListener: restricted === undefined ? null : getTarget(findLive(restricted) ?? restricted),
  };
}

/** Returns the manual step that enables RBAC again, unless the restore does so in both databases. */
export function listRbacSteps(plans: Readonly<Record<IcDatabaseName, AccessPlan>>): Problem[] {
  const faults = IC_DATABASES.flatMap((database) => {
    const { rbacFault } = plans[database];
    return rbacFault === null ? [] : `${DATABASE_LABELS[database]}: ${rbacFault}`;
  });
  if (faults.length === 0) return [];
  const argv = suggestArgv(
    "rbac",
    "enable",
    `--ic-nb-listen=${plans.icNb.restrictedListener ?? "NB_LISTENER"}`,
    `--ic-sb-listen=${plans.icSb.restrictedListener ?? "SB_LISTENER"}`,
    "--schema-dir=.",
  );
  const text = `cannot restore RBAC, so the restricted zones are locked out or unrestricted (${faults.join("; ")})`;
  const hints = [
    { text: "after the restore, run", argv, placeholders: ["NB_LISTENER", "SB_LISTENER"] },
    "start every server with the options --db-ic-nb-schema and --db-ic-sb-schema that the command prints",
    "then restore the snapshot again, so that the restricted zones own their rows",
  ];
  return [{ zone: null, text, hints }];
}

const getTarget = ({ target }: AnyRow): string => String(target);
const isTls = (listener: AnyRow): boolean => parseListener(getTarget(listener))?.method === "pssl";
const hasKey = (map: Datum | undefined, key: { readonly name: string }): boolean =>
  map instanceof Map && map.has(key.name);

/** Whether a listener is meant for restricted zones. The marker remains if a schema conversion removes the role. */
const isRestricted = ({ role, external_ids }: AnyRow): boolean =>
  Boolean(role) || hasKey(external_ids, RBAC_LISTENER_KEY);

/** Returns the port of a listener, or its whole target if it has no fixed port. */
function getPort(listener: AnyRow): string | number {
  return parseListener(getTarget(listener))?.port || getTarget(listener);
}

function describeSkippedListener(database: IcDatabaseName, listener: AnyRow): Problem {
  const format = (atom: Atom) => (typeof atom === "string" ? JSON.stringify(atom) : String(atom));
  const settings = Object.entries(listener).flatMap(([column, value]) => {
    if (column.startsWith("_") || value === null || value === undefined || value === "") return [];
    if (typeof value !== "object") return `${column}=${format(value)}`;
    const elements = [...value].map((element) => [element].flat().map(format).join("="));
    return isDefaultValue(value) ? [] : `${column}=${elements.join(",")}`;
  });
  const argv = [
    database === "icNb" ? "ovn-ic-nbctl" : "ovn-ic-sbctl",
    ...["--", "--id=@listener", "create", "Connection", ...settings],
    ...["--", "add", IC_GLOBAL_TABLES[database], ".", "connections", "@listener"],
  ];
  const reason = isTls(listener) ? "it may have been closed on purpose" : "it is not a TLS listener";
  return {
    zone: null,
    text: `${DATABASE_LABELS[database]}: listener ${getTarget(listener)} is not restored, because ${reason}`,
    hints: [{ text: "if clients need it, run after the restore", argv }],
  };
}
