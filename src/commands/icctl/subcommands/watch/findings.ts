import type { ChangeEvent, ExplainedChange } from "#analysis/events/index";
import type { IncidentChange } from "#analysis/monitoring/index";
import { IncidentHistory } from "#analysis/monitoring/index";
import { followMuteFile } from "#commands/icctl/files/mute-file";
import { DEFAULT_INTERVAL_SECONDS, HealthMonitor } from "#commands/icctl/health/health-monitor";
import { getConnections } from "#commands/shared/databases/connections";
import type { EndpointOptions } from "#commands/shared/databases/endpoints";
import { selectDeployment } from "#commands/shared/databases/endpoints";
import { writeEscaped } from "#commands/shared/index";
import { toTimeoutMs } from "#commands/shared/seconds";
import { groupByKeys } from "#core/util/group-by";
import { toPrintable } from "#core/util/printable";

/** Runs the analysis of `monitor` until `signal` is aborted, and reports the findings that appear and clear. */
export async function followFindings(
  options: EndpointOptions,
  signal: AbortSignal,
  onEvents: (events: readonly ChangeEvent[]) => void,
): Promise<void> {
  const { pool, timeout } = getConnections();
  const monitor = new HealthMonitor(await selectDeployment(options, "read"), {
    // With shared connections, row changes would wait behind the replies to the analysis.
    pool: pool.createSibling(),
    timeout,
    interval: toTimeoutMs(DEFAULT_INTERVAL_SECONDS),
    readMutes: followMuteFile(options.config, (line) =>
      writeEscaped(2, `ovn-icctl watch: warning: ${toPrintable(line)}\n`),
    ),
  });
  const history = new IncidentHistory(monitor.historyTiming);
  await monitor
    .run(signal, (report) => {
      const changes = history.update(report);
      if (changes.length > 0) onEvents(buildFindingEvents(changes, new Date().toISOString()));
    })
    .finally(() => monitor.close());
}

/** Builds separate events for each check, so that the summary of a burst hides no other fault. */
function buildFindingEvents(changes: readonly IncidentChange[], at: string): ChangeEvent[] {
  const groups = groupByKeys(changes, ({ reason, finding, zone }) => [
    `${reason === null} ${finding.code} ${zone}`,
  ]);
  return [...groups.values()].flatMap((group): ChangeEvent[] => {
    const [first] = group;
    if (first === undefined) return [];
    const change = first.reason === null ? "added" : "removed";
    return [{ at, kind: "finding", zone: first.zone, change, resources: group.map(toResource) }];
  });
}

function toResource({ reason, finding, transits, tenants }: IncidentChange): ExplainedChange {
  const undivided = transits.filter((name) => !tenants.some(({ transit }) => transit === name));
  return {
    name: finding.id,
    ...(reason === null ? { new: finding.severity } : { old: finding.severity }),
    tenants: [
      ...undivided.map((transit) => ({ transit, tag: null })),
      ...tenants.map(({ transit, tag, tenantName }) => ({ transit, tag, tenant: tenantName })),
    ],
    cause: { reason: finding.text },
  };
}
