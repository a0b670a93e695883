import { defineCheck } from "#analysis/doctor/model/check";
import type { Finding } from "#analysis/fixes/finding";
import { createFaultId } from "#core/model/diagnostics/faults";
import type { RowRef } from "#core/model/index";
import { routerPortRef } from "#core/model/index";
import { isOnTransitSwitch } from "#core/model/transit/transit-ports";
import { isMulticastMac } from "#core/net/port-addresses";
import { isBroadcast, parsePrefix } from "#core/net/prefix";

export const portAddressUnusable = defineCheck({
  code: "IC0424",
  name: "port-address-unusable",
  subject: "interconnection",
  severity: "warning",
  title: "a transit port has an address that no port can use",
  inChange: { validation: "invalid-input" },
  requires: ["icNb"],
  *find({ loadedZones, ic: { icNb } }) {
    for (const { name: zone, view } of loadedZones.values())
      for (const port of view.nb.Logical_Router_Port)
        if (isOnTransitSwitch(view, port))
          yield* findUnusable(zone, routerPortRef(port), [port.mac, ...port.networks]);
    for (const table of ["Transit_Router_Port", "Transit_Switch_Port"] as const)
      for (const port of icNb[table]) {
        const addresses = "mac" in port ? [port.mac, ...port.networks] : port.addresses.join(" ").split(" ");
        yield* findUnusable(null, { database: "icNb", table, uuid: port._uuid, name: port.name }, addresses);
      }
  },
});

function findUnusable(zone: string | null, port: RowRef, addresses: readonly string[]): Finding[] {
  return addresses.flatMap((address) => {
    const reason = describeUnusable(address);
    if (reason === null) return [];
    const text = `address ${address} of port ${port.name} is ${reason}`;
    const faults = isMulticastMac(address) ? [createFaultId("multicast-mac", zone, port.uuid)] : [];
    return { zone, text, rows: [port], key: [port, address], faults, fix: [] };
  });
}

function describeUnusable(address: string): string | null {
  if (address === "00:00:00:00:00:00") return "all zeros";
  if (isMulticastMac(address)) return "a multicast address, because its first byte is odd";
  const prefix = parsePrefix(address);
  return prefix !== null && isBroadcast(prefix) ? "a broadcast address" : null;
}
