/** IC04: routers' ports on transit switches. */

import type { DoctorCheck, Finding, Fix, LoadedZone } from "../diagnostics/check.ts";
import {
  chassisSettingFix,
  icNbctlFix,
  nbctlFix,
  quoteCtlValue,
  restartNorthdFix,
  setGatewayFix,
  uniqueNameOrUuid,
} from "../diagnostics/fixes.ts";
import type { Diagnostic, RowRef } from "../model/index.ts";
import {
  findTransitSwitchOfPort,
  icPortRef,
  listAttachedTransitSwitches,
  listReservations,
  listTransitPorts,
  networkKey,
  routerPortRef,
  routerRef,
  switchPortRef,
} from "../model/index.ts";
import { hostKey, hostKeys, isMacKey, parsePortAddresses } from "../net/port-addresses.ts";
import type { PortBinding } from "../schema/ic-sb.ts";
import type { FleetState } from "../state/fleet-state.ts";
import { findUnattachedZone } from "./detached-zones.ts";
import { defineDiagnosticCheck } from "./diagnostic-check.ts";
import { isGatewayBindingPending } from "./northd-progress.ts";
import { suggestFreeAddress, suggestFreeMac } from "./transit-addresses.ts";

export const PORT_CHECKS: readonly DoctorCheck[] = [
  defineDiagnosticCheck({
    code: "IC0401",
    name: "port-without-router",
    severity: "error",
    title: "a port on a transit switch leads to no router",
    reasons: ["no-router-port", "router-port-missing"],
    fix: setRouterPortFixes,
  }),
  defineDiagnosticCheck({
    code: "IC0402",
    name: "port-binding-missing",
    severity: "error",
    title: "ovn-northd has not made a port on a transit switch",
    reasons: ["no-southbound-port-binding"],
    fix: (_diagnostic, { name }) => [restartNorthdFix(name)],
  }),
  defineDiagnosticCheck({
    code: "IC0403",
    name: "port-without-gateway",
    severity: "error",
    title: "a router's port on a transit switch has no gateway chassis",
    reasons: ["no-gateway-chassis"],
    // Controllers go by what northd has made of it.
    shouldIgnore: ({ decidedBy }, { view }) => {
      const port = view.nb.Logical_Router_Port.get(decidedBy?.uuid ?? "");
      return port !== undefined && isGatewayBindingPending(view, port);
    },
    fix: ({ decidedBy }, zone) => [setGatewayFix(zone, decidedBy)],
  }),
  defineDiagnosticCheck({
    code: "IC0404",
    name: "port-not-bound",
    severity: "error",
    title: "no gateway chassis has taken a port on a transit switch",
    reasons: ["gateway-not-bound"],
    fix: ({ decidedBy }, zone) => [
      {
        ...setGatewayFix(zone, decidedBy),
        when: "that is not its gateway chassis yet; if it is, start ovn-controller there",
      },
    ],
  }),
  defineDiagnosticCheck({
    code: "IC0405",
    name: "port-on-non-ic-gateway",
    severity: "error",
    title: "a port's gateway chassis is no interconnection gateway",
    reasons: ["gateway-not-interconn"],
    fix: ({ decidedBy }, zone) => {
      const bound = zone.view.sbIndexes.portByName.get(`cr-${decidedBy?.name}`)?.chassis ?? null;
      const chassis = bound === null ? undefined : zone.view.sb.Chassis.get(bound);
      return chassis === undefined ? [] : [chassisSettingFix(zone.name, chassis, "ovn-is-interconn=true")];
    },
  }),
  defineDiagnosticCheck({
    code: "IC0406",
    name: "port-on-gateway-router",
    severity: "error",
    title: "a gateway router is on a transit switch",
    reasons: ["gateway-router"],
    fix: ({ decidedBy }, zone) => {
      const router = zone.view.nbIndexes.routerByPort.get(decidedBy?.uuid ?? "");
      const free =
        router === undefined
          ? []
          : [
              nbctlFix(zone.name, [
                "remove",
                "Logical_Router",
                uniqueNameOrUuid(router, zone.view.nb.Logical_Router),
                "options",
                "chassis",
              ]),
            ];
      return [...free, setGatewayFix(zone, decidedBy)];
    },
  }),
  defineDiagnosticCheck({
    code: "IC0407",
    name: "duplicate-port-name",
    severity: "error",
    title: "a port's name is in use elsewhere",
    reasons: ["port-name-taken"],
    getKey: ({ subject }) => subject.name,
    fix: ({ subject: { database, table, uuid, name } }, zone) =>
      database === "nb" && uuid !== ""
        ? [nbctlFix(zone.name, ["set", table, uuid, `name=${quoteCtlValue(`${zone.name}-${name}`)}`])]
        : [],
  }),
  {
    code: "IC0408",
    name: "duplicate-transit-address",
    severity: "error",
    title: "two ports on a transit switch have one address",
    requires: ["icSb"],
    find: findDuplicateTransitAddresses,
  },
  {
    code: "IC0409",
    name: "port-address-mismatch",
    severity: "warning",
    title: "a switch port has not the address of its router port",
    findIn: findPortAddressMismatches,
  },
  defineDiagnosticCheck({
    code: "IC0410",
    name: "port-outside-network",
    severity: "error",
    title: "a router's port is in another network than those of other zones",
    reasons: ["nexthop-not-on-network"],
    // There may be thousands of routes for which it is so.
    getKey: ({ decidedBy }) => decidedBy?.uuid ?? "",
    fix: ({ decidedBy }, { name, view }) => {
      const port = decidedBy?.name ?? "";
      const [switchPort] = view.nbIndexes.switchPortByRouterPort.find(port);
      const binding = view.icSbIndexes.portByName.get(switchPort?.name ?? "");
      const address =
        binding === undefined ? null : suggestFreeAddress(view, binding.transit_switch, binding.logical_port);
      // Where it is already, it is right: another zone's port has to move.
      const own = view.nbIndexes.routerPortByName.get(port)?.networks ?? [];
      if (address !== null && own.some((one) => networkKey(one) === networkKey(address))) return [];
      const argv = ["set", "Logical_Router_Port", port, `networks=${quoteCtlValue(address ?? "ADDRESS")}`];
      return [nbctlFix(name, argv, address === null ? { fill: ["ADDRESS"] } : {})];
    },
  }),
  {
    code: "IC0411",
    name: "duplicate-router-port",
    severity: "warning",
    title: "a router has two ports on one transit switch",
    findIn: findDuplicateRouterPorts,
  },
  {
    code: "IC0412",
    name: "port-disabled",
    severity: "error",
    title: "a port on a transit switch, or its router, is switched off",
    findIn: findDisabledPorts,
  },
  {
    code: "IC0413",
    name: "transit-router-port-unbound",
    severity: "error",
    title: "a port of a transit router is in no zone",
    requires: ["icNb", "icSb"],
    find: findUnboundTransitRouterPorts,
  },
  {
    code: "IC0414",
    name: "zone-without-port",
    severity: "warning",
    title: "a zone takes part, and no router of it is on a transit switch",
    findIn: findUnattachedZone,
  },
];

/** Leads a switch port to a router's: to the only one to which none leads, if there is just one. */
function setRouterPortFixes({ subject }: Diagnostic, { name, view }: LoadedZone): Fix[] {
  const isFree = (port: string) => !view.nbIndexes.switchPortByRouterPort.has(port);
  const [free, ...others] = [...view.nb.Logical_Router_Port].filter((port) => isFree(port.name));
  const sure = free !== undefined && others.length === 0 ? free.name : undefined;
  const argv = ["lsp-set-options", subject.name, `router-port=${sure ?? "ROUTER_PORT"}`];
  return [nbctlFix(name, argv, sure === undefined ? { fill: ["ROUTER_PORT"] } : {})];
}

/** Two ports, and the addresses that both have. */
interface AddressConflict {
  readonly first: PortBinding;
  readonly second: PortBinding;
  readonly addresses: string[];
}

function* findDuplicateTransitAddresses(fleet: FleetState): Generator<Finding> {
  const { icSb, icSbIndexes } = fleet.ic;
  const nameOf = (port: PortBinding) => icSb.Availability_Zone.get(port.availability_zone)?.name ?? "?";
  const conflicts = new Map<string, AddressConflict>();
  for (const address of icSbIndexes.portByAddress.keys()) {
    const bySwitch = new Map<string, PortBinding>();
    for (const port of sortByReservation(fleet, icSbIndexes.portByAddress.find(address), nameOf)) {
      const first = bySwitch.get(port.transit_switch) ?? port;
      bySwitch.set(port.transit_switch, first);
      if (first === port) continue;
      const key = `${first._uuid} ${port._uuid}`;
      const conflict = conflicts.get(key) ?? { first, second: port, addresses: [] };
      conflicts.set(key, conflict);
      conflict.addresses.push(String(address));
    }
  }
  for (const { first, second, addresses } of conflicts.values())
    yield {
      zone: nameOf(second),
      text:
        `ports ${first.logical_port} of zone ${nameOf(first)} and ${second.logical_port} of zone ${nameOf(second)} ` +
        `on ${second.transit_switch} both have ${addresses.join(" and ")}`,
      rows: [first, second].map(icPortRef),
      fix: [changeAddressFix(fleet, second, nameOf(second), addresses)],
    };
}

/** Whose reservation an address is comes first: the others have to move. Else all zones are told the same. */
function sortByReservation(
  { ic }: FleetState,
  ports: readonly PortBinding[],
  zoneOf: (port: PortBinding) => string,
): PortBinding[] {
  const rank = (port: PortBinding): string => {
    const ts = ic.icNbIndexes.transitSwitchByName.get(port.transit_switch);
    const own = hostKeys([port.address]);
    const isReserved = listReservations(ts?.external_ids ?? new Map()).some(
      ({ address, owner }) => owner.startsWith(`${zoneOf(port)}/`) && own.includes(hostKey(address) ?? ""),
    );
    return `${isReserved ? 0 : 1} ${zoneOf(port)} ${port.logical_port}`;
  };
  return ports.length < 2 ? [...ports] : ports.toSorted((a, b) => (rank(a) < rank(b) ? -1 : 1));
}

/** Gives a port other addresses than some: free ones, if the port behind it is known. */
function changeAddressFix(
  fleet: FleetState,
  port: PortBinding,
  zone: string,
  addresses: readonly string[],
): Fix {
  const view = fleet.zones.get(zone)?.view ?? null;
  const name = view?.nbIndexes.switchPortByName.get(port.logical_port)?.options.get("router-port");
  const known = view !== null && name !== undefined;
  const mac = addresses.some(isMacKey)
    ? [`mac=${quoteCtlValue(known ? suggestFreeMac(view, port.transit_switch, port.logical_port) : "MAC")}`]
    : [];
  const ip = addresses.every(isMacKey)
    ? []
    : [
        `networks=${quoteCtlValue((known && suggestFreeAddress(view, port.transit_switch, port.logical_port)) || "ADDRESS")}`,
      ];
  const argv = ["set", "Logical_Router_Port", name ?? "PORT", ...mac, ...ip];
  const fill = ["PORT", "MAC", "ADDRESS"].filter((word) =>
    argv.some((one) => one.split("=").at(-1) === word),
  );
  return nbctlFix(zone, argv, fill.length === 0 ? {} : { fill });
}

/** Other routers of the zone on the same switch send to what the switch's port says. */
function* findPortAddressMismatches({ name, view }: LoadedZone): Generator<Finding> {
  for (const port of view.nbIndexes.switchPortByType.find("router")) {
    const routerPort = view.nbIndexes.routerPortByName.get(port.options.get("router-port") ?? "");
    if (routerPort === undefined || findTransitSwitchOfPort(view, port) === undefined) continue;
    const own = hostKey(routerPort.mac);
    const fits = port.addresses.some(
      (text) => text === "router" || hostKey(parsePortAddresses(text)?.mac ?? "") === own,
    );
    if (fits) continue;
    const configured = port.addresses.join(", ") || "none";
    yield {
      zone: name,
      text: `port ${port.name} says that its address is ${configured}, and router port ${routerPort.name} behind it has ${routerPort.mac}`,
      rows: [switchPortRef(port), routerPortRef(routerPort)],
      fix: [nbctlFix(name, ["lsp-set-addresses", port.name, "router"])],
    };
  }
}

/** C's controller learns each route once for each of them. */
function* findDuplicateRouterPorts({ name: zone, view }: LoadedZone): Generator<Finding> {
  for (const router of view.nb.Logical_Router) {
    for (const transitSwitch of listAttachedTransitSwitches(view, router._uuid)) {
      const [first, ...others] = listTransitPorts(view, router, transitSwitch);
      if (first === undefined || others.length === 0) continue;
      const all = [first, ...others].map(({ routerPort }) => routerPort);
      yield {
        zone,
        text: `router ${router.name} has ${all.length} ports on ${transitSwitch}: ${all.map(({ name }) => name).join(", ")}`,
        rows: all.map(routerPortRef),
        fix: others.map(({ binding, routerPort }) => ({
          ...nbctlFix(zone, ["lsp-del", binding.logical_port, "--", "lrp-del", routerPort.name]),
          when: "one is enough",
        })),
      };
    }
  }
}

/** Routes stay where they are: other zones send packets, and these are dropped. */
function* findDisabledPorts({ name: zone, view }: LoadedZone): Generator<Finding> {
  for (const port of view.nbIndexes.switchPortByType.find("router")) {
    const transitSwitch = findTransitSwitchOfPort(view, port);
    if (transitSwitch === undefined) continue;
    const routerPort = view.nbIndexes.routerPortByName.get(port.options.get("router-port") ?? "");
    const router = routerPort && view.nbIndexes.routerByPort.get(routerPort._uuid);
    const off = (what: string, row: RowRef, argv: readonly string[]): Finding => ({
      zone,
      text: `${what} is switched off: nothing gets through`,
      rows: [row],
      // Somebody may have done so on purpose.
      fix: [{ ...nbctlFix(zone, argv), when: "it is to be used again" }],
    });
    if (port.enabled === false)
      yield off(`port ${port.name} on ${transitSwitch}`, switchPortRef(port), [
        "lsp-set-enabled",
        port.name,
        "enabled",
      ]);
    if (routerPort?.enabled === false)
      yield off(
        `port ${routerPort.name} of router ${router?.name ?? "?"}, behind ${port.name} on ${transitSwitch},`,
        routerPortRef(routerPort),
        ["lrp-set-enabled", routerPort.name, "enabled"],
      );
    if (router?.enabled === false)
      yield off(`router ${router.name}, behind ${port.name} on ${transitSwitch},`, routerRef(router), [
        "set",
        "Logical_Router",
        uniqueNameOrUuid(router, view.nb.Logical_Router),
        "enabled=true",
      ]);
  }
}

/** The zone that has the chassis makes the port: a chassis that is gone, or misspelt, is in none. */
function* findUnboundTransitRouterPorts({ ic }: FleetState): Generator<Finding> {
  for (const { _uuid: uuid, name, chassis } of ic.icNb.Transit_Router_Port) {
    if (ic.icSbIndexes.portByName.has(name)) continue;
    const router = ic.icNbIndexes.transitRouterByPort.get(uuid)?.name ?? "?";
    const why = chassis === "" ? "it names no chassis" : `no zone that takes part has a chassis ${chassis}`;
    yield {
      zone: null,
      text: `port ${name} of transit router ${router} is in no zone: ${why}`,
      rows: [{ database: "icNb", table: "Transit_Router_Port", uuid, name }],
      fix: [{ ...icNbctlFix("set", "Transit_Router_Port", name, "chassis=CHASSIS"), fill: ["CHASSIS"] }],
    };
  }
}
