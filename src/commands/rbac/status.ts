import { formatCountedNoun } from "#core/util/counted-noun";
import { toPrintable } from "#core/util/printable";
import { formatHintLines } from "#core/util/problem";
import { summarizeNames } from "#core/util/summarize-names";
import type { QueryOptions } from "../shared/change/options.ts";
import { formatTextTable } from "../shared/format/table.ts";
import { EXIT_STATUS, print, printJson } from "../shared/output.ts";
import type { RbacState } from "./database.ts";
import { IcDatabase } from "./database.ts";
import type { RbacVerdict } from "./drift.ts";
import { assessDatabase, isRestricted } from "./drift.ts";
import type { ZoneAccess } from "./zones.ts";
import { readZoneAccess } from "./zones.ts";

interface RbacStatus {
  readonly state: RbacVerdict;
  readonly problems: readonly string[];
  readonly listeners: readonly { database: string; target: string; role: string; restricted: boolean }[];
  readonly zones: readonly (ZoneAccess & { readonly rowsWithoutOwner: number })[];
}

/** Prints the state of RBAC. Returns exit status 2 if it is lost or has drifted. */
export async function showRbacStatus(options: QueryOptions): Promise<number> {
  const [nb, sb] = await Promise.all([
    new IcDatabase("icNb", options).read(),
    new IcDatabase("icSb", options).read(),
  ]);
  const sbVerdict = assessDatabase(sb).verdict;
  // Without the RBAC tables no zone is restricted, whatever its controller last reported.
  const zones =
    sbVerdict === "disabled" || sbVerdict === "lost"
      ? sb.zones.map((name): ZoneAccess => ({ name, connection: "unrestricted" }))
      : await readZoneAccess(sb.zones, options);
  const status = buildStatus([nb, sb], zones);
  if (options.json === true) printJson("rbac status", status);
  else print(formatStatus(status));
  return status.problems.length === 0 ? EXIT_STATUS.ok : EXIT_STATUS.findings;
}

function buildStatus(states: readonly RbacState[], access: readonly ZoneAccess[]): RbacStatus {
  const assessed = states.map((state) => ({ label: state.database.label, ...assessDatabase(state) }));
  const isDisabled = assessed.every(({ verdict }) => verdict === "disabled");
  const unowned = new Map<string, number>();
  for (const { zone } of states.flatMap((state) => state.unownedRows))
    unowned.set(zone, (unowned.get(zone) ?? 0) + 1);
  const zones = access.map((zone) => ({ ...zone, rowsWithoutOwner: unowned.get(zone.name) ?? 0 }));
  const problems = [
    ...assessed.flatMap(({ label, verdict, problems }) =>
      (verdict === "disabled" && !isDisabled ? ["RBAC is not enabled"] : problems).map(
        (text) => `${label}: ${text}`,
      ),
    ),
    ...zones
      .filter(({ connection, rowsWithoutOwner }) => connection === "restricted" && rowsWithoutOwner > 0)
      .map(
        ({ name, rowsWithoutOwner }) =>
          `zone ${name} cannot change or delete ${formatCountedNoun(rowsWithoutOwner, "row")} without an owner`,
      ),
  ];
  const listeners = states.flatMap((state) =>
    state.listeners.map((listener) => ({
      database: state.database.label,
      target: listener.target,
      role: listener.role,
      restricted: isRestricted(state, listener),
    })),
  );
  const isLost = assessed.some(({ verdict }) => verdict === "lost");
  const state = isLost ? "lost" : problems.length > 0 ? "drifted" : isDisabled ? "disabled" : "enabled";
  return { state, problems, listeners, zones };
}

/** Describes the access of the zones that have each kind of connection. */
const ZONE_ACCESS: Readonly<Record<string, (zones: string) => string>> = {
  restricted: (zones) => `  Limited to own rows: ${zones}`,
  unrestricted: (zones) =>
    `  Can change all rows: ${zones} (one such controller is needed to allocate tunnel keys)`,
  unknown: (zones) => `  Access unknown: ${zones}`,
};

function formatStatus({ state, problems, listeners, zones }: RbacStatus): string {
  if (state === "disabled")
    return "RBAC is disabled: every client can change all rows in the IC databases.\n";
  const access = Object.entries(ZONE_ACCESS).flatMap(([kind, describe]) => {
    const names = zones.filter(({ connection }) => connection === kind).map(({ name }) => name);
    return summarizeNames("zone", names).map((subject) => toPrintable(describe(subject)));
  });
  const verdicts = {
    enabled: ["RBAC is enabled. IC-SB access, as last reported by the controllers:", ...access].join("\n"),
    lost: "RBAC is lost: it was enabled, but the server no longer enforces it.",
    drifted: "RBAC has drifted: the configuration is incomplete or was changed.",
  };
  const hints = {
    enabled: [],
    lost: ["run ovn-icctl rbac enable again, and give ovn-ctl the schema options that it prints"],
    drifted: ["run ovn-icctl rbac enable again, or finish an interrupted ovn-icctl rbac disable"],
  };
  const listenerRows = listeners.map(({ database, target, role, restricted }) => [
    database,
    target,
    restricted ? "restricted" : role === "" ? "bypasses RBAC" : `role ${role}`,
  ]);
  const zoneRows = zones.map(({ name, connection, reason, rowsWithoutOwner }) => [
    name,
    reason === undefined ? connection : `${connection} (${reason})`,
    String(rowsWithoutOwner),
  ]);
  const summary = [
    verdicts[state],
    ...problems.map((text) => `  ${toPrintable(text)}`),
    ...formatHintLines(hints[state]),
  ];
  return [
    `${summary.join("\n")}\n`,
    (listenerRows.length === 0 ? "" : formatTextTable(["DATABASE", "LISTENER", "ACCESS"], listenerRows)) +
      "Listeners on a server's command line, such as its Unix socket, bypass RBAC and cannot be listed.\n",
    ...(zoneRows.length === 0
      ? []
      : [formatTextTable(["ZONE", "CONNECTION", "ROWS WITHOUT OWNER"], zoneRows)]),
  ].join("\n");
}
