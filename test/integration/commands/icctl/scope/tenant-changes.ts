/** Changes to one tenant of `src/sandbox/layouts/tenants.ts`: faults, and links to another tenant. */
import type { TenantLayout } from "#sandbox/layouts/tenants";

/** A tenant in the zone that is changed. */
export interface ChangedTenant extends TenantLayout {
  readonly number: number;
  readonly zone: string;
}

/** Returns NB commands for the tenant's zone. Each change is applied at most once to a tenant. */
type TenantChange = (tenant: ChangedTenant, other: ChangedTenant) => readonly string[];

const formatMac = (kind: number, { number }: ChangedTenant) => `0a:01:00:00:0${kind}:${number + 10}`;

function connectRouter(gateway: string, port: string, network: string): string[] {
  return [
    `lsp-add ${network} ${port}-peer`,
    `set Logical_Switch_Port ${port}-peer type=router addresses=router options:router-port=${port}`,
    `lrp-set-gateway-chassis ${port} ${gateway}`,
  ];
}

export const TENANT_CHANGES: Readonly<Record<string, TenantChange>> = {
  "disabled port": ({ routerPort }) => [`lrp-set-enabled ${routerPort} disabled`],
  "deleted transit switch port": ({ switchPort }) => [`lsp-del ${switchPort}`],
  "switch without a router": ({ number }) => [`lsp-del lsp-net-t${number}-vpc-t${number}`],
  "deny list": ({ router }) => [`set Logical_Router ${router} options:ic-route-deny-learn=10.0.0.0/8`],
  "drop policy": ({ router }) => [`lr-policy-add ${router} 100 ip4.dst==10.0.0.0/8 drop`],
  "overriding route": ({ router }) => [`lr-route-add ${router} 10.2.0.0/25 10.1.0.99`],
  // lr-nat-add rejects this rule if "shared uplink" has added a second gateway port.
  "SNAT rule": ({ router, subnet }) => [
    `--id=@nat create NAT type=snat external_ip=198.51.100.7 logical_ip=${subnet}`,
    `add Logical_Router ${router} nat @nat`,
  ],
  "duplicate address": ({ routerPort }) => [
    `set Logical_Router_Port ${routerPort} networks=169.254.100.3/24`,
  ],
  "no gateway": ({ routerPort }) => [`clear Logical_Router_Port ${routerPort} gateway_chassis`],
  "ACL of a port group": ({ number, vms }) => [
    `pg-add pg${number} ${vms[0]?.name}`,
    `acl-add pg${number} to-lport 100 outport==@pg${number}&&ip4 drop`,
  ],
  "load balancer": ({ number, router }) => [
    `lb-add lb${number} 10.2.0.11:80 10.3.0.11:80 tcp`,
    `lr-lb-add ${router} lb${number}`,
  ],
  "peer router": (tenant, other) => {
    const [near, far] = [`peer-${tenant.number}-a`, `peer-${tenant.number}-b`];
    return [
      `lrp-add ${tenant.router} ${near} ${formatMac(1, tenant)} 172.16.${tenant.number}.1/30 peer=${far}`,
      `lrp-add ${other.router} ${far} ${formatMac(2, tenant)} 172.16.${tenant.number}.2/30 peer=${near}`,
    ];
  },
  "shared uplink": (tenant, other) => {
    const { number, router, gateways } = tenant;
    return [
      `lrp-add ${router} up-${number} ${formatMac(3, tenant)} 203.0.113.${number}/24`,
      ...connectRouter(gateways[0] ?? "", `up-${number}`, "public"),
      `lr-route-add ${router} 0.0.0.0/0 203.0.113.${other.number}`,
    ];
  },
};

/** The external network of the change "shared uplink". */
export const PUBLIC_NETWORK_COMMANDS = [
  "ls-add public",
  "lsp-add public public-localnet",
  "set Logical_Switch_Port public-localnet type=localnet addresses=unknown options:network_name=physnet",
];
