/** The lab topologies. Each topology is defined by commands to pass to `Lab.run`. */

/** Adds a gateway chassis to a zone. */
export function gatewayCommands(zone: string, name: string, ip: string, type = "geneve"): string[] {
  return [
    `${zone}.sb chassis-add ${name} ${type} ${ip}`,
    `${zone}.sb set Chassis ${name} other_config:is-interconn=true`,
  ];
}

/** Adds a router with the networks 10.0.N.0/24 and fd01:N::/64. */
export function routerCommands(zone: string, n: number): string[] {
  return [
    `${zone} lr-add lr${n}`,
    `${zone} lrp-add lr${n} lr${n}-ls aa:aa:aa:aa:0${n}:01 10.0.${n}.1/24 fd01:${n}::1/64`,
  ];
}

/** Connects router `lrN` of a zone to transit switch `tsK`. */
export function attachCommands(zone: string, n: number, k = 1): string[] {
  const port = `lr${n}-ts${k}`;
  const peer = `ts${k}-lr${n}`;
  return [
    `${zone} lrp-add lr${n} ${port} aa:aa:aa:aa:1${k}:0${n} 169.254.${99 + k}.${n}/24 fd00:${k}::${n}/64`,
    `${zone} lsp-add ts${k} ${peer}`,
    `${zone} lsp-set-type ${peer} router`,
    `${zone} lsp-set-addresses ${peer} router`,
    `${zone} lsp-set-options ${peer} router-port=${port}`,
  ];
}

/** A topology in which both zones have gateways and routers. Transit switch ts1 exists but has no ports. */
export const UNATTACHED_TOPOLOGY: readonly (readonly string[])[] = [
  [
    "ic ts-add ts1",
    ...gatewayCommands("az1", "gw1", "10.255.0.1"),
    ...gatewayCommands("az2", "gw2", "10.255.0.2"),
    ...routerCommands("az1", 1),
    ...routerCommands("az2", 2),
  ],
];

/** A topology in which both routers are attached to ts1. */
export const ATTACHED_TOPOLOGY: readonly (readonly string[])[] = [
  ...UNATTACHED_TOPOLOGY,
  [...attachCommands("az1", 1), ...attachCommands("az2", 2)],
];

/** `ATTACHED_TOPOLOGY` with a static route in az1. */
export const STATIC_ROUTE_TOPOLOGY: readonly (readonly string[])[] = [
  ...ATTACHED_TOPOLOGY,
  ["az1 lr-route-add lr1 172.16.0.0/16 10.0.1.9", "az1 lr-route-add lr1 fd02::/32 fd01:1::9"],
];

/** A topology in which both routers are also attached to a second transit switch. */
export const TWO_SWITCH_TOPOLOGY: readonly (readonly string[])[] = [
  ...ATTACHED_TOPOLOGY,
  ["ic ts-add ts2"],
  [...attachCommands("az1", 1, 2), ...attachCommands("az2", 2, 2)],
];

/**
 * Helpers that build a command to set an option. The option is set either on a zone or on the port that
 * connects the zone's router lrN to ts1.
 */
export const setZoneOption = (zone: string, text: string) => `${zone} set NB_Global . options:${text}`;
export const setPortOption = (zone: string, n: number, text: string) =>
  `${zone} set Logical_Router_Port lr${n}-ts1 options:${text}`;

/**
 * Adds static routes by setting their columns directly, which allows values that ovn-nbctl would reject or
 * normalize. Call this at most once per zone in each scenario step.
 */
export function rawRouteCommands(zone: string, router: string, ...routes: readonly string[]): string[] {
  return routes.flatMap((columns, i) => [
    `${zone} --id=@r${i} create Logical_Router_Static_Route ${columns}`,
    `${zone} add Logical_Router ${router} static_routes @r${i}`,
  ]);
}

/**
 * Adds routes for router lrN as if ovn-controller had learned them. northd 26.03.1 eventually deletes these
 * routes if the router does not have dynamic routing enabled.
 */
export function dynamicRouteCommands(zone: string, n: number, ...routes: readonly string[]): string[] {
  const router = `datapath={${zone}.sb Datapath_Binding nb_uuid={${zone} Logical_Router name=lr${n}}}`;
  const port = `logical_port={${zone}.sb Port_Binding logical_port=lr${n}-ls}`;
  return [
    `${zone} set Logical_Router lr${n} options:dynamic-routing=true`,
    ...routes.map((columns) => `${zone}.sb create Learned_Route ${router} ${port} ${columns}`),
  ];
}

/** The IC-SB rows for a zone that has no controller. */
export const CREATE_REMOTE_ZONE = ["ic.sb create Availability_Zone name=az9"];
export const createRemoteRow = (table: string, columns: string) =>
  `ic.sb create ${table} availability_zone={ic.sb Availability_Zone name=az9} ${columns}`;
export const createRemoteRoute = (columns: string) =>
  createRemoteRow("Route", `transit_switch=ts1 ${columns}`);
