/** Adapts the fixes for a port that a manifest owns. Only the manifest has all settings of such a port. */

import type { ZoneView } from "#core/model/index";
import type { LogicalRouterPort } from "#core/schema/nb";
import type { Fix } from "#core/util/problem";
import { suggestArgv } from "#core/util/suggested-commands";
import { findPortManifest } from "#deployment/domains/port-manifests";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { quoteInComment } from "./fix-command.ts";
import { addCondition, asAlternative } from "./fixes.ts";
import { listNbWrites } from "./nb-writes.ts";

/** Builds the command that restores a port from its manifest. No row records the name of the file. */
export function applyManifestFix(zone: string, manifest: string, condition?: string): Fix {
  const ownership = `FILE is manifest ${quoteInComment(manifest)}, which owns the port and restores all of its options`;
  return addCondition(
    { zone, argv: suggestArgv("apply", "FILE"), placeholders: ["FILE"], condition },
    ownership,
  );
}

/**
 * Puts `apply` before a command that reattaches a port, and makes that command its alternative. `attach` restores
 * neither the port's filters nor its owner. Without a manifest, returns only the command.
 */
export function preferManifest(zone: string, manifest: string | undefined, attach: Fix): Fix[] {
  if (manifest === undefined) return [attach];
  return [
    applyManifestFix(zone, manifest, attach.condition),
    asAlternative(addCondition(attach, "the manifest is not available")),
  ];
}

/** Names the manifest in a command that changes an option of its port, because `apply` would undo that change. */
export function addManifestCondition(deployment: DeploymentState, fix: Fix): Fix {
  const { zone, argv } = fix;
  const view = deployment.loadedZones.get(zone)?.view;
  if (view === undefined) return fix;
  const [manifest] = listNbWrites(argv)
    .filter(({ table, column }) => table === "Logical_Router_Port" && column === "options")
    .flatMap(({ record }) => findRouterPort(view, record) ?? [])
    .flatMap((port) => findPortManifest(view, port) ?? []);
  if (manifest === undefined) return fix;
  const condition = `manifest ${quoteInComment(manifest)} gets the same change, because apply restores the port's options`;
  // The fix for a broken path can come from the explanation of its route.
  return fix.condition?.includes(condition) ? fix : addCondition(fix, condition);
}

function findRouterPort({ nb, nbIndexes }: ZoneView, record: string): LogicalRouterPort | undefined {
  return nbIndexes.routerPortByName.get(record) ?? nb.Logical_Router_Port.get(record);
}
