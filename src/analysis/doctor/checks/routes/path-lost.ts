import { summarizeBrokenPaths } from "#analysis/doctor/framework/broken-paths";
import type { ChangedRow } from "#analysis/doctor/framework/changed-rows";
import {
  findRemovedRow,
  listAttachmentPorts,
  listChangedRows,
} from "#analysis/doctor/framework/changed-rows";
import { defineCheck } from "#analysis/doctor/framework/check";
import { getRowKey } from "#analysis/doctor/framework/row-keys";
import type { Finding } from "#analysis/fixes/finding";
import { showRowFix, traceFix } from "#analysis/fixes/fixes";
import type { StoppedPaths } from "#analysis/reachability/baseline";
import { describeCause } from "#analysis/reachability/descriptions";
import { listPathRouters } from "#analysis/reachability/lost-paths";
import type { PathCause } from "#analysis/reachability/paths";
import { isFaultCause, listEndZones, splitByRouter } from "#analysis/reachability/paths";
import { getFaultId } from "#core/model/diagnostics/faults";
import type { DecidingRow } from "#core/model/index";
import { groupByKeys, routerRef, toRowRef } from "#core/model/index";
import { formatCountedNoun } from "#core/util/counted-noun";
import type { DeploymentState } from "#deployment/state/deployment-state";

export const pathLost = defineCheck({
  code: "IC0655",
  name: "path-lost",
  // The baseline shows the intent, so a loss is an error even if a tenant's rule causes it.
  subject: "interconnection",
  severity: "error",
  title: "a path that worked in the baseline no longer delivers traffic",
  needsPaths: true,
  requires: ["icNb", "icSb"],
  find: (deployment, _raw, comparison) =>
    comparison ? findLosses(deployment, comparison.lost, comparison.baseline) : [],
});

/** One cause of the loss of some paths. */
interface Loss {
  readonly paths: StoppedPaths;
  readonly cause: PathCause;
  readonly changed: ChangedRow | undefined;
  /** The natural key of the changed row, or else of the obstacle. */
  readonly key: readonly string[];
}

/** Returns one finding for each cause. Without `baseline`, the only change that a finding names is a removal. */
export function findLosses(
  deployment: DeploymentState,
  lost: readonly StoppedPaths[],
  baseline?: DeploymentState,
): Finding[] {
  const losses = lost.flatMap(splitByRouter).flatMap((paths) =>
    paths.causes
      .filter(({ verdict }) => verdict !== "unknown")
      .map((cause): Loss => {
        const changed =
          findRemovedRow(deployment, paths) ??
          (baseline && listChangedRows([baseline, deployment], paths, cause)[0]);
        const { zone, row }: { zone: string | null; row?: DecidingRow } = changed ?? cause;
        const ends = listEndZones(paths).sort();
        const subject =
          changed?.key ??
          (row ? getRowKey(deployment, zone, row) : [...ends, ...paths.transits, cause.cause]);
        // A mute of one filter value must not accept the paths that another value stops.
        const option = row?.value ? [`${row.option}=${row.value}`] : [];
        return { paths, cause, changed, key: [...subject, ...option] };
      }),
  );
  return [...groupByKeys(losses, ({ key }) => [JSON.stringify(key)]).values()].flatMap(
    ([first, ...others]) =>
      first ? toFinding(deployment, first, others, baseline ? "lost since the baseline" : "lost") : [],
  );
}

function toFinding(deployment: DeploymentState, first: Loss, others: readonly Loss[], verb: string): Finding {
  const { cause, changed, key } = first;
  const sets = [...new Set([first, ...others].map((loss) => loss.paths))];
  const paths = summarizeBrokenPaths(sets, { isTotalLoss: false, trace: cause.trace ?? [] });
  const zone = changed
    ? changed.zone
    : (cause.zone ?? paths.zones.find((one) => deployment.loadedZones.has(one)) ?? null);
  const subject = changed?.row ? changed : cause;
  const reasons = [
    ...(changed ? [changed.text] : []),
    ...(changed && cause.cause === "no-path" ? [] : [describeCause(cause)]),
  ];
  // A path that has disappeared has no obstacle. Its remaining ports link it to the findings of other checks.
  const ports = cause.cause === "no-path" ? listAttachmentPorts(deployment, first.paths) : [];
  const rows = [
    ...(subject.row ? [toRowRef(subject.row)] : []),
    ...ports.map(({ row }) => row),
    // The routers attribute the loss to their tenants, even if the changed row no longer exists.
    ...sets.flatMap((set) => listPathRouters(deployment, set)).map(({ router }) => routerRef(router)),
  ];
  return {
    zone,
    text: `${formatCountedNoun(paths.count, "path")} ${verb}: ${reasons.join("; ")}`,
    rows: [...new Map(rows.map((one) => [one.uuid, one])).values()],
    key,
    isShared: true,
    paths,
    ...(isFaultCause(cause) && { causedBy: [getFaultId(cause), ...(cause.causedBy ?? [])] }),
    fix: [
      ...(cause.trace ? [traceFix(cause.trace)] : []),
      ...(subject.row ? [showRowFix(subject.zone, subject.row)] : []),
    ],
  };
}
