import {
  ATTACHED_TOPOLOGY,
  CREATE_REMOTE_ZONE,
  createRemoteRoute,
  createRemoteRow,
  gatewayCommands,
  STATIC_ROUTE_TOPOLOGY,
} from "#test/harness/lab/topology";
import type { Scenario } from "./scenario.ts";

export const ZONE_SCENARIOS: readonly Scenario[] = [
  { rule: "zones", name: "registers each zone", steps: [[]] },
  {
    rule: "zones",
    name: "renames a zone that has rows",
    since: "25.03",
    steps: [
      ...ATTACHED_TOPOLOGY,
      ["az1 set NB_Global . name=zone1"],
      ["az1 lr-route-add lr1 172.16.0.0/16 10.0.1.9"],
    ],
  },
  {
    rule: "zones",
    name: "registers again after the zone's row is deleted",
    steps: [[], ["ic.sb destroy Availability_Zone az1"]],
  },
  {
    rule: "zones",
    name: "reclaims a gateway that was assigned to another zone",
    steps: [
      ...ATTACHED_TOPOLOGY,
      ["ic.sb set Gateway gw1 availability_zone={ic.sb Availability_Zone name=az2}"],
    ],
  },
  {
    rule: "zones",
    name: "reclaims a port that was assigned to another zone",
    steps: [
      ...ATTACHED_TOPOLOGY,
      ["ic.sb set Port_Binding ts1-lr1 availability_zone={ic.sb Availability_Zone name=az2}"],
    ],
  },
  {
    rule: "zones",
    name: "renames a newly registered zone",
    since: "25.03",
    steps: [["az1 set NB_Global . name=zone1"]],
  },
  {
    rule: "zones",
    name: "handles unusual names and names that are prefixes of each other",
    since: "25.03",
    steps: [
      ...STATIC_ROUTE_TOPOLOGY,
      ["az1 set NB_Global . name=az22"],
      [`az1 set NB_Global . 'name="a zone, with \\"quotes\\" and ünïcode"'`],
      [`az1 set NB_Global . 'name=" "'`],
    ],
  },
  {
    rule: "zones",
    name: "keeps the rows of a zone without a controller",
    differs: ["no-router-id"],
    steps: [
      ...ATTACHED_TOPOLOGY,
      CREATE_REMOTE_ZONE,
      [
        createRemoteRow(
          "Port_Binding",
          `logical_port=p9 transit_switch=ts1 tunnel_key=900 'address="AA:AA:aa:aa:99:09 169.254.100.9/24"'`,
        ),
        createRemoteRow("Port_Binding", "logical_port=p99 transit_switch=gone tunnel_key=900"),
        "ic.sb --id=@e create Encap type=geneve ip=10.255.0.9 gateway_name=gw9",
        createRemoteRow("Gateway", "name=gw9 encaps=@e"),
        createRemoteRoute("ip_prefix=10.90.0.0/16 nexthop=169.254.100.9 origin=static"),
      ],
      ["ic.sb set Port_Binding {ic.sb Port_Binding logical_port=p9} gateway=gw9 tunnel_key=901"],
      ['ic.sb set Port_Binding {ic.sb Port_Binding logical_port=p9} gateway=nowhere address=""'],
      ['ic.sb set Port_Binding {ic.sb Port_Binding logical_port=p9} gateway="" address=unknown'],
      ["ic.sb destroy Gateway gw9", "ic.sb destroy Port_Binding {ic.sb Port_Binding logical_port=p9}"],
    ],
  },
  {
    rule: "zones",
    name: "handles remote ports with an invalid address or a name that starts with cr-",
    steps: [
      ...ATTACHED_TOPOLOGY,
      CREATE_REMOTE_ZONE,
      [createRemoteRow("Port_Binding", "logical_port=p9 transit_switch=ts1 tunnel_key=900 address=nonsense")],
      [createRemoteRow("Port_Binding", "logical_port=cr-east transit_switch=ts1 tunnel_key=901")],
    ],
  },
];

export const GATEWAY_SCENARIOS: readonly Scenario[] = [
  {
    rule: "gateways",
    name: "creates a remote chassis in the other zone",
    steps: [gatewayCommands("az1", "gw1", "10.255.0.1")],
  },
  {
    rule: "gateways",
    name: "creates remote chassis for loopback, multicast and duplicate encap IPs",
    steps: [
      [...gatewayCommands("az1", "gw1", "127.0.0.1"), ...gatewayCommands("az2", "gw2", "127.0.0.2")],
      gatewayCommands("az2", "gw3", "224.0.0.9"),
      ["az1.sb chassis-add hv1 geneve 10.255.1.1", ...gatewayCommands("az2", "gw4", "10.255.1.1", "vxlan")],
    ],
  },
  {
    rule: "gateways",
    name: "handles gateways in several zones",
    steps: [
      [
        ...gatewayCommands("az1", "gw1", "10.255.0.1"),
        ...gatewayCommands("az1", "gw3", "10.255.0.3"),
        ...gatewayCommands("az2", "gw2", "10.255.0.2"),
      ],
    ],
  },
  {
    rule: "gateways",
    name: "ignores a chassis without is-interconn",
    steps: [["az1.sb chassis-add hv1 geneve 10.255.1.1"], ["az1.sb set Chassis hv1 hostname=hv1"]],
  },
  {
    rule: "gateways",
    name: "follows changes of is-interconn",
    steps: [
      ["az1.sb chassis-add gw1 geneve 10.255.0.1"],
      ["az1.sb set Chassis gw1 other_config:is-interconn=true"],
      ["az1.sb set Chassis gw1 other_config:is-interconn=false"],
      ["az1.sb set Chassis gw1 other_config:is-interconn=true"],
      ["az1.sb remove Chassis gw1 other_config is-interconn"],
    ],
  },
  {
    rule: "gateways",
    name: "propagates hostname and encap changes",
    steps: [
      gatewayCommands("az1", "gw1", "10.255.0.1"),
      ["az1.sb set Chassis gw1 hostname=host1"],
      ["az1.sb set Encap {az1.sb Encap chassis_name=gw1} options:csum=false"],
      ["az1.sb set Encap {az1.sb Encap chassis_name=gw1} options:dst_port=6082"],
    ],
  },
  {
    rule: "gateways",
    name: "handles several encaps",
    steps: [
      [
        "az1.sb chassis-add gw1 geneve,vxlan 10.255.0.1",
        "az1.sb set Chassis gw1 other_config:is-interconn=true",
      ],
      ["az1.sb destroy Encap {az1.sb Encap type=vxlan}"],
    ],
  },
  {
    rule: "gateways",
    name: "handles a gateway recreated with another IP",
    steps: [
      gatewayCommands("az1", "gw1", "10.255.0.1"),
      ["az1.sb chassis-del gw1"],
      gatewayCommands("az1", "gw1", "10.255.0.7"),
    ],
  },
  {
    rule: "gateways",
    name: "deletes the gateway with its chassis",
    steps: [
      [...gatewayCommands("az1", "gw1", "10.255.0.1"), ...gatewayCommands("az2", "gw2", "10.255.0.2")],
      ["az1.sb chassis-del gw1"],
    ],
  },
  {
    rule: "gateways",
    name: "recreates a deleted remote chassis",
    steps: [gatewayCommands("az1", "gw1", "10.255.0.1"), ["az2.sb chassis-del gw1"]],
  },
  {
    rule: "gateways",
    name: "recreates a deleted IC-SB gateway",
    steps: [gatewayCommands("az1", "gw1", "10.255.0.1"), ["ic.sb destroy Gateway gw1"]],
  },
  {
    rule: "gateways",
    name: "deletes a remote chassis without a gateway",
    steps: [
      ["az1.sb chassis-add stray geneve 10.255.9.9", "az1.sb set Chassis stray other_config:is-remote=true"],
    ],
  },
  {
    rule: "gateways",
    name: "keeps other clients' keys in a remote chassis",
    steps: [
      gatewayCommands("az1", "gw1", "10.255.0.1"),
      ["az2.sb set Chassis gw1 other_config:mine=1"],
      ["az1.sb set Chassis gw1 hostname=host1 other_config:theirs=2"],
    ],
  },
  {
    rule: "gateways",
    name: "handles a local gateway marked is-remote",
    steps: [
      gatewayCommands("az1", "gw1", "10.255.0.1"),
      ["az1.sb set Chassis gw1 other_config:is-remote=true"],
    ],
  },
  {
    rule: "gateways",
    name: "handles non-canonical boolean values",
    steps: [
      [
        "az1.sb chassis-add gw1 geneve 10.255.0.1",
        "az1.sb set Chassis gw1 other_config:is-interconn=TRUE",
        "az2.sb chassis-add stray geneve 10.255.0.9",
        "az2.sb set Chassis stray other_config:is-remote=TRUE",
      ],
      ["az1.sb set Chassis gw1 other_config:is-interconn=1"],
    ],
  },
  {
    rule: "gateways",
    name: "propagates added and modified encaps",
    steps: [
      ["az1.sb chassis-add gw1 geneve fd99::1", "az1.sb set Chassis gw1 other_config:is-interconn=true"],
      [
        "az1.sb --id=@e create Encap type=vxlan ip=10.255.0.1 chassis_name=gw1",
        "az1.sb add Chassis gw1 encaps @e",
        "az1.sb set Chassis gw1 transport_zones=tz1 external_ids:mine=1",
      ],
      ["az1.sb set Encap {az1.sb Encap type=vxlan} ip=10.255.0.11"],
    ],
  },
  {
    rule: "gateways",
    name: "restores a modified remote chassis",
    steps: [
      gatewayCommands("az1", "gw1", "10.255.0.1"),
      [
        "az2.sb set Chassis gw1 hostname=wrong",
        "az2.sb set Encap {az2.sb Encap chassis_name=gw1} options:csum=false",
      ],
      ["az2.sb set Encap {az2.sb Encap chassis_name=gw1} ip=10.255.9.9"],
    ],
  },
  {
    rule: "gateways",
    name: "restores modified IC-SB gateway rows",
    steps: [
      gatewayCommands("az1", "gw1", "10.255.0.1"),
      [
        "ic.sb set Gateway gw1 hostname=wrong external_ids:mine=1",
        "ic.sb set Encap {ic.sb Encap gateway_name=gw1} options:csum=false",
      ],
      ["ic.sb set Encap {ic.sb Encap gateway_name=gw1} ip=10.255.9.9"],
    ],
  },
];
