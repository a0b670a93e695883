/** The provider network that the tenants of a zone share in the benchmarks. */
import { OvsdbClient } from "ovsdb-client-ts";
import { nb } from "#core/schema/nb";
import { sb } from "#core/schema/sb";
import type { TenantZone } from "#sandbox/layouts/tenants";
import { describeTenant } from "#sandbox/layouts/tenants";

/** Contains the provider networks of all zones (RFC 2544). Each of them is a /18. */
const PROVIDER_PREFIX = "198.18.0.0/15";
const TENANTS_PER_BLOCK = 200;
const NORTHD_TIMEOUT_MS = 1_800_000;

/** Without these options, ovn-northd writes flows for each pair of routers on the provider switch. */
const ROUTER_OPTIONS = new Map([
  ["dynamic_neigh_routers", "true"],
  ["always_learn_from_arp_request", "false"],
]);

interface ProviderZone extends TenantZone {
  readonly nb: string;
  readonly sb: string;
}

function describeUplink(tenant: number, zone: TenantZone) {
  const { router, subnet, gateways } = describeTenant(tenant, zone);
  const [block, host] = [Math.floor(tenant / TENANTS_PER_BLOCK), (tenant % TENANTS_PER_BLOCK) + 2];
  const suffix = [zone.n, block, host].map((byte) => byte.toString(16).padStart(2, "0")).join(":");
  const address = `198.18.${zone.n * 64 + block}.${host}`;
  return { router, subnet, gateways, port: `lrp-${router}-public`, address, mac: `0a:00:0e:${suffix}` };
}

type Uplink = ReturnType<typeof describeUplink>;

/**
 * Gives each tenant's router a gateway port with SNAT and a default route, on one switch with a localnet port. The
 * zone does not advertise that network. Waits until ovn-northd has created the gateway ports, and binds them.
 */
export async function addProviderNetwork(zone: ProviderZone, tenants: number): Promise<void> {
  const uplinks = Array.from({ length: tenants }, (_, i) => describeUplink(i + 1, zone));
  await createUplinks(zone, uplinks);
  await bindUplinks(zone, uplinks);
}

async function createUplinks(zone: ProviderZone, uplinks: readonly Uplink[]): Promise<void> {
  const client = await OvsdbClient.connect({ remotes: zone.nb, schema: nb });
  try {
    const replica = await client.replica({ NB_Global: {}, Logical_Router: {} }).synced();
    const routers = replica.table("Logical_Router").index(["name"]);
    await replica.transact((transaction) => {
      for (const { _uuid, options } of replica.table("NB_Global"))
        transaction.update("NB_Global", _uuid, {
          options: new Map([...options, ["ic-route-denylist", PROVIDER_PREFIX]]),
        });
      const links = uplinks.map(({ router: name, subnet, gateways, port, address, mac }) => {
        const router = routers.get(name);
        if (router === undefined) throw new Error(`router ${name} not found in ${zone.nb}`);
        const gatewayPort = transaction.insert("Logical_Router_Port", {
          name: port,
          mac,
          networks: [`${address}/18`],
          gateway_chassis: gateways.map((chassis_name, i) =>
            transaction.insert("Gateway_Chassis", {
              name: `${port}-${chassis_name}`,
              chassis_name,
              priority: 2 - i,
            }),
          ),
        });
        const nat = transaction.insert("NAT", {
          type: "snat",
          external_ip: address,
          logical_ip: subnet,
          gateway_port: gatewayPort,
        });
        const route = transaction.insert("Logical_Router_Static_Route", {
          ip_prefix: "0.0.0.0/0",
          nexthop: `198.18.${zone.n * 64}.1`,
        });
        transaction.update("Logical_Router", router._uuid, {
          ports: [...router.ports, gatewayPort],
          nat: [nat],
          static_routes: [...router.static_routes, route],
          options: new Map([...router.options, ...ROUTER_OPTIONS]),
        });
        return transaction.insert("Logical_Switch_Port", {
          name: `lsp-public-${name}`,
          type: "router",
          addresses: ["router"],
          options: new Map([["router-port", port]]),
        });
      });
      const localnet = transaction.insert("Logical_Switch_Port", {
        name: "provider",
        type: "localnet",
        addresses: ["unknown"],
        options: new Map([["network_name", "physnet"]]),
      });
      transaction.insert("Logical_Switch", { name: "public", ports: [localnet, ...links] });
    });
  } finally {
    await client.close();
  }
}

async function bindUplinks(zone: ProviderZone, uplinks: readonly Uplink[]): Promise<void> {
  const client = await OvsdbClient.connect({ remotes: zone.sb, schema: sb });
  try {
    const replica = await client.replica({ Chassis: {}, Port_Binding: {} }).synced();
    const bindings = replica.table("Port_Binding").index(["logical_port"]);
    const hosts = replica.table("Chassis").index(["name"]);
    await replica.when(() => uplinks.every(({ port }) => bindings.count(`cr-${port}`) > 0), {
      timeout: NORTHD_TIMEOUT_MS,
    });
    await replica.transact((transaction) => {
      for (const { port, gateways } of uplinks) {
        const [binding, host] = [bindings.get(`cr-${port}`), hosts.get(gateways[0] ?? "")];
        if (binding === undefined || host === undefined) throw new Error(`cannot bind ${port} in ${zone.sb}`);
        transaction.update("Port_Binding", binding._uuid, { chassis: host._uuid, up: true });
      }
    });
  } finally {
    await client.close();
  }
}
