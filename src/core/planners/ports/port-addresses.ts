/** Addresses of ports of other zones: what may be one, and whose it is here already. */
import type { RowChange, View } from "../../model/index.ts";
import {
  fact,
  icPortSubject,
  isStrict,
  isTrue,
  localAddresses,
  optionChanged,
  touched,
  zoneOption,
} from "../../model/index.ts";
import { hostKeys, parseWholePortAddresses } from "../../net/addresses.ts";
import type { Plan } from "../../planning/index.ts";
import type { PortBinding as IcPortBinding } from "../../schema/ic-sb.ts";
import type { LogicalSwitch, LogicalSwitchPort } from "../../schema/nb.ts";
import type { Drop } from "../drops.ts";

/** Characters of an address that are taken: some hundred IP addresses. */
const MOST = 4096;
const SHOWN = 80;

/** Whether a port of another zone that has an address of a port here is refused. */
export const ADDRESS_CHECK = "ic-port-address-check";

/**
 * Returns the `addresses` of the switch port for a remote port. Strict mode replaces anything but a MAC
 * followed by IP addresses with `unknown`, so that northd does not act on keywords such as `dynamic`.
 */
export function remoteAddresses(view: View, plan: Plan, binding: IcPortBinding): string[] {
  const { address, logical_port: name, transit_switch: on } = binding;
  if (address === "") return [];
  if (address === "unknown" || !isStrict(view)) return [address];
  if (address.length <= MOST && parseWholePortAddresses(address) !== null) return [address];
  const shown = address.length > SHOWN ? `${address.slice(0, SHOWN)}…` : address;
  plan.refuse({
    reason: "port-address-invalid",
    text: `port ${name} of another zone on ${on}: its address ${JSON.stringify(shown)} is not understood, and taken for unknown`,
    subject: icPortSubject(binding),
  });
  return ["unknown"];
}

/** Checks another zone's port for an address conflict on a switch. Returns null if the port is allowed. */
export function dropByPortAddress(
  view: View,
  plan: Plan,
  binding: IcPortBinding,
  on: LogicalSwitch,
): Drop | null {
  const taken = findTaken(view, binding, on);
  if (taken === null) return null;
  const refused = isTrue(view.options.get(ADDRESS_CHECK));
  const { port, address } = taken;
  const note = {
    reason: "port-address-taken",
    text:
      `port ${binding.logical_port} of another zone on ${binding.transit_switch} has the address ${address} of ${port.name} here` +
      (refused
        ? " and is left out"
        : `: one of them must change (NB_Global.options:${ADDRESS_CHECK}=true leaves such ports out)`),
    subject: icPortSubject(binding),
    decidedBy: { database: "nb", table: "Logical_Switch_Port", uuid: port._uuid, name: port.name },
  } as const;
  if (refused) plan.refuse(note);
  else plan.warn(note);
  return refused ? { reason: note.reason, decidedBy: zoneOption(view, ADDRESS_CHECK) } : null;
}

/** The first port here with an address, by its switch: all transit switches may have the same subnet. */
const holdersOf = fact((view: View, key: string) => {
  const routerPorts = view.nbIndexes.routerPortByAddress.find(key);
  const ports = [
    ...view.nbIndexes.localPortByAddress.find(key),
    ...routerPorts.flatMap(({ name }) => view.nbIndexes.switchPortByRouterPort.find(name)),
  ];
  return new Map(ports.reverse().map((port) => [view.nbIndexes.switchByPort.get(port._uuid)?._uuid, port]));
});

function findTaken(
  view: View,
  { address }: IcPortBinding,
  on: LogicalSwitch,
): { readonly port: LogicalSwitchPort; readonly address: string } | null {
  for (const key of hostKeys([address])) {
    const port = holdersOf(view, key).get(on._uuid);
    if (port !== undefined) return { port, address: key };
  }
  return null;
}

/** The ports of other zones that have one of some addresses. */
export function portsWithAddress(view: View, addresses: readonly string[]): string[] {
  return addresses.flatMap((key) =>
    view.icSbIndexes.portByAddress
      .find(key)
      .flatMap((binding) => (binding.availability_zone === view.zone ? [] : [binding.logical_port])),
  );
}

/** The ports of other zones that may have an address of one of this zone's, as it was or is. */
export function portsLike(view: View, ports: readonly LogicalSwitchPort[]): string[] {
  const addresses = ports.flatMap((port) => {
    const name = port.type === "router" ? port.options.get("router-port") : undefined;
    const routerPort = name === undefined ? undefined : view.nbIndexes.routerPortByName.get(name);
    return [
      ...localAddresses(port),
      ...(routerPort === undefined ? [] : hostKeys([routerPort.mac, ...routerPort.networks])),
    ];
  });
  return portsWithAddress(view, addresses);
}

/** Whether a change of a switch port may be one of its addresses. */
export function mayHaveOtherAddresses(change: RowChange<LogicalSwitchPort>): boolean {
  return touched(change, "addresses") || touched(change, "type") || optionChanged(change, "router-port");
}
