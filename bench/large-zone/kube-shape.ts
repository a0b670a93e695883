/** Two kube-ovn clusters, in which all pods are interconnected through one router. */
import type { JsonValue } from "ovsdb-client-ts";
import { PLATFORM_LAYOUTS } from "#sandbox/layouts/index";
import { ovsdbMap, ovsdbSet } from "#test/harness/databases/transact";
import { formatHypervisorAddress } from "./deployment.ts";
import type { ZoneShape } from "./shape.ts";
import { formatCount, SINGLE_ROUTER_MEASUREMENTS } from "./shape.ts";
import { buildPort, formatAddress, NbTransaction, parseHypervisor } from "./workload-rows.ts";

const PODS_PER_NODE = 50;
const PODS_PER_SERVICE = 10;
const BACKENDS_PER_SERVICE = 3;
const NODES_PER_NETWORK_POLICY = 2;
const POD_SWITCH = "ovn-default";
const POD_NETWORK = "10.16";
const JOIN_NETWORK = "100.64";
const SERVICE_NETWORK = "10.96";
const REMOTE_POD_SUBNET = "10.17.0.0/16";

/** The size is the number of nodes that az1 has in addition to those of the example sandbox. */
export const KUBE_SHAPE: ZoneShape = {
  ...SINGLE_ROUTER_MEASUREMENTS,
  defaultSize: 500,
  minSize: 1,
  // All pods share one switch, which has 32,767 tunnel keys.
  maxSize: 600,
  targets: { transitSwitch: "ts", source: "10.16.0.11", destination: "10.17.0.11" },
  churn: { logicalSwitch: POD_SWITCH, portGroup: "ovn.default.n0", network: POD_NETWORK },
  describe: (
    nodes,
  ) => `Both zones are kube-ovn clusters with one router. Zone az1 has ${formatCount(nodes)} additional nodes with ${formatCount(nodes * PODS_PER_NODE)} interconnected pods.
It has a service for every ${PODS_PER_SERVICE} pods, and a network policy for every ${NODES_PER_NETWORK_POLICY * PODS_PER_NODE} pods.`,
  async populate(zone, nodes) {
    await zone.addExample(PLATFORM_LAYOUTS["kube-ovn"]);
    const nb = new NbTransaction();
    for (let node = 0; node < nodes; node++) {
      const pods = addNode(nb, node);
      addServices(nb, node);
      if (node % NODES_PER_NETWORK_POLICY === 0) addNetworkPolicy(nb, node, pods);
    }
    await zone.addWorkloads({
      operations: nb.operations,
      hypervisors: nodes,
      selectHypervisor: parseHypervisor,
    });
  },
};

/** Adds a node's ports, port group and router policies. Returns references to the ports of its pods. */
function addNode(nb: NbTransaction, node: number): JsonValue[] {
  const addPort = (network: string, n: number) =>
    nb.insert("Logical_Switch_Port", buildPort(network, n, node));
  const pods = Array.from({ length: PODS_PER_NODE }, (_, i) =>
    addPort(POD_NETWORK, node * PODS_PER_NODE + i),
  );
  nb.mutate("Logical_Switch", POD_SWITCH, "ports", "insert", ovsdbSet(...pods));
  nb.mutate("Logical_Switch", "join", "ports", "insert", addPort(JOIN_NETWORK, node));

  const [group, address] = [`ovn.default.n${node}`, formatAddress(JOIN_NETWORK, node)];
  const acls = nb.insertAcl(3000, `ip4.src == ${address} && ip4.dst == $${group}_ip4`);
  nb.insert("Port_Group", { name: group, ports: ovsdbSet(...pods), acls });

  const reroute = (priority: number, match: string) =>
    nb.insert("Logical_Router_Policy", { priority, match, action: "reroute", nexthops: address });
  const policies = ovsdbSet(
    reroute(30_000, `ip4.dst == ${formatHypervisorAddress(node)}`),
    reroute(29_000, `ip4.src == $${group}_ip4`),
  );
  nb.mutate("Logical_Router", "ovn-cluster", "policies", "insert", policies);
  return pods;
}

function addServices(nb: NbTransaction, node: number): void {
  const vips: Record<string, string> = {};
  for (let pod = node * PODS_PER_NODE; pod < (node + 1) * PODS_PER_NODE; pod += PODS_PER_SERVICE) {
    const backends = listPodAddresses(pod, BACKENDS_PER_SERVICE).map((address) => `${address}:8080`);
    vips[`${formatAddress(SERVICE_NETWORK, pod / PODS_PER_SERVICE)}:80`] = backends.join(",");
  }
  nb.mutate("Load_Balancer", "cluster-tcp-loadbalancer", "vips", "insert", ovsdbMap(vips));
}

/** Restricts the pods of a node's first service to requests from its second service and from az2. */
function addNetworkPolicy(nb: NbTransaction, node: number, pods: readonly JsonValue[]): void {
  const name = `np${node}`;
  const clients = listPodAddresses(node * PODS_PER_NODE + PODS_PER_SERVICE, PODS_PER_SERVICE);
  nb.insert("Address_Set", { name: `${name}.allow`, addresses: ovsdbSet(REMOTE_POD_SUBNET, ...clients) });
  nb.insert("Address_Set", { name: `${name}.except` });
  const ingress = `outport == @${name} && ip`;
  const allowed = `ip4.src == $${name}.allow && ip4.src != $${name}.except && tcp.dst == 8080`;
  const acls = ovsdbSet(nb.insertAcl(2000, ingress, "drop"), nb.insertAcl(2001, `${ingress} && ${allowed}`));
  nb.insert("Port_Group", { name, ports: ovsdbSet(...pods.slice(0, PODS_PER_SERVICE)), acls });
}

function listPodAddresses(first: number, count: number): string[] {
  return Array.from({ length: count }, (_, i) => formatAddress(POD_NETWORK, first + i));
}
