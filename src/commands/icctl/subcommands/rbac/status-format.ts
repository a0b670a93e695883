import { formatTextTable } from "#commands/shared/format/table";
import { formatHintLines } from "#commands/shared/hints";
import { toPrintable } from "#core/util/printable";
import { suggestCommand } from "#core/util/suggested-commands";
import { summarizeNames } from "#core/util/summarize-names";
import type { RbacStatus } from "#operations/rbac/status";

/** Describes the access of the zones that have each kind of connection. */
const ZONE_ACCESS: Readonly<Record<string, (zones: string) => string>> = {
  restricted: (zones) => `  Limited to own rows: ${zones}`,
  unrestricted: (zones) =>
    `  Can change all rows: ${zones} (one such controller is needed to allocate tunnel keys)`,
  unknown: (zones) => `  Access unknown: ${zones}`,
};

/** Formats the verdict, the listeners and the zones. */
export function formatRbacStatus({ state, findings, listeners, zones }: RbacStatus): string {
  if (state === "disabled")
    return "RBAC is disabled: every client can change all rows in the IC databases.\n";
  const access = Object.entries(ZONE_ACCESS).flatMap(([kind, describe]) => {
    const names = zones.filter(({ connection }) => connection === kind).map(({ name }) => name);
    return summarizeNames("zone", names).map((subject) => toPrintable(describe(subject)));
  });
  const verdicts = {
    enabled:
      findings.length > 0
        ? "RBAC is enabled, but not all zones synchronize."
        : ["RBAC is enabled. IC-SB access, as last reported by the controllers:", ...access].join("\n"),
    lost: "RBAC is lost: it was enabled, but the server no longer enforces it.",
    drifted: "RBAC has drifted: the configuration is incomplete or was changed.",
  };
  const hints = {
    enabled: findings.length > 0 ? [`run ${suggestCommand("doctor")}`] : [],
    lost: [
      `run ${suggestCommand("rbac", "enable")} again, and give ovn-ctl the schema options that it prints`,
    ],
    drifted: [
      `run ${suggestCommand("rbac", "enable")} again, or finish an interrupted ${suggestCommand("rbac", "disable")}`,
    ],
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
    ...findings.map((text) => `  ${toPrintable(text)}`),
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
