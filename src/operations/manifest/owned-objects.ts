/** Lists the objects that the name of a manifest owns, and compares them with a manifest. */
import { groupByKeys, listTransitSwitchPorts, memoizeByIdentity } from "#core/model/index";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { hasOnlyAssertions } from "./apply-assertions.ts";
import { TRANSIT_KINDS } from "./apply-ic.ts";
import { listDesiredAttachments } from "./apply-zone.ts";
import { listAttachedPorts } from "./existing-ports.ts";
import type { Manifest } from "./manifest.ts";
import type { ManifestObject } from "./ownership.ts";
import { getCreator } from "./ownership.ts";

/** An existing object, and its place in a manifest. */
export interface OwnedObject extends ManifestObject {
  /** Names the object in a sentence, such as `port lsp1 of az1/lr1 on ts1`. */
  readonly label: string;
  isListedIn(manifest: Manifest): boolean;
}

/**
 * Lists the objects of one owner in the readable databases. Omits a switch port whose router port was deleted, because
 * no manifest can list it.
 */
export function listOwnedObjects(deployment: DeploymentState, owner: string): readonly OwnedObject[] {
  return groupByOwner(deployment).get(owner) ?? [];
}

const groupByOwner = memoizeByIdentity((deployment: DeploymentState) =>
  groupByKeys([...listIcObjects(deployment), ...listZoneObjects(deployment)], ({ owner }) => [owner]),
);

/** Like `isListedIn`, but an entry with only assertions does not count, because it merely refers to its switch. */
export function isDefinedIn(object: OwnedObject, manifest: Manifest): boolean {
  const isReference =
    object.kind === "switches" && hasOnlyAssertions(manifest.transit_switches?.[object.name] ?? null);
  return object.isListedIn(manifest) && !isReference;
}

/** Selects the names of the transit switches and transit routers that have a port in any zone. */
export function selectLiveTransits(
  { ic, loadedZones }: DeploymentState,
  objects: readonly ManifestObject[],
): string[] {
  const { transitSwitchByName, transitRouterByName } = ic.icNbIndexes;
  const hasPort = (name: string) =>
    [...transitSwitchByName.find(name), ...transitRouterByName.find(name)].some(
      ({ ports }) => ports.length > 0,
    ) ||
    ic.icSbIndexes.portBySwitch.has(name) ||
    [...loadedZones.values()].some(({ view }) => listTransitSwitchPorts(view, name).length > 0);
  return objects.flatMap(({ kind, name }) =>
    (kind === "switches" || kind === "routers") && hasPort(name) ? name : [],
  );
}

function listIcObjects({ ic: { icNb } }: DeploymentState): OwnedObject[] {
  return TRANSIT_KINDS.flatMap(({ table, section, portTable }) => {
    const [kind, noun] =
      table === "Transit_Switch"
        ? (["switches", "transit switch"] as const)
        : (["routers", "transit router"] as const);
    return [...icNb[table]].flatMap((transit) => {
      const { name } = transit;
      const ports = transit.ports
        .flatMap((uuid) => icNb[portTable].get(uuid) ?? [])
        .map(
          (port): OwnedObject => ({
            kind: "ports",
            name: port.name,
            owner: getCreator(portTable, port),
            label: `port ${port.name} on ${name}`,
            isListedIn: (manifest) => Object.hasOwn(manifest[section]?.[name]?.ports ?? {}, port.name),
          }),
        );
      const isListedIn = (manifest: Manifest) => Object.hasOwn(manifest[section] ?? {}, name);
      return [
        { kind, name, owner: getCreator(table, transit), label: `${noun} ${name}`, isListedIn },
        ...ports,
      ];
    });
  });
}

function listZoneObjects({ loadedZones }: DeploymentState): OwnedObject[] {
  return [...loadedZones.values()].flatMap(({ name: zone, view }) => [
    ...[...view.nb.Logical_Router].flatMap((router) =>
      listAttachedPorts(view, router).map(
        ({ transitSwitch, routerPort, switchPort }): OwnedObject => ({
          kind: "ports",
          name: switchPort.name,
          owner: getCreator("Logical_Switch_Port", switchPort),
          label: `port ${switchPort.name} of ${zone}/${router.name} on ${transitSwitch}`,
          isListedIn: ({ zones }) => {
            const routers = { [router.name]: zones?.[zone]?.routers?.[router.name] ?? null };
            return listDesiredAttachments(new Map([["", { routers }]])).some(
              (attachment) =>
                attachment.transitSwitch === transitSwitch &&
                (attachment.spec.router_port ?? routerPort.name) === routerPort.name,
            );
          },
        }),
      ),
    ),
    ...[...view.nb.HA_Chassis_Group].map(
      (group): OwnedObject => ({
        kind: "groups",
        name: group.name,
        owner: getCreator("HA_Chassis_Group", group),
        label: `HA chassis group ${group.name} in zone ${zone}`,
        isListedIn: ({ zones }) => Object.hasOwn(zones?.[zone]?.ha_chassis_groups ?? {}, group.name),
      }),
    ),
  ]);
}
