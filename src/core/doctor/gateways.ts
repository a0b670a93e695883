/** IC01: gateways, by whose tunnels zones reach each other. */

import type { DoctorCheck, Finding, Fix, LoadedZone } from "../diagnostics/check.ts";
import {
  chassisSettingFix,
  listGatewayChassis,
  removeOptionFix,
  restartControllerFix,
  sbctlFix,
  syncOnceFix,
} from "../diagnostics/fixes.ts";
import type { Diagnostic, RowRef } from "../model/index.ts";
import { isLocalChassis, nbGlobalRef } from "../model/index.ts";
import type { Gateway, PortBinding } from "../schema/ic-sb.ts";
import type { Chassis } from "../schema/sb.ts";
import type { FleetState } from "../state/fleet-state.ts";
import { formatCountedNoun } from "../util/counted-noun.ts";
import { defineDiagnosticCheck } from "./diagnostic-check.ts";

export const GATEWAY_CHECKS: readonly DoctorCheck[] = [
  {
    code: "IC0101",
    name: "gateway-missing",
    severity: "error",
    title: "a zone has no interconnection gateway",
    requires: ["icSb"],
    find: findZonesWithoutGateway,
  },
  defineDiagnosticCheck({
    code: "IC0102",
    name: "gateway-without-tunnel",
    severity: "error",
    title: "a gateway has no tunnel address that can be used",
    reasons: ["no-encap", "encap-type-unknown", "encap-ip-invalid"],
    formatMessage: insertZoneName,
    getKey: ({ reason, subject }) => `${reason} ${subject.name}`,
    fix: ({ subject }, zone, fleet) => [changeEncapIpFix(fleet, zone, subject)],
  }),
  defineDiagnosticCheck({
    code: "IC0103",
    name: "duplicate-encap-ip",
    severity: "error",
    title: "gateways of two zones have one tunnel address",
    reasons: ["encap-ip-taken"],
    formatMessage: insertZoneName,
    getKey: ({ subject, decidedBy = subject }) => [subject.name, decidedBy.name].sort().join(" "),
    fix: ({ subject, decidedBy = subject }, zone, fleet) => [changeEncapIpFix(fleet, zone, decidedBy)],
  }),
  defineDiagnosticCheck({
    code: "IC0104",
    name: "duplicate-gateway-name",
    severity: "error",
    title: "gateways of two zones have one name",
    reasons: ["gateway-name-taken"],
    getKey: ({ subject }) => subject.name,
    fix: ({ subject: { name } }, zone) => [
      chassisSettingFix(zone.name, getChassisHost(zone, name), "system-id=NAME", { fill: ["NAME"] }),
      sbctlFix(zone.name, "--if-exists", "chassis-del", name),
    ],
  }),
  {
    code: "IC0105",
    name: "encap-type-mismatch",
    severity: "error",
    title: "gateways of two zones have no type of tunnel in common",
    requires: ["icSb"],
    find: findTunnelTypeMismatches,
  },
  defineDiagnosticCheck({
    code: "IC0106",
    name: "gateway-filtered",
    severity: "info",
    title: "a zone's own limits keep another zone's gateway out",
    reasons: ["encap-filter", "too-many-gateways"],
    formatMessage: insertZoneName,
    fix: ({ decidedBy }, zone) =>
      decidedBy?.option === undefined ? [] : [removeOptionFix(zone, decidedBy, decidedBy.option)],
  }),
  {
    code: "IC0107",
    name: "gateway-not-registered",
    severity: "error",
    title: "no controller has made a zone's gateways known",
    findIn: findUnregisteredGateways,
  },
];

/** Whoever asks may see all zones, and "another one" is any of them. */
function insertZoneName(fact: string, { subject }: Diagnostic, { view }: LoadedZone): string {
  const owner = view.icSbIndexes.gatewayByName.get(subject.name)?.availability_zone;
  const zone = view.icSb.Availability_Zone.get(owner ?? "")?.name;
  return zone === undefined ? fact : fact.replace(" of another zone:", ` of zone ${zone}:`);
}

/** What a zone has as gateways, if none of them is known to other zones. */
export function listUnregisteredGateways({ row, view }: LoadedZone): Chassis[] {
  const isKnown = row === undefined || view.icSbIndexes.gatewayByZone.has(row._uuid);
  return isKnown ? [] : listGatewayChassis({ view });
}

/** One that does other things, and not that, has been told another southbound database. */
function* findUnregisteredGateways(zone: LoadedZone): Generator<Finding> {
  const { name, view } = zone;
  const [first, ...others] = listUnregisteredGateways(zone);
  if (first === undefined) return;
  const more = others.length === 0 ? "" : ` (and ${formatCountedNoun(others.length, "more gateway")})`;
  const port = findPortRegisteredWithoutSb(zone);
  const start = `no other zone can reach zone ${name}: `;
  yield {
    zone: name,
    text:
      port === undefined
        ? `${start}no controller has registered its gateway ${first.name}${more}. It has ended, or works with another zone's databases`
        : `${start}its controller has registered port ${port.logical_port} and not its gateway ${first.name}${more}, as if it had been told another zone's southbound database`,
    rows: [{ database: "sb", table: "Chassis", uuid: first._uuid, name: first.name }, nbGlobalRef(view)],
    fix:
      port === undefined
        ? [syncOnceFix(name)]
        : [{ ...restartControllerFix(name), when: "--ovnnb-db and --ovnsb-db are those of this zone" }],
  };
}

/** A port that has been registered by somebody who didn't see it in the southbound database, where it is. */
function findPortRegisteredWithoutSb({ row, view }: LoadedZone): PortBinding | undefined {
  return view.icSbIndexes.portByZone.find(row?._uuid ?? "").find((port) => {
    const routerPort = view.nbIndexes.switchPortByName.get(port.logical_port)?.options.get("router-port");
    const bound = view.sbIndexes.portByName.get(`cr-${routerPort}`)?.chassis ?? null;
    return port.address === "" && port.gateway === "" && bound !== null;
  });
}

function* findZonesWithoutGateway({ ic, zones }: FleetState): Generator<Finding> {
  const { gatewayByZone } = ic.icSbIndexes;
  for (const { name, row, view } of zones.values()) {
    if (row === undefined || gatewayByZone.has(row._uuid)) continue;
    // One that holds nothing at all may be left from a zone that is gone: that is a finding of its own.
    if (view === null && !ic.zoneOwnsRows(row._uuid)) continue;
    // A gateway that no controller has made known yet is the controller's fault.
    if (view !== null && listGatewayChassis({ view }).length > 0) continue;
    const chassis = view === null ? [] : [...view.sb.Chassis].filter((one) => isLocalChassis(view, one.name));
    const [first = { name: "", hostname: "" }] = chassis;
    const known = chassis.length === 0 ? "it has no chassis" : "none of its chassis is one";
    const fix = chassisSettingFix(name, first, "ovn-is-interconn=true");
    yield {
      zone: name,
      text: `no other zone can reach zone ${name}: it has ${view === null ? "registered no gateway" : `no interconnection gateway (${known})`}`,
      rows: [{ database: "icSb", table: "Availability_Zone", uuid: row._uuid, name }],
      fix: [view === null ? { ...fix, when: "none of its chassis is one, and its controller runs" } : fix],
    };
  }
}

/** Zones that share a transit switch, and have no type of tunnel that both know. */
function* findTunnelTypeMismatches({ ic }: FleetState): Generator<Finding> {
  const { icSb, icSbIndexes } = ic;
  const typesOf = ({ encaps }: Gateway) => encaps.flatMap((uuid) => icSb.Encap.get(uuid)?.type ?? []);
  const zones = [...icSb.Availability_Zone].flatMap(({ _uuid: uuid, name }) => {
    const gateways = icSbIndexes.gatewayByZone.find(uuid);
    const types = new Set(gateways.flatMap(typesOf));
    const switches = new Set(icSbIndexes.portByZone.find(uuid).map((port) => port.transit_switch));
    const [first] = gateways;
    return first === undefined || types.size === 0 ? [] : [{ name, first, types, switches }];
  });
  for (const [i, one] of zones.entries()) {
    for (const other of zones.slice(i + 1)) {
      const isJoined = [...one.switches].some((name) => other.switches.has(name));
      if (!isJoined || [...one.types].some((type) => other.types.has(type))) continue;
      const [wanted = "geneve"] = one.types;
      yield {
        zone: null,
        text:
          `there is no tunnel between zones ${one.name} and ${other.name}: ` +
          `gateways of the former have ${[...one.types].join(", ")} only, those of the latter ${[...other.types].join(", ")}`,
        rows: [one.first, other.first].map(icGatewayRef),
        fix: [chassisSettingFix(other.name, other.first, `ovn-encap-type=${wanted}`)],
      };
    }
  }
}

function icGatewayRef({ _uuid: uuid, name }: Gateway): RowRef {
  return { database: "icSb", table: "Gateway", uuid, name };
}

/** Gives a gateway, of this zone or of another one, another tunnel address. */
function changeEncapIpFix({ ic }: FleetState, zone: LoadedZone, { database, name }: RowRef): Fix {
  const fill = { fill: ["ADDRESS"] };
  const setting = "ovn-encap-ip=ADDRESS";
  const gateway = ic.icSbIndexes.gatewayByName.get(name);
  if (database === "sb" || gateway === undefined)
    return chassisSettingFix(zone.name, getChassisHost(zone, name), setting, fill);
  const owner = ic.icSb.Availability_Zone.get(gateway.availability_zone)?.name ?? zone.name;
  return chassisSettingFix(owner, gateway, setting, fill);
}

function getChassisHost({ view }: LoadedZone, name: string) {
  return view.sbIndexes.chassisByName.get(name) ?? { name, hostname: "" };
}
