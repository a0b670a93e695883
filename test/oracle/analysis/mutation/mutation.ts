/** The definition of a mutation, and functions that build the common kinds. */
import type { ChassisSettings } from "#test/harness/packets/dummy-chassis";
import type { OvnRelease } from "#test/harness/programs/ovn-releases";
import type { ExtendedDeployment } from "./extend-deployment.ts";
import type { SavedRow } from "./saved-rows.ts";

/** The deployment to which a mutation is applied. */
export interface MutationContext {
  readonly release: OvnRelease;
  readonly deployment: ExtendedDeployment;
  readonly rows: readonly SavedRow[];
  readonly pick: <const T>(values: readonly T[]) => T;
}

/**
 * Determines what must be reported if a mutation loses a flow.
 * - `fault`: the comparison names the path, and the status has an error.
 * - `deliberate`: the purpose is to block or to withdraw, so only the comparison must name the path.
 * - `vm-port`: the mutation changes a VM's own port. A path ends at the VM's network, so nothing is required.
 */
export type MutationKind = "fault" | "deliberate" | "vm-port";

/** A mutation of specific rows or of one chassis. */
export interface MutationInstance {
  readonly kind: MutationKind;
  readonly description: string;
  /** Commands for IC-NB. They take effect in the zones before `commands` run. */
  readonly preparation?: readonly string[];
  /** Commands for `Lab.run`. Each starts with the ID of its database. */
  readonly commands: readonly string[];
  /** Settings that are added to those of the deployment, by chassis. */
  readonly chassisSettings?: Readonly<Record<string, ChassisSettings>>;
}

export interface Mutation {
  /**
   * `DATABASE.TABLE.COLUMN`, `DATABASE.TABLE.COLUMN:KEY`, `DATABASE.TABLE` for a deletion, `chassis.KEY` or
   * `incident.NAME`.
   */
  readonly setting: string;
  /** Returns undefined if the deployment has nothing to which the mutation applies. */
  readonly instantiate: (context: MutationContext) => MutationInstance | undefined;
}

/** The rows to which a mutation applies. */
export interface RowScope {
  /** The default is all rows of the table. */
  readonly where?: (row: SavedRow, context: MutationContext) => boolean;
  /** The default is `fault`. */
  readonly kind?: MutationKind;
  /** Whether the setting exists only in OVN 26.03. Columns are detected without this flag. */
  readonly isNewer?: boolean;
}

type PerRow<T> = (row: SavedRow, context: MutationContext) => T;

/** Builds a mutation from ctl commands without a database prefix. `ROW` stands for the table and the UUID. */
export function runCommands(
  setting: string,
  createCommands: PerRow<readonly string[]>,
  scope: RowScope = {},
): Mutation {
  const { where = () => true, kind = "fault", isNewer = false } = scope;
  const [database = "", table, column] = setting.split(/[.:]/);
  const isInDatabase = ({ database: id }: SavedRow) =>
    database === "icNb" ? id === "ic.nb" : id !== "ic.nb" && id.endsWith(database);
  const instantiate = (context: MutationContext) => {
    const rows = context.rows.filter(
      (row) =>
        row.table === table &&
        isInDatabase(row) &&
        (column === undefined || column in row.json) &&
        where(row, context),
    );
    if (rows.length === 0 || (isNewer && context.release === "23.03.1")) return undefined;
    const row = context.pick(rows);
    const commands = createCommands(row, context);
    if (commands.length === 0) return undefined;
    return {
      kind,
      description: `${row.label}: ${commands.join(" -- ")}`,
      commands: commands.map(
        (command) => `${row.database} ${command.replace("ROW", `${table} ${row.uuid}`)}`,
      ),
    };
  };
  return { setting, instantiate };
}

/** Sets a column or a key to one of `values`, in ctl syntax. null clears the column or removes the key. */
export function setValue(
  setting: string,
  values: readonly (string | null)[] | PerRow<readonly (string | null)[]>,
  scope?: RowScope,
): Mutation {
  const [, , column = "", key] = setting.split(/[.:]/);
  const createCommands = (row: SavedRow, context: MutationContext) => {
    const old = key === undefined ? row.list(column).join() || null : (row.map(column).get(key) ?? null);
    const candidates = (typeof values === "function" ? values(row, context) : values).filter(
      (value) => (value?.replaceAll('"', "") ?? null) !== old,
    );
    if (candidates.length === 0) return [];
    const value = context.pick(candidates);
    if (value === null) return [key === undefined ? `clear ROW ${column}` : `remove ROW ${column} ${key}`];
    return [key === undefined ? `set ROW '${column}=${value}'` : `set ROW '${column}:${key}="${value}"'`];
  };
  return runCommands(setting, createCommands, scope);
}

/** Inserts a row into `table`, and adds it to the column that `setting` names. */
export function addChild(
  setting: string,
  table: string,
  createColumns: PerRow<string>,
  scope?: RowScope,
): Mutation {
  const createCommands = (row: SavedRow, context: MutationContext) => [
    `--id=@new create ${table} ${createColumns(row, context)}`,
    `add ROW ${setting.split(".")[2]} @new`,
  ];
  return runCommands(setting, createCommands, scope);
}

/** Deletes a row and the references to it. */
export function deleteRow(setting: string, scope?: RowScope): Mutation {
  const createCommands = (row: SavedRow, { rows }: MutationContext) => [
    ...rows
      .filter((parent) => parent.database === row.database && parent !== row)
      .flatMap((parent) =>
        Object.keys(parent.json)
          .filter((column) => parent.list(column).includes(row.uuid))
          .map((column) => `remove ${parent.table} ${parent.uuid} ${column} ${row.uuid}`),
      ),
    "destroy ROW",
  ];
  return runCommands(setting, createCommands, scope);
}

/**
 * Sets a key in the `external_ids` of one chassis.
 *
 * @param breaksBfd whether tunnels remain but lose their packets. The oracle waits until the BFD sessions on
 * tunnels are up, so such a mutation skips zones with standby gateways.
 */
export function setChassisKey(key: string, values: readonly string[], breaksBfd = false): Mutation {
  const instantiate = ({ deployment, pick }: MutationContext): MutationInstance | undefined => {
    const zones = deployment.zones.filter((zone) => !breaksBfd || !deployment.standbyZones.includes(zone));
    if (zones.length === 0) return undefined;
    const [chassis, value] = [`${pick(zones)}-gw${pick([1, 2])}`, pick(values)];
    const chassisSettings = { [chassis]: { ...deployment.chassisSettings?.[chassis], [key]: value } };
    return { kind: "fault", description: `${chassis}: ${key}=${value}`, commands: [], chassisSettings };
  };
  return { setting: `chassis.${key}`, instantiate };
}
