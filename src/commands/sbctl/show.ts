/** The `show` command, which prints availability zones with their gateways and bound ports. */
import { groupByKeys } from "#core/util/group-by";
import type { AnyRow, CommandContext, CommandHandler } from "../ctl/command/index.ts";
import { getColumnText, monitorTable, sortRowsBy } from "../ctl/lookup/index.ts";

export const show: CommandHandler = {
  prerequisites: (context) => {
    monitorTable(context, "Availability_Zone", ["name"]);
    monitorTable(context, "Gateway", ["name", "availability_zone", "hostname", "encaps"]);
    monitorTable(context, "Encap", ["type", "ip"]);
    const columns = ["logical_port", "transit_switch", "availability_zone", "gateway", "address"];
    monitorTable(context, "Port_Binding", columns);
  },
  run: (context) => {
    const [wanted] = context.args;
    const gateways = groupByKeys(context.txn.rows("Gateway"), (row) => [
      getColumnText(row, "availability_zone"),
    ]);
    const ports = groupByKeys(context.txn.rows("Port_Binding"), (row) => [portGatewayKey(row)]);
    for (const zone of selectZones(sortRowsBy("name", context.txn.rows("Availability_Zone")), wanted)) {
      context.print(`availability-zone ${getColumnText(zone, "name")}\n`);
      for (const gateway of sortRowsBy("name", gateways.get(zone._uuid) ?? [])) {
        printGateway(context, gateway);
        const bound = ports.get(gatewayKey(zone._uuid, getColumnText(gateway, "name"))) ?? [];
        for (const port of sortRowsBy("logical_port", bound)) printPort(context, port);
      }
    }
  },
};

/** Selects a zone by UUID, or else by name. */
function selectZones(zones: readonly AnyRow[], id: string | undefined): readonly AnyRow[] {
  if (id === undefined) return zones;
  const byUuid = zones.filter((zone) => zone._uuid === id.toLowerCase());
  return byUuid.length > 0 ? byUuid : zones.filter((zone) => zone.name === id);
}

/**
 * Returns a map key for a gateway. The key includes the zone, because a port can refer only to a gateway in
 * its own zone.
 */
function gatewayKey(zone: string, gateway: string): string {
  return `${zone} ${gateway}`;
}

function portGatewayKey(port: AnyRow): string {
  return gatewayKey(getColumnText(port, "availability_zone"), getColumnText(port, "gateway"));
}

function printGateway({ txn, print }: CommandContext, gateway: AnyRow): void {
  print(`    gateway ${getColumnText(gateway, "name")}\n`);
  const hostname = getColumnText(gateway, "hostname");
  if (hostname !== "") print(`        hostname: ${hostname}\n`);
  const uuids = Array.isArray(gateway.encaps) ? gateway.encaps : [];
  for (const uuid of uuids) {
    const encap = txn.get("Encap", String(uuid));
    if (encap === undefined) continue;
    print(`        type: ${getColumnText(encap, "type")}\n            ip: ${getColumnText(encap, "ip")}\n`);
  }
}

function printPort({ print }: CommandContext, port: AnyRow): void {
  print(`        port ${getColumnText(port, "logical_port")}\n`);
  print(`            transit switch: ${getColumnText(port, "transit_switch")}\n`);
  print(`            address: ["${getColumnText(port, "address")}"]\n`);
}
