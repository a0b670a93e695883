/** Validates the addresses of remote ports and detects conflicts with other ports. */
import type { Diagnostic, RowChange, ZoneView } from "#core/model/index";
import {
  defineIndexes,
  icPortRef,
  isColumnChanged,
  isOptionChanged,
  isStrict,
  memoizePerPass,
  zoneOptionRef,
} from "#core/model/index";
import { hostKeys, parsePortAddressesStrict } from "#core/net/port-addresses";
import type { PortBinding as IcPortBinding } from "#core/schema/ic-sb";
import { ADDRESS_CHECK_OPTION, ROUTER_PORT_OPTION } from "#core/schema/keys/index";
import type { LogicalSwitch, LogicalSwitchPort } from "#core/schema/nb";
import type { Plan } from "#core/sync/plan/index";
import type { Rejection } from "../shared/rejection.ts";
import { getPortIndexes, listLocalPortAddresses } from "./tables.ts";

/** The maximum length of a port's address string. The limit allows a few hundred IP addresses. */
const MAX_ADDRESS_CHARS = 4096;
const MAX_LOGGED_ADDRESS_CHARS = 80;

/**
 * Returns the `addresses` column for the NB switch port that represents a remote port. In strict mode, the
 * value must be a MAC address followed by IP addresses. A value that does not have this form is replaced with
 * `unknown`, so that northd does not act on keywords such as `dynamic`.
 */
export function sanitizeRemoteAddresses(view: ZoneView, plan: Plan, binding: IcPortBinding): string[] {
  const { address } = binding;
  if (address === "") return [];
  if (!isStrict(view) || (address.length <= MAX_ADDRESS_CHARS && isValidAddress(address))) return [address];
  plan.reject(describeInvalidAddress(binding, 'using "unknown"'));
  return ["unknown"];
}

/** Checks whether an IC-SB port's address has one of the forms that controllers publish. */
function isValidAddress(address: string): boolean {
  return address === "" || address === "unknown" || parsePortAddressesStrict(address) !== null;
}

function describeInvalidAddress(binding: IcPortBinding, outcome: string): Diagnostic {
  const { address, logical_port: name, transit_switch: on } = binding;
  const shown =
    address.length > MAX_LOGGED_ADDRESS_CHARS ? `${address.slice(0, MAX_LOGGED_ADDRESS_CHARS)}…` : address;
  return {
    reason: "port-address-invalid",
    text: `remote port ${name} on ${on}: invalid address ${JSON.stringify(shown)}; ${outcome}`,
    subject: icPortRef(binding),
  };
}

/** An address of a remote port, and the switch port that already has the address. */
interface AddressConflict {
  readonly port: LogicalSwitchPort;
  readonly address: string;
}

/**
 * Checks another zone's port for an address conflict on a switch. If the check is enabled, also rejects an
 * invalid address, because a conflict cannot be ruled out for it. Returns null if the port is allowed.
 */
export function checkPortAddress(
  view: ZoneView,
  plan: Plan,
  binding: IcPortBinding,
  on: LogicalSwitch,
): Rejection | null {
  const shouldReject = ADDRESS_CHECK_OPTION.get(view);
  if (shouldReject && !isValidAddress(binding.address)) {
    plan.reject(describeInvalidAddress(binding, "ignoring the port"));
    return { reason: "port-address-invalid", decidedBy: zoneOptionRef(view, ADDRESS_CHECK_OPTION) };
  }
  const conflict =
    findAddressConflict(view, binding, on) ??
    (shouldReject ? findRemoteAddressConflict(view, binding, on) : null);
  if (conflict === null) return null;
  const { port, address } = conflict;
  const kind = port.type === "remote" ? "remote" : "local";
  const diagnostic = {
    reason: "port-address-taken",
    text:
      `remote port ${binding.logical_port} on ${binding.transit_switch} has the same address (${address}) as ${kind} port ${port.name}` +
      (shouldReject
        ? " and is ignored"
        : `: change one of them (NB_Global.options:${ADDRESS_CHECK_OPTION.name}=true rejects such ports)`),
    subject: icPortRef(binding),
    decidedBy: { database: "nb", table: "Logical_Switch_Port", uuid: port._uuid, name: port.name },
  } as const;
  if (shouldReject) plan.reject(diagnostic);
  else plan.warn(diagnostic);
  return shouldReject
    ? { reason: diagnostic.reason, decidedBy: zoneOptionRef(view, ADDRESS_CHECK_OPTION) }
    : null;
}

/**
 * For each switch, finds the first local port that has the address `key`. Conflicts are checked per switch,
 * because different transit switches may use the same subnet.
 */
const indexAddressOwners = memoizePerPass((view: ZoneView, key: string) => {
  const routerPorts = view.nbIndexes.routerPortByAddress.find(key);
  const ports = [
    ...getPortIndexes(view).nbLocalPortByAddress.find(key),
    ...routerPorts.flatMap(({ name }) => view.nbIndexes.switchPortByRouterPort.find(name)),
  ];
  return new Map(ports.reverse().map((port) => [view.nbIndexes.switchByPort.get(port._uuid)?._uuid, port]));
});

function findAddressConflict(
  view: ZoneView,
  { address }: IcPortBinding,
  on: LogicalSwitch,
): AddressConflict | null {
  for (const key of hostKeys([address])) {
    const port = indexAddressOwners(view, key).get(on._uuid);
    if (port !== undefined) return { port, address: key };
  }
  return null;
}

/** Returns an index that is built only for the address check or after a reset of IC-SB, because most ports are remote. */
const getRemotePortIndexes = defineIndexes(({ nb }) => ({
  byAddress: nb.Logical_Switch_Port.indexBy("address of a remote port", ({ type, addresses }) =>
    type === "remote" ? hostKeys(addresses) : [],
  ),
}));

/** For each switch, finds a remote port that has the address `key` in NB. */
export const indexRemoteAddressOwners = memoizePerPass((view: ZoneView, key: string) => {
  const ports = getRemotePortIndexes(view).byAddress.find(key);
  return new Map(ports.map((port) => [view.nbIndexes.switchByPort.get(port._uuid)?._uuid, port]));
});

/**
 * Finds a remote port that already has one of the binding's addresses in NB. A port keeps every address that
 * it has in NB, so a zone cannot displace another zone's port by copying the address.
 */
function findRemoteAddressConflict(
  view: ZoneView,
  binding: IcPortBinding,
  on: LogicalSwitch,
): AddressConflict | null {
  const current = new Set(
    hostKeys(view.nbIndexes.remotePortByName.get(binding.logical_port)?.addresses ?? []),
  );
  for (const key of hostKeys([binding.address])) {
    const port = current.has(key) ? undefined : indexRemoteAddressOwners(view, key).get(on._uuid);
    if (port !== undefined) return { port, address: key };
  }
  return null;
}

/** Returns the names of the remote ports that have one of the addresses. */
export function findRemotePortsByAddress(view: ZoneView, addresses: readonly string[]): string[] {
  return addresses.flatMap((key) =>
    view.icSbIndexes.portByAddress
      .find(key)
      .flatMap((binding) => (binding.availability_zone === view.zone ? [] : [binding.logical_port])),
  );
}

/**
 * Returns the names of the remote ports that share an address with any of the given switch ports or their
 * peer router ports.
 */
export function findRemotePortsSharingAddress(view: ZoneView, ports: readonly LogicalSwitchPort[]): string[] {
  const addresses = ports.flatMap((port) => {
    const name = port.type === "router" ? ROUTER_PORT_OPTION.get(port) : undefined;
    const routerPort = view.nbIndexes.routerPortByName.get(name);
    return [
      ...(port.type === "remote" && ADDRESS_CHECK_OPTION.get(view)
        ? hostKeys(port.addresses)
        : listLocalPortAddresses(port)),
      ...(routerPort === undefined ? [] : hostKeys([routerPort.mac, ...routerPort.networks])),
    ];
  });
  return findRemotePortsByAddress(view, addresses);
}

/** Checks whether a change can affect the addresses of a switch port. */
export function mayAffectAddresses(change: RowChange<LogicalSwitchPort>): boolean {
  return (
    isColumnChanged(change, "addresses") ||
    isColumnChanged(change, "type") ||
    isOptionChanged(change, ROUTER_PORT_OPTION)
  );
}
