/** Derives the rows of an unread IC database from the zones, so that the controller's rules can be evaluated. */

import { randomUUID } from "node:crypto";
import type { JsonObject } from "ovsdb-client-ts";
import { isUuid, MemoryDatabase } from "ovsdb-client-ts";
import type { Schemas } from "#core/model/index";
import { getRecordedIcNbUuid, memoizeByIdentity, SCHEMAS } from "#core/model/index";
import { PORT_ROUTER_KEY } from "#core/schema/keys/index";
import { getDryRunView } from "#core/sync/plan/controller-view";
import { planFullPass } from "#core/sync/plan/index";
import { advertisedRouteReconciler } from "#core/sync/reconcilers/index";
import { listZoneTransitPorts } from "#deployment/ports/resolved-ports";
import type { DeploymentState, LoadedZone } from "#deployment/state/deployment-state";
import { omitIgnoredOptions } from "#deployment/state/ignored-options";

/**
 * Returns a state in which an unread IC database has the transit switches that the loaded zones use, and the
 * ports and routes that their controllers would publish. It has no gateways, no tunnel keys and no rows of peers.
 */
export const inferIcDatabases = memoizeByIdentity((deployment: DeploymentState): DeploymentState => {
  if (deployment.hasIc) return deployment;
  const icNb = deployment.isAvailable("icNb") ? deployment.rows.icNb : inferIcNb(deployment);
  if (deployment.isAvailable("icSb")) return deployment.withRows({ icNb });
  const icSb = new MemoryDatabase(SCHEMAS.icSb);
  for (const zone of deployment.loadedZones.values()) registerZone(icSb, deployment, zone);
  // OVN's controller is recognized in files only after its zone is registered.
  const inferred = omitIgnoredOptions(deployment.withRows({ icNb, icSb }));
  const routes = [...inferred.loadedZones.values()]
    .flatMap(({ view }) => planFullPass(getDryRunView(view), [advertisedRouteReconciler]))
    .flatMap(({ parts }) => parts.flatMap(({ operations }) => operations))
    .flatMap((operation) => (operation.kind === "insert" ? [operation.columns] : []))
    .map((columns) => ({ options: new Map(), ...columns, _uuid: randomUUID() }));
  icSb.loadDecoded("Route", routes);
  return inferred;
});

function inferIcNb({ loadedZones }: DeploymentState) {
  const icNb = new MemoryDatabase(SCHEMAS.icNb);
  const views = [...loadedZones.values()].map(({ view }) => view);
  // With another UUID, the database would count as recreated, and the controllers would suspend their work.
  const [uuid] = views.flatMap((view) => getRecordedIcNbUuid(view) ?? []).filter(isUuid);
  icNb.load("IC_NB_Global", [createRow({}, uuid)]);
  for (const name of new Set(views.flatMap(({ nbIndexes }) => [...nbIndexes.switchByTransitSwitch.keys()])))
    icNb.load("Transit_Switch", [createRow({ name: String(name) })]);
  return icNb;
}

function registerZone(icSb: MemoryDatabase<Schemas["icSb"]>, deployment: DeploymentState, zone: LoadedZone) {
  const owner = createRow({ name: zone.name });
  icSb.load("Availability_Zone", [owner]);
  for (const { kind, name, transit, mac, addresses, routerId } of listZoneTransitPorts(deployment, zone)) {
    if (kind !== "router" || routerId === null) continue;
    const binding = createRow({
      logical_port: name,
      transit_switch: transit,
      availability_zone: owner._uuid,
      address: [mac, ...addresses].join(" "),
      external_ids: ["map", [[PORT_ROUTER_KEY.name, routerId]]],
    });
    icSb.load("Port_Binding", [binding]);
  }
}

function createRow(columns: JsonObject, uuid: string = randomUUID()) {
  return { ...columns, _uuid: ["uuid", uuid] };
}
