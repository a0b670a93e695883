/**
 * Tenants that have no connection to a transit switch, as most of a real zone. Tenant 7:
 *
 *     u7-vm1, 10.1.0.11 -- net-u7 -- vpc-u7
 */
import type { JsonRow } from "../databases/transact.ts";
import { namedUuid, ovsdbMap, ovsdbSet } from "../databases/transact.ts";

const STATIC_ROUTES_PER_TENANT = 5;

/** An RFC 7047 `insert` operation. Unlike an interface, a type alias is assignable to `JsonValue`. */
type TenantInsert = {
  readonly op: "insert";
  readonly table: string;
  readonly "uuid-name": string;
  readonly row: JsonRow;
};

/** The size and location of the unattached tenants. */
export interface UnattachedTenantOptions {
  readonly tenants: number;
  /** The number of VM ports of each tenant, up to 240. Default: 20. */
  readonly vms?: number;
  /** The chassis to which the routers are bound. By default, the routers are distributed. */
  readonly chassis?: string;
}

/**
 * Returns the NB operations that create tenants 1 to `options.tenants`. Each tenant has a router with five static
 * routes and an SNAT rule, a switch with VM ports, and the port group `pg_uN` with two ACLs. All tenants use
 * 10.1.0.0/24, which is also the subnet of the attached tenants in az1.
 *
 * @example await databases.transact("az1.nb", buildUnattachedTenants({ tenants: 50, vms: 2 }));
 */
export function buildUnattachedTenants(options: UnattachedTenantOptions): TenantInsert[] {
  return Array.from({ length: options.tenants }, (_, i) => buildTenant(`u${i + 1}`, options)).flat();
}

function buildTenant(tenant: string, { vms = 20, chassis }: UnattachedTenantOptions): TenantInsert[] {
  const operations: TenantInsert[] = [];
  /** Inserts a row, and returns a reference to it. */
  const add = (table: string, row: JsonRow) => {
    const label = `${tenant}_${operations.length}`;
    operations.push({ op: "insert", table, "uuid-name": label, row });
    return namedUuid(label);
  };
  const [router, network, group] = [`vpc-${tenant}`, `net-${tenant}`, `pg_${tenant}`];
  const routerPort = `lrp-${router}-${network}`;
  // A CMS labels its rows, which adds to the size of each reply.
  const external_ids = ovsdbMap({
    "neutron:project_id": tenant.padStart(32, "0"),
    "neutron:revision_number": "3",
  });

  const vmPorts = Array.from({ length: vms }, (_, i) => {
    const addresses = `0a:00:00:01:01:${(11 + i).toString(16).padStart(2, "0")} 10.1.0.${11 + i}`;
    return add("Logical_Switch_Port", { name: `${tenant}-vm${i + 1}`, addresses, external_ids });
  });
  const peer = add("Logical_Switch_Port", {
    name: `lsp-${network}-${router}`,
    type: "router",
    addresses: "router",
    options: ovsdbMap({ "router-port": routerPort }),
  });
  add("Logical_Switch", { name: network, ports: ovsdbSet(peer, ...vmPorts), external_ids });

  const allow = (direction: string, field: string) =>
    add("ACL", { direction, priority: 1002, match: `${field} == @${group} && ip4`, action: "allow-related" });
  const acls = ovsdbSet(allow("to-lport", "outport"), allow("from-lport", "inport"));
  add("Port_Group", { name: group, ports: ovsdbSet(...vmPorts), acls });

  const routes = Array.from({ length: STATIC_ROUTES_PER_TENANT }, (_, i) =>
    add("Logical_Router_Static_Route", { ip_prefix: `192.168.${i}.0/24`, nexthop: "10.1.0.11" }),
  );
  add("Logical_Router", {
    name: router,
    ports: add("Logical_Router_Port", {
      name: routerPort,
      mac: "0a:00:00:01:00:01",
      networks: "10.1.0.1/24",
      external_ids,
    }),
    static_routes: ovsdbSet(...routes),
    nat: add("NAT", { type: "snat", external_ip: "198.51.100.7", logical_ip: "10.1.0.0/24" }),
    options: ovsdbMap(chassis === undefined ? {} : { chassis }),
    external_ids,
  });
  return operations;
}
