/** The example sandbox, with many VMs on provider networks that have no router. */

import { ovsdbMap, ovsdbSet } from "#test/harness/databases/transact";
import type { ZoneShape } from "./shape.ts";
import { formatCount, SINGLE_ROUTER_MEASUREMENTS } from "./shape.ts";
import { buildPort, NbTransaction, parseHypervisor } from "./workload-rows.ts";

const VMS_PER_NETWORK = 200;
const VM_NETWORK = "172.20";

/** The size is the number of provider networks, and also of hypervisors. */
export const PROVIDER_SHAPE: ZoneShape = {
  ...SINGLE_ROUTER_MEASUREMENTS,
  defaultSize: 200,
  minSize: 1,
  // All VMs share one /16 network.
  maxSize: 300,
  targets: { transitSwitch: "ts1", source: "10.0.1.2", destination: "10.0.2.2" },
  churn: { logicalSwitch: "provider0", portGroup: "sg0", network: VM_NETWORK },
  describe: (
    networks,
  ) => `Zone az1 has one attached router, and ${formatCount(networks)} provider networks without a router.
These networks have ${formatCount(networks * VMS_PER_NETWORK)} VM ports in total, and one security group each.`,
  async populate(zone, networks) {
    await zone.addExample();
    const nb = new NbTransaction();
    for (let network = 0; network < networks; network++) addNetwork(nb, network, networks);
    await zone.addWorkloads({
      operations: nb.operations,
      hypervisors: networks,
      selectHypervisor: parseHypervisor,
    });
  },
};

function addNetwork(nb: NbTransaction, network: number, hypervisors: number): void {
  const ports = Array.from({ length: VMS_PER_NETWORK }, (_, i) => {
    const vm = network * VMS_PER_NETWORK + i;
    return nb.insert("Logical_Switch_Port", buildPort(VM_NETWORK, vm, vm % hypervisors));
  });
  const localnet = nb.insert("Logical_Switch_Port", {
    name: `provnet${network}`,
    type: "localnet",
    addresses: "unknown",
    tag: 1 + network,
    options: ovsdbMap({ network_name: "physnet" }),
  });
  nb.insert("Logical_Switch", { name: `provider${network}`, ports: ovsdbSet(localnet, ...ports) });
  const acls = nb.insertAcl(1002, `outport == @sg${network} && ip4`);
  nb.insert("Port_Group", { name: `sg${network}`, ports: ovsdbSet(...ports), acls });
}
