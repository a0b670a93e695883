// Reads the settings and the tunnels of this host from its Open vSwitch database.

import { networkInterfaces } from "node:os";
import { join } from "node:path";
import type { OvsSchema, Replica, Row, TableName, TlsOptions } from "ovsdb-client-ts";
import { OvsdbClient, OvsdbError } from "ovsdb-client-ts";
import type { DatabaseEndpoint } from "#core/connection/endpoints";
import { hostKey } from "#core/net/port-addresses";
import { defineColumn } from "#core/schema/keys/index";
import { getReadFailureKind } from "#core/util/connection-failures";
import { getOvsRunDirectory } from "#core/util/default-remotes";
import { ProblemError } from "#core/util/problem";
import { suggestCommand } from "#core/util/suggested-commands";
import { getTunnelPort } from "#deployment/gateways/tunnels";
import { CHASSIS_NAME_HINT, readSystemIdOverride } from "./chassis-name.ts";

const STRING = { type: "string" } as const;
const STRING_MAP = { type: { key: "string", value: "string", min: 0, max: "unlimited" } } as const;
const UUID_SET = { type: { key: "uuid", min: 0, max: "unlimited" } } as const;

/** The columns of ovs-vswitchd.conf.db(5) that a ping reads. */
export const VSWITCH_SCHEMA = {
  name: "Open_vSwitch",
  version: "8.3.0",
  tables: {
    Open_vSwitch: { columns: { external_ids: STRING_MAP } },
    SSL: { columns: { private_key: STRING, certificate: STRING, ca_cert: STRING } },
    Bridge: { columns: { name: STRING, ports: UUID_SET, datapath_type: STRING, external_ids: STRING_MAP } },
    Port: { columns: { name: STRING, external_ids: STRING_MAP } },
    Interface: {
      columns: {
        name: STRING,
        type: STRING,
        options: STRING_MAP,
        bfd_status: STRING_MAP,
        ofport: { type: { key: "integer", min: 0, max: 1 } },
        error: { type: { key: "string", min: 0, max: 1 } },
      },
    },
  },
} as const satisfies OvsSchema;

type VswitchRow<T extends TableName<typeof VSWITCH_SCHEMA>> = Row<typeof VSWITCH_SCHEMA, T>;

const rootIds = defineColumn<VswitchRow<"Open_vSwitch">, "external_ids">("external_ids");
/** The name of this host's chassis, unless it is overridden. */
const SYSTEM_ID_KEY = rootIds.string("system-id");

const portIds = defineColumn<VswitchRow<"Port">, "external_ids">("external_ids");
/** The other end of a tunnel, as `CHASSIS@ADDRESSES`. ovn-controller writes it. */
const CHASSIS_ID_KEY = portIds.string("ovn-chassis-id");

const interfaceOptions = defineColumn<VswitchRow<"Interface">, "options">("options");
/** The source address of a tunnel. */
const LOCAL_IP_OPTION = interfaceOptions.string("local_ip");
/** The destination address of a tunnel. */
const REMOTE_IP_OPTION = interfaceOptions.string("remote_ip");
/** The interface options that enable IPsec. The value of `psk` is a secret. */
const IPSEC_OPTIONS = ["remote_name", "remote_cert", "psk"].map((name) => interfaceOptions.string(name));

/** The state of an interface's BFD session. It is absent unless BFD is enabled. */
const BFD_STATE_KEY = defineColumn<VswitchRow<"Interface">, "bfd_status">("bfd_status").string("state");

/** Returns the key in `Bridge.external_ids` in which ovn-controller records the conntrack zone of a port. */
function formatConntrackZoneKey(port: string): string {
  return `ct-zone-${port}`;
}

/** A tunnel port on the integration bridge. */
export interface TunnelPort {
  readonly name: string;
  /** The name of the chassis at the other end. */
  readonly chassis: string;
  /** The encapsulation, such as `geneve` or `vxlan`. */
  readonly type: string;
  readonly localIp: string;
  /** Whether the port sends from `localIp`. Otherwise, the route selects the source address. */
  readonly hasFixedSource: boolean;
  readonly remoteIp: string;
  readonly udpPort: number;
  /** Whether the port is configured for IPsec. */
  readonly ipsec: boolean;
  /** The OpenFlow port number, or null if ovs-vswitchd has not created the interface. */
  readonly ofport: number | null;
  readonly error: string | null;
  /** The state of the port's BFD session, or null if it has none. Every state other than up counts as down. */
  readonly bfd: "up" | "down" | null;
}

/** The interconnection gateway on which this process runs. */
export interface LocalGateway {
  /** The chassis name. */
  readonly name: string;
  /** Set if `name` comes from the caller or from the file `system-id-override`, instead of Open vSwitch. */
  readonly nameOverride?: string | undefined;
  readonly bridge: string;
  /** The SB that ovn-controller uses. */
  readonly sb: DatabaseEndpoint;
  readonly tunnels: readonly TunnelPort[];
  /** Whether ovn-controller shares one tunnel port among all remote chassis. */
  readonly hasFlowBasedTunnels: boolean;
  /** False if the bridge uses the userspace datapath. */
  readonly hasKernelDatapath: boolean;
  /** Returns the connection tracking zone that ovn-controller assigned to a logical port, or 0 if there is none. */
  getConntrackZone(port: string): number;
}

/**
 * Reads the Open vSwitch database in `$OVS_RUNDIR`.
 *
 * @param chassis the chassis name; default: that in the file `system-id-override`, or else `external_ids:system-id`
 * @throws ProblemError if the database is unreadable or this host is not an interconnection gateway
 */
export async function readLocalGateway(timeout: number, chassis?: string): Promise<LocalGateway> {
  const nameOverride = chassis ?? readSystemIdOverride(process.env);
  const client = openVswitchDatabase(false);
  try {
    return resolveLocalGateway(await replicateVswitch(client).synced({ timeout }), nameOverride);
  } catch (error) {
    if (!(error instanceof OvsdbError)) throw error;
    const hint =
      getReadFailureKind(error) === "socket-denied"
        ? "run this command as root"
        : "run this command on a gateway; set OVS_RUNDIR if Open vSwitch uses another run directory";
    throw new ProblemError(`cannot connect to Open vSwitch: ${error.message}`, {
      code: "unreachable",
      cause: error,
      hints: [hint],
    });
  } finally {
    await client.close();
  }
}

/** Returns the path of a file in the run directory of Open vSwitch. */
export function getOvsRunPath(name: string): string {
  return join(getOvsRunDirectory(process.env), name);
}

/** Starts a client of the Open vSwitch database in `$OVS_RUNDIR`. */
export function openVswitchDatabase(retry: boolean): OvsdbClient<typeof VSWITCH_SCHEMA> {
  const remotes = `unix:${getOvsRunPath("db.sock")}`;
  const client = new OvsdbClient({ remotes, schema: VSWITCH_SCHEMA, retry });
  client.start();
  return client;
}

/** Replicates the tables that `resolveLocalGateway` reads. */
export function replicateVswitch(client: OvsdbClient<typeof VSWITCH_SCHEMA>): Replica<typeof VSWITCH_SCHEMA> {
  return client.replica({ Open_vSwitch: {}, SSL: {}, Bridge: {}, Port: {}, Interface: {} });
}

/**
 * Returns the current settings and tunnels of this host.
 *
 * @throws ProblemError if this host is not an interconnection gateway
 */
export function resolveLocalGateway(
  vswitch: Replica<typeof VSWITCH_SCHEMA>,
  nameOverride: string | undefined,
): LocalGateway {
  const [root] = vswitch.table("Open_vSwitch");
  const [ssl] = vswitch.table("SSL");
  const name = nameOverride ?? SYSTEM_ID_KEY.get(root) ?? "";
  // A key that ends with the chassis name overrides the plain key (ovn-controller(8)).
  const getSetting = (key: string) => {
    const chassisKey = `${key}-${name}`;
    return root?.external_ids.get(chassisKey) ?? root?.external_ids.get(key) ?? "";
  };
  if (getSetting("ovn-is-interconn").toLowerCase() !== "true")
    throw createNotGatewayError("ovn-is-interconn is not true");
  if (name === "") throw createNotGatewayError("system-id is not set");
  if (getSetting("ovn-remote") === "") throw createNotGatewayError("ovn-remote is not set");
  const bridge = getSetting("ovn-bridge") || "br-int";
  const bridgeRow = [...vswitch.table("Bridge")].find((row) => row.name === bridge);
  const bridgePorts = new Set(bridgeRow?.ports);
  const interfacesByName = new Map([...vswitch.table("Interface")].map((row) => [row.name, row]));
  const tunnels = [...vswitch.table("Port")].flatMap((port) => {
    const [id, row] = [CHASSIS_ID_KEY.get(port), interfacesByName.get(port.name)];
    if (id === undefined || row === undefined || !bridgePorts.has(port._uuid)) return [];
    return toTunnelPort(row, id, getSetting("ovn-encap-ip"));
  });
  const tls: TlsOptions =
    ssl === undefined
      ? {}
      : { privateKey: ssl.private_key, certificate: ssl.certificate, caCert: ssl.ca_cert };
  const hasFlowBasedTunnels = getSetting("ovn-enable-flow-based-tunnels").toLowerCase() === "true";
  return {
    name,
    nameOverride,
    bridge,
    sb: { remotes: getSetting("ovn-remote"), tls },
    tunnels,
    hasFlowBasedTunnels,
    hasKernelDatapath: (bridgeRow?.datapath_type || "system") === "system",
    getConntrackZone: (port) => Number(bridgeRow?.external_ids.get(formatConntrackZoneKey(port))) & 0xffff,
  };
}

/** Returns the IP addresses of this host, in canonical form. */
export function listHostAddresses(): string[] {
  return Object.values(networkInterfaces()).flatMap((addresses = []) =>
    addresses.flatMap(({ address }) => hostKey(address) ?? []),
  );
}

/** @param chassisId the port's `ovn-chassis-id`, which has the form `CHASSIS@ADDRESSES` */
function toTunnelPort(row: VswitchRow<"Interface">, chassisId: string, encapIp: string): TunnelPort {
  const { name, type, options, ofport, error } = row;
  const bfdState = BFD_STATE_KEY.get(row) === "up" ? "up" : "down";
  return {
    name,
    chassis: chassisId.replace(/@[^@]*$/, ""),
    type,
    localIp: LOCAL_IP_OPTION.get(row) ?? encapIp,
    hasFixedSource: LOCAL_IP_OPTION.has(row),
    remoteIp: REMOTE_IP_OPTION.get(row) ?? "",
    udpPort: getTunnelPort(type, options),
    ipsec: IPSEC_OPTIONS.some((key) => key.has(row)),
    ofport: Number(ofport) > 0 ? Number(ofport) : null,
    error: error ?? null,
    bfd: BFD_STATE_KEY.has(row) ? bfdState : null,
  };
}

/** Creates the error for a failed connection to the SB that ovn-controller uses. */
export function createSbUnreadableError(reason: string): ProblemError {
  return new ProblemError(`cannot read the zone's SB: ${reason}`, {
    code: "unreachable",
    hints: [
      "check external_ids:ovn-remote in Open vSwitch; for TLS, pass ovn-controller's --private-key, --certificate and --ca-cert",
    ],
  });
}

function createNotGatewayError(reason: string): ProblemError {
  return new ProblemError(
    `this host is not an interconnection gateway: external_ids:${reason} in Open vSwitch`,
    {
      code: "failed-precondition",
      hints: [
        `run this command on a host that \`${suggestCommand("gateway", "list")}\` shows`,
        CHASSIS_NAME_HINT,
      ],
    },
  );
}
