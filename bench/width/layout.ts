/** The deployment of the `width` benchmark: the tenants of `tenants`, changed so that few of them are alike. */
import type { Transaction } from "ovsdb-client-ts";
import { OvsdbClient } from "ovsdb-client-ts";
import { nb } from "#core/schema/nb";
import { sb } from "#core/schema/sb";
import { joinCtlCommands } from "#sandbox/command-line";
import type { Sandbox } from "#sandbox/index";
import type { TenantZone } from "#sandbox/layouts/tenants";
import { describeTenant } from "#sandbox/layouts/tenants";
import { createTenants } from "#sandbox/tenants";
import { connectToProviders, waitForFlows } from "../tenants/deployment.ts";
import { addSecurityGroups } from "../tenants/security-groups.ts";

/** The smallest deployment that has a tenant of each kind. */
export const MIN_TENANTS = 10;
/** The network of az2/services, which is the only one that tenants learn from the hub. */
export const SERVICE_PREFIX = "10.99.0.0/24";
/** `doctor` warns about a filter that has no prefix of a tenant's address family. */
const UNUSED_IPV6_PREFIX = "fd00:99::/64";
const PROVIDER_SHARE = 0.6;

const FIRST_HUB_TENANT = 4;

/** The size of the deployment. */
export interface LayoutSize {
  readonly tenants: number;
  /** One tenant in this many is on the hub. */
  readonly hubPeriod: number;
}

type NbTransaction = Transaction<typeof nb>;

const formatMac = (...bytes: number[]) =>
  ["0a", ...bytes.map((byte) => byte.toString(16).padStart(2, "0"))].join(":");
const countProviderTenants = (tenants: number) => Math.floor(tenants * PROVIDER_SHARE);

/** Returns the properties of a tenant. The periods differ, so that the properties occur in many combinations. */
function describeTraits(tenant: number, { tenants, hubPeriod }: LayoutSize) {
  const hasProvider = tenant <= countProviderTenants(tenants);
  const typicalVms = tenant % 5 === 0 ? 25 : tenant % 7;
  return {
    hasProvider,
    extraVms: tenant % 50 === 7 ? 150 : typicalVms,
    extraNetworks: tenant % 4 === 1 ? 1 + (tenant % 3) : 0,
    isDualStack: tenant % 3 === 0,
    loadBalancers: tenant % 5 === 2 ? 1 + (tenant % 4) : 0,
    hasPolicy: tenant % 6 === 1,
    hasFilter: tenant % 8 === 5,
    isOnHub: tenant >= FIRST_HUB_TENANT && (tenant - FIRST_HUB_TENANT) % hubPeriod === 0,
    hasTwoZones: !hasProvider && tenant % 2 === 1,
  };
}

/** Returns the first three bytes of the /24 that a tenant advertises on the hub. */
function getHubNetwork(tenant: number): string {
  return `10.${100 + Math.floor(tenant / 256)}.${tenant % 256}`;
}

/** Returns the routers of the tenants on the hub, as ZONE/ROUTER, with the prefixes that they advertise there. */
export function listHubClients(size: LayoutSize) {
  return Array.from({ length: size.tenants }, (_, i) => i + 1)
    .filter((tenant) => describeTraits(tenant, size).isOnHub)
    .map((tenant) => ({
      router: `az1/vpc-t${tenant}`,
      prefix: `${getHubNetwork(tenant)}.0/24`,
      hasProvider: describeTraits(tenant, size).hasProvider,
    }));
}

/** Returns the only row of a table that has the name. */
function getRow<
  T extends "Logical_Router" | "Logical_Router_Port" | "Logical_Switch" | "Logical_Switch_Port",
>(transaction: NbTransaction, table: T, name: string) {
  const [row] = transaction.find(table, "name", name as never);
  if (row === undefined) throw new Error(`${table} ${name} not found`);
  return row;
}

function insertPeer(transaction: NbTransaction, name: string, routerPort: string) {
  const options = new Map([["router-port", routerPort]]);
  return transaction.insert("Logical_Switch_Port", { name, type: "router", addresses: ["router"], options });
}

/** Inserts a /24 with one VM, and returns its router port. `base` is the first three bytes, such as `10.1.2`. */
function insertNetwork(transaction: NbTransaction, name: string, zone: TenantZone, base: string) {
  const bytes = base.split(".").map(Number);
  const vm = transaction.insert("Logical_Switch_Port", {
    name: `${name}-${zone.name}-vm`,
    addresses: [`${formatMac(1, ...bytes, 11)} ${base}.11`],
  });
  transaction.insert("Logical_Switch", {
    name,
    ports: [vm, insertPeer(transaction, `lsp-${name}`, `lrp-${name}`)],
  });
  return transaction.insert("Logical_Router_Port", {
    name: `lrp-${name}`,
    mac: formatMac(1, ...bytes, 1),
    networks: [`${base}.1/24`],
  });
}

/** Connects a router to the hub, and returns the router port. Each router needs its own `index`. */
function insertHubPort(
  transaction: NbTransaction,
  zone: TenantZone,
  router: string,
  index: number,
  options: Record<string, string>,
) {
  const [name, block, host] = [`lrp-${router}-hub`, Math.floor(index / 250), (index % 250) + 1];
  const hub = getRow(transaction, "Logical_Switch", "hub");
  const peer = insertPeer(transaction, `lsp-hub-${zone.name}-${router}`, name);
  transaction.update("Logical_Switch", hub._uuid, { ports: [...hub.ports, peer] });
  return transaction.insert("Logical_Router_Port", {
    name,
    mac: formatMac(2, 0, 0, block, host),
    networks: [`169.254.${128 + block}.${host}/20`],
    options: new Map(Object.entries(options)),
    gateway_chassis: [1, 2].map((i) => {
      const chassis_name = `${zone.name}-gw${i}`;
      return transaction.insert("Gateway_Chassis", {
        name: `${name}-${chassis_name}`,
        chassis_name,
        priority: 3 - i,
      });
    }),
  });
}

function removeTenant(transaction: NbTransaction, zone: TenantZone, tenant: number): void {
  const { router, transitSwitch, switchPort } = describeTenant(tenant, zone);
  const { _uuid, ports } = getRow(transaction, "Logical_Switch", transitSwitch);
  const removed = getRow(transaction, "Logical_Switch_Port", switchPort)._uuid;
  transaction.update("Logical_Switch", _uuid, { ports: [...ports].filter((port) => port !== removed) });
  transaction.delete("Logical_Router", getRow(transaction, "Logical_Router", router)._uuid);
  transaction.delete("Logical_Switch", getRow(transaction, "Logical_Switch", `net-t${tenant}`)._uuid);
}

function varyTenant(transaction: NbTransaction, zone: TenantZone, tenant: number, size: LayoutSize): void {
  const traits = describeTraits(tenant, size);
  const { n } = zone;
  const layout = describeTenant(tenant, zone);
  const router = getRow(transaction, "Logical_Router", layout.router);
  const network = getRow(transaction, "Logical_Switch", `net-t${tenant}`);
  const transitPort = getRow(transaction, "Logical_Router_Port", layout.routerPort);

  const vms = Array.from({ length: traits.extraVms }, (_, i) => {
    const ipv6 = traits.isDualStack ? ` fd00:${n}::${20 + i}` : "";
    const addresses = [`${formatMac(0, 0, 0, n, 20 + i)} 10.${n}.0.${20 + i}${ipv6}`];
    const name = `t${tenant}-${zone.name}-vm${i + 2}`;
    return transaction.insert("Logical_Switch_Port", { name, addresses, port_security: addresses });
  });
  const loadBalancers = Array.from({ length: traits.loadBalancers }, (_, i) =>
    transaction.insert("Load_Balancer", {
      name: `lb-t${tenant}-${i}`,
      protocol: "tcp",
      vips: new Map([[`10.${n}.0.${200 + i}:443`, `10.${n}.0.11:443`]]),
    }),
  );
  transaction.update("Logical_Switch", network._uuid, {
    ports: [...network.ports, ...vms],
    load_balancer: loadBalancers,
  });

  const ports = Array.from({ length: traits.extraNetworks }, (_, i) =>
    insertNetwork(transaction, `net${i + 2}-t${tenant}`, zone, `10.${n}.${i + 1}`),
  );
  if (traits.isOnHub && n === 1) {
    const base = getHubNetwork(tenant);
    const filters = {
      "ic-route-filter-adv": `${base}.0/24,${UNUSED_IPV6_PREFIX}`,
      "ic-route-filter-learn": `${SERVICE_PREFIX},${UNUSED_IPV6_PREFIX}`,
    };
    ports.push(
      insertNetwork(transaction, `clients-t${tenant}`, zone, base),
      insertHubPort(transaction, zone, layout.router, tenant, filters),
    );
  }
  const match = `ip4.dst == 10.${n}.0.0/24 && tcp.dst == 22`;
  transaction.update("Logical_Router", router._uuid, {
    ports: [...router.ports, ...ports],
    policies: traits.hasPolicy
      ? [transaction.insert("Logical_Router_Policy", { priority: 100, match, action: "drop" })]
      : [],
    // OVN does not support load balancers on a router with several gateway ports.
    load_balancer: traits.hasProvider ? [] : loadBalancers,
  });

  if (traits.hasFilter)
    transaction.setKey(
      "Logical_Router_Port",
      transitPort._uuid,
      "options",
      "ic-route-filter-adv",
      `${layout.subnet},fd00:${n}::/64`,
    );
  if (!traits.isDualStack) return;
  const networkPort = getRow(transaction, "Logical_Router_Port", `lrp-${layout.router}-${network.name}`);
  for (const [{ _uuid, networks }, address] of [
    [networkPort, `fd00:${n}::1/64`],
    [transitPort, `fd00:ffff::${n}/64`],
  ] as const)
    transaction.update("Logical_Router_Port", _uuid, { networks: [...networks, address] });
}

async function varyZone(zone: TenantZone, remotes: string, size: LayoutSize): Promise<void> {
  const client = await OvsdbClient.connect({ remotes, schema: nb });
  try {
    const tables = {
      Logical_Router: {},
      Logical_Router_Port: {},
      Logical_Switch: {},
      Logical_Switch_Port: {},
    };
    const replica = await client.replica(tables).synced();
    await replica.transact((transaction) => {
      for (let tenant = 1; tenant <= size.tenants; tenant++)
        if (zone.n === 3 && describeTraits(tenant, size).hasTwoZones) removeTenant(transaction, zone, tenant);
        else varyTenant(transaction, zone, tenant, size);
      if (zone.n === 1) {
        const ports = [insertNetwork(transaction, "net-new", zone, "10.98.0")];
        transaction.insert("Logical_Router", { name: "vpc-new", ports });
      } else if (zone.n === 2) {
        const ports = [
          insertNetwork(transaction, "net-services", zone, "10.99.0"),
          insertHubPort(transaction, zone, "services", 0, {}),
        ];
        transaction.insert("Logical_Router", { name: "services", ports });
      }
    });
  } finally {
    await client.close();
  }
}

/** Binds ports as ovn-controller would. `selectChassis` returns a chassis name, or null to leave a port unchanged. */
export async function bindPorts(
  remotes: string,
  selectChassis: (type: string, isBound: boolean) => string | null,
): Promise<void> {
  const client = await OvsdbClient.connect({ remotes, schema: sb });
  try {
    const replica = await client.replica({ Chassis: {}, Port_Binding: {} }).synced();
    const hosts = replica.table("Chassis").index(["name"]);
    await replica.transact((transaction) => {
      for (const { _uuid, type, chassis } of replica.table("Port_Binding")) {
        const host = hosts.get(selectChassis(type, chassis !== null) ?? "");
        if (host !== undefined) transaction.update("Port_Binding", _uuid, { chassis: host._uuid, up: true });
      }
    });
  } finally {
    await client.close();
  }
}

/** Creates the tenants, the hub, and the unattached router az1/vpc-new. The controllers may still be busy afterwards. */
export async function populateMixedTenants(sandbox: Sandbox, size: LayoutSize): Promise<void> {
  await sandbox.run(
    "ovn-ic-nbctl",
    joinCtlCommands("create Transit_Switch name=hub other_config:subnet=169.254.128.0/20"),
  );
  const { tenants } = size;
  await createTenants(sandbox, { tenants });
  await connectToProviders(sandbox, countProviderTenants(tenants));
  const zones = [...sandbox.azs.values()];
  for (const [i, zone] of zones.entries()) {
    await varyZone({ name: zone.name, n: i + 1 }, zone.nb, size);
    await addSecurityGroups(zone.nb);
  }
  waitForFlows(sandbox);
  for (const { name, sb: remotes } of zones) {
    const hosts: Record<string, string> = { "": `${name}-hv`, chassisredirect: `${name}-gw1` };
    await bindPorts(remotes, (type, isBound) => (isBound ? null : (hosts[type] ?? null)));
  }
}
