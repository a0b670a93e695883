/**
 * Deployments that grow in one dimension within one routing domain. Each extends a topology of `sandbox --example`.
 * The rows are written with `create`, because commands such as `lsp-add` search all existing rows.
 */
import { addVmPort, connectRouter } from "#sandbox/layouts/commands";
import { listSecurityGroupAcls } from "../tenants/security-groups.ts";

/** Commands that cause a failure in the first zone. */
interface Outage {
  readonly name: string;
  readonly database: "nb" | "sb";
  readonly listCommands: (size: number) => string[];
}

export interface Shape {
  /** Names the shape in tables. */
  readonly title: string;
  readonly sizes: readonly number[];
  readonly isKubeOvn?: boolean;
  /** Default: 2. */
  readonly zones?: number;
  /** Returns the name of the transit switch that an item needs. */
  readonly getTransitSwitch?: (i: number) => string;
  /** Returns the NB commands that precede the items. */
  readonly prepare?: (zone: number) => string[];
  /** Returns the NB commands for one item. Zones are numbered from 1, and items from 0. */
  readonly addItem: (zone: number, i: number) => string[];
  readonly outage: Outage;
}

const PODS_PER_NODE = 10;
const PODS_PER_SUBNET = 3;

export const range = (length: number) => Array.from({ length }, (_, i) => i);

/** Returns the last two octets of the address with a number. */
const formatHost = (i: number) => `${1 + Math.floor(i / 250)}.${1 + (i % 250)}`;

function formatMac(zone: number, kind: number, i: number): string {
  return [6, 0, zone, kind, i >> 8, i & 255].map((byte) => byte.toString(16).padStart(2, "0")).join(":");
}

function createPort(name: string, mac: string, address: string): string {
  return `--id=@${name} create Logical_Switch_Port name=${name} 'addresses="${mac} ${address}"'`;
}

function addLink(router: string, ls: string, mac: string, network: string): string[] {
  const names = { routerPort: `${router}-${ls}`, switchPort: `${ls}-${router}` };
  return connectRouter(router, ls, { ...names, mac, networks: [network] });
}

function addTransitLink(zone: number, router: string, ls: string, i: number, network: string): string[] {
  return [
    ...addLink(router, ls, formatMac(zone, 3, i), network),
    `lrp-set-gateway-chassis ${router}-${ls} gw${zone}`,
  ];
}

function addReroute(id: string, priority: number, match: string, nexthop: string): string[] {
  return [
    `--id=@${id} create Logical_Router_Policy priority=${priority} 'match="${match}"' action=reroute nexthops=${nexthop}`,
    `add Logical_Router ovn-cluster policies @${id}`,
  ];
}

function addNode(zone: number, i: number): string[] {
  const [node, join, group] = [`node-n${zone}-${i}`, `100.64.${formatHost(i)}`, `ovn.default.n${i}`];
  const pods = range(PODS_PER_NODE).map((j) => PODS_PER_NODE * i + j);
  const references = pods.map((k) => `@p${zone}-${k}`).join();
  const match = `ip4.src == ${join} && ip4.dst == $${group}_ip4`;
  return [
    createPort(node, formatMac(zone, 1, i), join),
    `add Logical_Switch join ports @${node}`,
    ...pods.map((k) =>
      createPort(`p${zone}-${k}`, formatMac(zone, 2, k), `10.${15 + zone}.${formatHost(k)}`),
    ),
    `add Logical_Switch ovn-default ports ${references}`,
    `--id=@acl${i} create ACL direction=to-lport priority=3000 'match="${match}"' action=allow-related`,
    `create Port_Group name=${group} ports=${references} acls=@acl${i}`,
    ...addReroute(`to${i}`, 30000, `ip4.dst == 198.${17 + zone}.${formatHost(i)}`, join),
    ...addReroute(`from${i}`, 29000, `ip4.src == $${group}_ip4`, join),
  ];
}

function addSubnet(zone: number, i: number): string[] {
  const network = `10.${100 + zone}.${i}`;
  const addPod = (j: number) => {
    const [pod, group] = [`p${zone}-${i}-${j}`, `s${i}.n${j}`];
    return [
      createPort(pod, formatMac(zone, 2, PODS_PER_SUBNET * i + j), `${network}.${10 + j}`),
      `add Logical_Switch s${i} ports @${pod}`,
      `create Port_Group name=${group} ports=@${pod}`,
      ...addReroute(group, 29000, `ip4.src == $${group}_ip4`, `100.64.0.${2 + j}`),
    ];
  };
  return [
    `ls-add s${i}`,
    ...addLink("ovn-cluster", `s${i}`, formatMac(zone, 1, i), `${network}.1/24`),
    ...range(PODS_PER_SUBNET).flatMap(addPod),
    `lr-policy-add ovn-cluster 31000 'ip4.dst == ${network}.0/24' allow`,
    `lr-policy-add ovn-cluster 29500 'ip4.dst == 10.${103 - zone}.${i}.0/24' allow`,
  ];
}

function addSecurityGroup(group: string, port: string): string[] {
  return [
    `pg-add ${group} ${port}`,
    ...listSecurityGroupAcls(group).map(
      ({ direction, priority, match, action }) =>
        `acl-add ${group} ${direction} ${priority} '${match}' ${action}`,
    ),
  ];
}

/** Adds a router with one network and its security group, and attaches it to a transit switch. */
function addRouter(zone: number, i: number, transitSwitch: string, transitNetwork: string): string[] {
  const [router, network] = [`r${zone}x${i}`, `10.${50 * zone + (i >> 8)}.${i & 255}`];
  return [
    `lr-add ${router}`,
    `ls-add s${i}`,
    ...addLink(router, `s${i}`, formatMac(zone, 1, i), `${network}.1/24`),
    ...addVmPort(`s${i}`, `p${zone}-${i}`, [formatMac(zone, 2, i), `${network}.10`]),
    ...addSecurityGroup(`sg${i}`, `p${zone}-${i}`),
    ...addTransitLink(zone, router, transitSwitch, i, transitNetwork),
  ];
}

const TAG_SWITCH = "shared";

function setRouteTags(router: string, own: string, learned: readonly string[]): string {
  const rules = learned.length === 0 ? "" : ` 'options:ic-route-learn-tag-rules="allow:${learned.join()}"'`;
  return `set Logical_Router_Port ${router}-${TAG_SWITCH} options:ic-route-tag=${own}${rules}`;
}

/** Adds a tenant's router, which learns only the routes with the tenant's tag or one of `sharedTags`. */
function addTagTenant(zone: number, i: number, sharedTags: readonly string[] = []): string[] {
  return [
    ...addRouter(zone, i, TAG_SWITCH, `100.${64 + zone}.${formatHost(i)}/10`),
    setRouteTags(`r${zone}x${i}`, `t${i}`, [`t${i}`, ...sharedTags]),
  ];
}

/** The number of the router that hosts the shared service. It is above those of the tenants. */
const SERVICE_ITEM = 9999;

/** The service is in the first zone, and learns the routes of all tenants. */
function addSharedService(zone: number): string[] {
  if (zone !== 1) return [];
  return [
    ...addRouter(zone, SERVICE_ITEM, TAG_SWITCH, "100.64.0.1/10"),
    setRouteTags(`r${zone}x${SERVICE_ITEM}`, "service", []),
  ];
}

/** The hub is in the first zone. The tenants alternate between the other two, and can reach only the hub. */
function addHubTenant(zone: number, i: number): string[] {
  if (zone === 1) return addTransitLink(zone, "lr1", `spoke${i}`, i, `100.65.${i}.1/24`);
  return zone === 2 + (i % 2) ? addRouter(zone, i, `spoke${i}`, `100.65.${i}.2/24`) : [];
}

const getVmAddress = (zone: number, i: number) => `10.${100 + zone}.${formatHost(i)}`;
const getServiceAddress = (zone: number, i: number) => `172.${20 + zone}.${formatHost(i)}`;

/** Adds a large network, and a route to the service addresses of the other zone. */
function addVmNetwork(zone: number): string[] {
  return [
    "ls-add vms",
    ...addLink(`lr${zone}`, "vms", formatMac(zone, 1, 0), `10.${100 + zone}.0.1/16`),
    `lr-route-add lr${zone} 172.${23 - zone}.0.0/16 169.254.100.${3 - zone}`,
  ];
}

/** The network is not advertised, because NAT would translate the replies to direct connections. */
function addPrivateNetwork(zone: number): string[] {
  return [...addVmNetwork(zone), `set NB_Global . options:ic-route-blacklist=10.${100 + zone}.0.0/16`];
}

function addVm(zone: number, i: number): string[] {
  return [
    createPort(`p${zone}-${i}`, formatMac(zone, 2, i), getVmAddress(zone, i)),
    `add Logical_Switch vms ports @p${zone}-${i}`,
  ];
}

function addFloatingIp(zone: number, i: number): string[] {
  return [
    ...addVm(zone, i),
    `--id=@nat${i} create NAT type=dnat_and_snat external_ip=${getServiceAddress(zone, i)} logical_ip=${getVmAddress(zone, i)}`,
    `add Logical_Router lr${zone} nat @nat${i}`,
  ];
}

function addLoadBalancer(zone: number, i: number): string[] {
  return [
    ...addVm(zone, i),
    `--id=@lb${i} create Load_Balancer name=lb${i} protocol=tcp vips:"${getServiceAddress(zone, i)}:80"="${getVmAddress(zone, i)}:8080"`,
    `add Logical_Router lr${zone} load_balancer @lb${i}`,
  ];
}

/** Each ACL applies to one client, one server and one port. Every second ACL drops its packets. */
function addAcl(zone: number, i: number): string[] {
  const match = `ip4.src == ${getVmAddress(3 - zone, i)} && ip4.dst == ${getVmAddress(zone, i)} && tcp.dst == ${1000 + i}`;
  const action = i % 2 === 0 ? "allow-related" : "drop";
  return [
    ...addVm(zone, i),
    `--id=@acl${i} create ACL direction=to-lport priority=${1000 + i} 'match="${match}"' action=${action}`,
    `add Logical_Switch vms acls @acl${i}`,
  ];
}

/** The first zone learns all routes. */
function addRoute(zone: number, i: number): string[] {
  if (zone === 1) return [];
  return [
    `--id=@route${i} create Logical_Router_Static_Route ip_prefix=11.${formatHost(i)}.0/24 nexthop=10.0.2.2`,
    `add Logical_Router lr2 static_routes @route${i}`,
  ];
}

const NO_ALLOW_POLICY: Outage = {
  name: "no allow policy",
  database: "nb",
  listCommands: () => ["lr-policy-del ovn-cluster 29500"],
};
const GATEWAY_DOWN: Outage = {
  name: "gateway down",
  database: "sb",
  listCommands: () => ["chassis-del gw1"],
};
const NO_BACKENDS: Outage = {
  name: "no backends",
  database: "nb",
  listCommands: (size) =>
    range(size).map((i) => `set Load_Balancer lb${i} vips:"${getServiceAddress(1, i)}:80"=""`),
};

export const SHAPES: Readonly<Record<string, Shape>> = {
  nodes: {
    title: "kube-ovn nodes",
    sizes: [100, 1000],
    isKubeOvn: true,
    addItem: addNode,
    outage: NO_ALLOW_POLICY,
  },
  subnets: {
    title: "kube-ovn subnets",
    sizes: [50, 200],
    isKubeOvn: true,
    addItem: addSubnet,
    outage: NO_ALLOW_POLICY,
  },
  routers: {
    title: "Full mesh",
    sizes: [15, 45, 100],
    addItem: (zone, i) => addRouter(zone, i, "ts1", `169.254.100.${10 + 2 * i + zone}/24`),
    outage: GATEWAY_DOWN,
  },
  tags: {
    title: "Tenants with route tags",
    sizes: [100, 300],
    getTransitSwitch: () => TAG_SWITCH,
    addItem: addTagTenant,
    outage: GATEWAY_DOWN,
  },
  "tags-service": {
    title: "Tenants with a shared service",
    sizes: [100, 300],
    getTransitSwitch: () => TAG_SWITCH,
    prepare: addSharedService,
    addItem: (zone, i) => addTagTenant(zone, i, ["service"]),
    outage: GATEWAY_DOWN,
  },
  "floating-ips": {
    title: "Floating IPs",
    sizes: [500, 2000],
    prepare: addPrivateNetwork,
    addItem: addFloatingIp,
    outage: GATEWAY_DOWN,
  },
  "load-balancers": {
    title: "Load balancers",
    sizes: [500, 2000],
    prepare: addVmNetwork,
    addItem: addLoadBalancer,
    outage: NO_BACKENDS,
  },
  acls: {
    title: "ACLs",
    sizes: [500, 2000],
    prepare: addVmNetwork,
    addItem: addAcl,
    outage: GATEWAY_DOWN,
  },
  hub: {
    title: "Hub and spokes",
    sizes: [50, 200],
    zones: 3,
    getTransitSwitch: (i) => `spoke${i}`,
    addItem: addHubTenant,
    outage: GATEWAY_DOWN,
  },
  routes: {
    title: "Routes",
    sizes: [5000, 20_000],
    addItem: addRoute,
    outage: GATEWAY_DOWN,
  },
};
