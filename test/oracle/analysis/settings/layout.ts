/** A zone with a row of each table that `trace` reads, and with the features that the settings modify. */
import type { PacketDeployment } from "#test/harness/packets/packet-oracle";
import {
  createHost,
  localnetCommands,
  networkCommands,
  twoZoneDeployment,
} from "#test/harness/packets/topology";

/** Connects a router to a switch. The router port is named `ROUTER-SWITCH`. */
function linkCommands(router: string, ls: string, macAndNetworks: string): string[] {
  return [
    `lrp-add ${router} ${router}-${ls} ${macAndNetworks}`,
    `lsp-add ${ls} ${ls}-${router}`,
    `set Logical_Switch_Port ${ls}-${router} type=router addresses=router options:router-port=${router}-${ls}`,
  ];
}

/** Adds a gateway router behind `lrN`, with ECMP routes, network 4 and the floating IP 10.N.7.1. */
function gatewayRouterCommands(n: number): string[] {
  const { name, mac, addresses, gatewayMac } = createHost(n, 4, 1);
  return [
    "lr-add edge",
    `set Logical_Router edge options:chassis=az${n}-gw1`,
    "ls-add join",
    "ls-add inner",
    ...linkCommands(`lr${n}`, "join", `02:00:02:0${n}:00:01 100.64.${n}.1/24`),
    ...linkCommands("edge", "join", `02:00:02:0${n}:00:02 100.64.${n}.2/24 100.64.${n}.3/24`),
    ...linkCommands("edge", "inner", `${gatewayMac} 10.${n}.4.1/24`),
    `lsp-add inner ${name}`,
    `lsp-set-addresses ${name} '${mac} ${addresses.join(" ")}'`,
    `lr-route-add edge 0.0.0.0/0 100.64.${n}.1`,
    `--ecmp lr-route-add lr${n} 10.${n}.7.0/24 100.64.${n}.2`,
    `--ecmp lr-route-add lr${n} 10.${n}.7.0/24 100.64.${n}.3`,
    `lr-nat-add edge dnat_and_snat 10.${n}.7.1 10.${n}.4.10`,
    `lb-add edge 10.${n}.7.2:80 10.${n}.4.10:8080`,
    "lr-lb-add edge edge",
  ];
}

function translationCommands(n: number): string[] {
  return [
    `lr-nat-add lr${n} dnat_and_snat 169.254.1.5${n} 10.${n}.2.10`,
    `lr-nat-add lr${n} dnat_and_snat fd99:1::5${n} fd00:${n}:2::10`,
    `--stateless lr-nat-add lr${n} dnat_and_snat 10.${n}.8.5 10.${n}.3.10`,
    `lr-nat-add lr${n} snat 169.254.1.6${n} 10.${n}.5.0/24`,
    `lb-add router 10.${n}.8.1:80 10.${n}.1.10:8080`,
    `set Load_Balancer router 'vips:"10.${n}.8.4:80"=""'`,
    `lr-lb-add lr${n} router`,
    `lr-route-add lr${n} 10.${3 - n}.8.0/24 169.254.1.${3 - n}`,
    `lb-add switch 10.${n}.8.2:80 10.${3 - n}.1.10:8080`,
    `ls-lb-add ls${n}-1 switch`,
    `lb-add checked 10.${n}.8.3:80 10.${n}.9.10:80`,
    `--id=@check create Load_Balancer_Health_Check 'vip="10.${n}.8.3:80"'`,
    `set Load_Balancer checked health_check=@check 'ip_port_mappings:10.${n}.9.10="vm${n}-9:10.${n}.9.2"'`,
    `lr-lb-add lr${n} checked`,
  ];
}

function ruleCommands(n: number): string[] {
  return [
    "set NB_Global . options:ignore_chassis_features=true",
    "create Address_Set name=zones addresses=10.0.0.0/8",
    `pg-add vms vm${n}-1`,
    `acl-add ls${n}-1 from-lport 100 ip allow-related`,
    `acl-add ls${n}-1 to-lport 100 ip allow-related`,
    `qos-add ls${n}-1 from-lport 1 ip dscp=10`,
    `acl-add vms to-lport 200 'outport == @vms && udp.dst == 23' drop`,
    `lr-policy-add lr${n} 10 'ip4.src == $zones' allow`,
    `--bfd lr-route-add lr${n} 192.0.2.0/24 10.${n}.9.10 lr${n}-ls${n}-9`,
    `set Logical_Router_Port lr${n}-ts1 options:gateway_mtu=1400`,
    `lsp-set-addresses vm${n}-2 '${createHost(n, 2, 2).mac} 10.${n}.2.10 fd00:${n}:2::10' unknown`,
    "ha-chassis-group-add group",
    `ha-chassis-group-add-chassis group az${n}-gw1 1`,
    ...["external", "l2gateway"].flatMap((type, i) => [
      `lsp-add ls${n}-9 ${type}`,
      `set Logical_Switch_Port ${type} type=${type} 'addresses="02:00:03:0${n}:00:0${i} 10.${n}.9.2${i}"'`,
    ]),
  ];
}

/** Extends zone `n` of `twoZoneDeployment`. */
function layoutCommands(n: number): string[] {
  return [
    ...[2, 3, 9].flatMap((k) => networkCommands(n, k)),
    ...localnetCommands(n),
    ...[gatewayRouterCommands, translationCommands, ruleCommands]
      .flatMap((list) => list(n))
      .map((command) => `az${n} ${command}`),
  ];
}

export const SETTINGS_DEPLOYMENT: PacketDeployment = twoZoneDeployment(
  [1, 2].flatMap(layoutCommands),
  [1, 2].flatMap((n) => [2, 3, 4].map((k) => createHost(n, k, 2))),
);
