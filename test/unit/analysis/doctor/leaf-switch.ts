import type { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";

/**
 * Connects switch `leafN` of zone N to ts1 through the ports `upN` and `downN`. The switch has the VM `hostN`
 * (172.16.0.N) on `gwN`.
 *
 * @param chassis the `requested-chassis` of `downN`
 */
export function addLeafSwitch(
  fixture: DeploymentFixture,
  n: 1 | 2,
  chassis: string | null = `gw${n}`,
): DeploymentFixture {
  const [zone, up, down, host] = [`az${n}`, `up${n}`, `down${n}`, `host${n}`] as const;
  const binding = { logical_port: down, datapath: "ts1", tunnel_key: 10 + n, chassis };
  const options = chassis === null ? {} : { "requested-chassis": chassis };
  return fixture
    .add(
      `${zone}.nb`,
      "Logical_Switch_Port",
      { name: down, type: "switch", peer: up, options },
      { name: up, type: "switch", peer: down },
      { name: host, addresses: [`aa:aa:aa:aa:0${n}:20 172.16.0.${n}`] },
    )
    .add(`${zone}.nb`, "Logical_Switch", { name: `leaf${n}`, ports: [up, host] })
    .set(`${zone}.nb`, "Logical_Switch", "ts1", { ports: ["ts1-az1", "ts1-az2", down] })
    .add(`${zone}.sb`, "Datapath_Binding", { _uuid: `leaf${n}`, tunnel_key: 20 })
    .add(
      `${zone}.sb`,
      "Port_Binding",
      { ...binding, type: "patch" },
      { logical_port: host, datapath: `leaf${n}`, tunnel_key: 1, chassis: `gw${n}` },
    )
    .add("ic.sb", "Port_Binding", {
      logical_port: down,
      transit_switch: "ts1",
      availability_zone: zone,
      tunnel_key: binding.tunnel_key,
      address: "unknown",
      gateway: chassis ?? "",
    });
}
