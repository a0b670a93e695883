/** The security group that each tenant network has in the benchmarks. */
import { OvsdbClient } from "ovsdb-client-ts";
import { nb } from "#core/schema/nb";

/** Returns ACLs that admit the group's own members, and pings and HTTPS from the other networks. */
export function listSecurityGroupAcls(group: string) {
  const allow = (match: string) =>
    ({
      direction: "to-lport",
      priority: 1002,
      match: `outport == @${group} && ${match}`,
      action: "allow-related",
    }) as const;
  return [
    { direction: "from-lport", priority: 1002, match: `inport == @${group} && ip4`, action: "allow-related" },
    allow(`ip4.src == $${group}_ip4`),
    allow("ip4.src == 10.0.0.0/8 && icmp4"),
    allow("ip4.src == 10.0.0.0/8 && tcp.dst == 443"),
    { direction: "to-lport", priority: 1001, match: `outport == @${group} && ip`, action: "drop" },
  ] as const;
}

/** Puts the VMs of each switch in a zone's NB into a security group of their own. */
export async function addSecurityGroups(remotes: string): Promise<void> {
  const client = await OvsdbClient.connect({ remotes, schema: nb });
  try {
    const replica = await client.replica({ Logical_Switch: {}, Logical_Switch_Port: {} }).synced();
    const switchPorts = replica.table("Logical_Switch_Port");
    await replica.transact((transaction) => {
      for (const network of replica.table("Logical_Switch")) {
        const ports = [...network.ports].filter((uuid) => switchPorts.get(uuid)?.type === "");
        if (ports.length === 0) continue;
        const name = `sg_${network.name.replaceAll("-", "_")}`;
        const acls = listSecurityGroupAcls(name).map((acl) => transaction.insert("ACL", acl));
        transaction.insert("Port_Group", { name, ports, acls });
      }
    });
  } finally {
    await client.close();
  }
}
