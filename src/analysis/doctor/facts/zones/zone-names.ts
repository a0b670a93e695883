import { nbctlFix } from "#analysis/fixes/fixes";
import { setColumn } from "#analysis/fixes/nb-writes";
import { findFormerZone } from "#core/sync/reconcilers/index";
import type { Fix } from "#core/util/problem";
import type { DeploymentState, LoadedZone } from "#deployment/state/deployment-state";

/**
 * Builds a command that sets `NB_Global.name` to `name`. If `name` is null or belongs to another zone, the
 * command contains a placeholder instead.
 */
export function renameZoneFix({ name: zone, view }: LoadedZone, name: string | null): Fix {
  const owner = view.icSbIndexes.zoneByName.get(name);
  const isFree = owner === undefined || view.listOwnGatewaysByZone().has(owner._uuid);
  return name !== null && isFree
    ? nbctlFix(zone, [setColumn("NB_Global", ".", "name", name)])
    : nbctlFix(zone, [setColumn("NB_Global", ".", "name", "NAME")], { placeholders: ["NAME"] });
}

/** Yields pairs of deployments that have the same zone name. */
export function* listDuplicateNamePairs({
  loadedZones,
}: DeploymentState): Generator<readonly [LoadedZone, LoadedZone]> {
  const zonesByName = new Map<string, LoadedZone>();
  for (const zone of loadedZones.values()) {
    const { view } = zone;
    const nbGlobal = view.nb.NB_Global.first();
    if (nbGlobal === undefined || nbGlobal.name === "") continue;
    const first = zonesByName.get(nbGlobal.name);
    if (first === undefined) {
      zonesByName.set(nbGlobal.name, zone);
      continue;
    }
    // Skip the pair if both zones use the same NB database through different remotes.
    if (first.view.nb.NB_Global.first()?._uuid === nbGlobal._uuid) continue;
    // Skip the pair if either zone was renamed, because check IC0203 reports the rename.
    if ([view, first.view].some((zoneView) => findFormerZone(zoneView) !== null)) continue;
    yield [first, zone];
  }
}
