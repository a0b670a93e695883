import { addCondition, completeSyncFixes } from "#analysis/fixes/fixes";
import { listNbWrites, setsOption } from "#analysis/fixes/nb-writes";
import { isUndoFix } from "#analysis/fixes/undo";
import { getNorthdVersion } from "#core/model/releases/releases";
import type { Fix } from "#core/util/problem";
import { detectController, getOptionRelease, supportsOption } from "#deployment/state/controller-release";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { isLoaded } from "#deployment/state/deployment-state";

/**
 * Omits a fix if it sets an option that the zone's controller ignores. Adds a condition to the fix if it is
 * uncertain whether the controller supports the option. Replaces `sync --once` in a zone whose lock is taken.
 */
export function selectSupportedFixes(deployment: DeploymentState, fixes: readonly Fix[]): Fix[] {
  return completeSyncFixes(deployment, fixes).flatMap((fix) => {
    const zone = deployment.zones.get(fix.zone);
    const write = listNbWrites(fix.argv).find(setsOption);
    if (!isLoaded(zone) || write === undefined || isUndoFix(fix)) return fix;
    const { table, key: option } = write;
    const controller = detectController(zone);
    const isSupported = supportsOption(controller, option, table);
    if (isSupported === false) return [];
    const since = getOptionRelease(option, table);
    // OVN's controller may have taken over a zone without changing any row.
    const mayBeIgnored =
      typeof since === "string" &&
      supportsOption({ kind: "ovn", release: getNorthdVersion(zone.view) }, option, table) === false;
    if (isSupported && !mayBeIgnored) return fix;
    const required = `the zone's controller is ovn-ic-tools${since ? ` or OVN ${since} or later` : ""}`;
    return addCondition(fix, required);
  });
}
