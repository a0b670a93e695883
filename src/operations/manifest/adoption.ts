/** Makes manifests the owners of existing objects, and reports the objects that they list but do not own. */

import { groupByKeys } from "#core/model/index";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import type { Problem } from "#core/util/problem";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { ZoneRequest } from "./apply-zone.ts";
import type { Claim } from "./claims.ts";
import { findRouter, listAttachedPorts } from "./existing-ports.ts";
import { summarizeObjects } from "./obsolete-objects.ts";
import type { AnyTransaction } from "./ownership.ts";
import { adoptKeys, adoptRow, toAnyTransaction } from "./ownership.ts";

/**
 * Plans the edits that make the manifests the owners of the existing objects and keys that they list. Warns
 * about the objects that cannot be adopted. Global and zone options are never adopted, because all manifests
 * depend on them.
 *
 * Apply these edits after the edits that change keys, so that the earlier values of the keys are recorded.
 */
export function planAdoption(
  deployment: DeploymentState,
  claims: readonly Claim[],
  requests: readonly ZoneRequest[],
): { readonly edits: DatabaseEdit[]; readonly warnings: Problem[] } {
  const { adoptable, obstacles } = classifyClaims(claims);
  const adopt = (txn: AnyTransaction, zone: string | null): void => {
    const location = zone === null ? "IC-NB" : `zone ${zone}`;
    for (const { manifest: owner, kind, row, keyRow = row, keys } of adoptable.filter(
      (claim) => claim.zone === zone,
    )) {
      adoptRow(txn, { ...row, location }, owner);
      // A port has one manifest. A prune of its previous one must not remove the filters that the new one lists.
      adoptKeys(txn, keyRow, { owner, keys }, kind === "ports");
    }
  };
  const zoneEdits = requests.map((request): DatabaseEdit => {
    const routers = listExclusiveRouters(deployment, request, adoptable);
    const fill = (txn: AnyTransaction): void => {
      adopt(txn, request.zone);
      for (const { row, ...declaration } of routers) adoptKeys(txn, row, declaration);
    };
    return { database: "nb", zone: request.zone, fill: (txn) => fill(toAnyTransaction(txn)) };
  });
  const icEdit: DatabaseEdit = {
    database: "icNb",
    zone: null,
    fill: (txn) => adopt(toAnyTransaction(txn), null),
  };
  const warnings = [...obstacles].map(([obstacle, group]) => {
    const { count, subject } = summarizeObjects(group);
    return { zone: null, text: `${subject} ${count === 1 ? "is" : "are"} not adopted: ${obstacle}` };
  });
  return { edits: [icEdit, ...zoneEdits], warnings };
}

/**
 * Divides the claims into two groups. `adoptable` has the objects that their manifest owns or can adopt.
 * `obstacles` has the other objects, grouped by a reason such as `managed by Incus`.
 */
function classifyClaims(claims: readonly Claim[]) {
  const adoptable: Claim[] = [];
  const blocked: { obstacle: string; claim: Claim }[] = [];
  for (const sameRow of groupByKeys(claims, ({ row }) => [row.uuid]).values()) {
    const claim = sameRow.find(({ manifest, owner }) => manifest === owner) ?? sameRow[0];
    if (claim === undefined) continue;
    const isAmbiguous =
      claim.owner === undefined && sameRow.some(({ manifest }) => manifest !== claim.manifest);
    const obstacle = claim.obstacle ?? (isAmbiguous ? "listed in several manifests" : undefined);
    if (obstacle === undefined) adoptable.push(claim);
    else blocked.push({ obstacle, claim });
  }
  const obstacles = [...groupByKeys(blocked, ({ obstacle }) => [obstacle])].map(
    ([obstacle, entries]) => [obstacle, entries.map(({ claim }) => claim)] as const,
  );
  return { adoptable, obstacles };
}

/**
 * Lists the routers whose options a manifest can adopt. The manifest must own or adopt all transit ports of
 * the router, because the options affect each of those ports.
 */
function listExclusiveRouters(
  deployment: DeploymentState,
  { zone, specs }: ZoneRequest,
  adoptable: readonly Claim[],
) {
  const view = deployment.loadedZones.get(zone)?.view;
  if (view === undefined) return [];
  const owners = new Map(adoptable.map(({ row, manifest }) => [row.uuid, manifest]));
  return [...specs].flatMap(([owner, { routers = {} }]) =>
    Object.entries(routers).flatMap(([name, spec]) => {
      const router = findRouter(view, name);
      const ports = listAttachedPorts(view, router);
      if (router === undefined || ports.some(({ switchPort }) => owners.get(switchPort._uuid) !== owner))
        return [];
      return {
        owner,
        row: { table: "Logical_Router", uuid: router._uuid },
        keys: { options: spec?.options },
      };
    }),
  );
}

/** Selects the claims of the objects that belong to their manifest after a change. */
export function selectOwnedClaims(claims: readonly Claim[], adopts: boolean): Claim[] {
  return classifyClaims(claims).adoptable.filter(({ owner }) => adopts || owner !== undefined);
}

/** Reports the listed objects that have no owner and can be adopted. */
export function findUnownedObjects(claims: readonly Claim[]): Problem[] {
  const { count, subject } = summarizeObjects(
    classifyClaims(claims).adoptable.filter(({ owner }) => owner === undefined),
  );
  if (count === 0) return [];
  const [verb, pronoun] = count === 1 ? ["is", "it"] : ["are", "them"];
  const text = `${subject} ${verb} not owned by any manifest, so pruning will never delete ${pronoun}`;
  return [
    {
      zone: null,
      text,
      hints: [{ parts: ["use ", { option: "adopt" }, ` to take ownership of ${pronoun}`] }],
    },
  ];
}

/** Reports changes of unowned HA chassis groups that would also move ports that the manifests do not list. */
export function findSharedGroupErrors(claims: readonly Claim[]): Problem[] {
  return claims
    .filter(({ affectsOtherPorts }) => affectsOtherPorts === true)
    .map(({ manifest, zone, name }) => ({
      zone,
      text: `manifest "${manifest}" would change HA chassis group ${name}, which other ports also use`,
      hints: ["remove it from ha_chassis_groups; ports can still refer to it"],
    }));
}
