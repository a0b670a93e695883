/** Scenarios of zones and gateways. */
import {
  ATTACHED_TOPOLOGY,
  CREATE_REMOTE_ZONE,
  createRemoteRoute,
  createRemoteRow,
  gatewayCommands,
  STATIC_ROUTE_TOPOLOGY,
} from "#test/harness/lab/topology";
import type { Scenario } from "./scenario.ts";
import { NEWER_RELEASES } from "./scenario.ts";

export const ZONE_SCENARIOS: readonly Scenario[] = [
  { rule: "§1 zones", name: "are registered", steps: [[]] },
  {
    rule: "§1 zones",
    name: "are renamed with all they have",
    steps: [
      ...ATTACHED_TOPOLOGY,
      ["az1 set NB_Global . name=zone1"],
      ["az1 lr-route-add lr1 172.16.0.0/16 10.0.1.9"],
    ],
    differs: { "23.03.1": "zone-renamed" },
  },
  {
    rule: "§1 zones",
    name: "lose their name, and get it back",
    steps: [...ATTACHED_TOPOLOGY, ['az1 set NB_Global . name=""'], ["az1 set NB_Global . name=az1"]],
    differs: { "23.03.1": "zone-name-cleared", "26.03.1": "zone-name-cleared" },
  },
  {
    rule: "§1 zones",
    name: "are registered again when somebody deletes their row",
    steps: [[], ["ic.sb destroy Availability_Zone az1"]],
  },
  {
    rule: "§1 zones",
    name: "get their name back when somebody renames their row",
    steps: [
      ...ATTACHED_TOPOLOGY,
      ["ic.sb set Availability_Zone az1 name=az9"],
      ["az1 lr-route-add lr1 172.16.0.0/16 10.0.1.9"],
    ],
    differs: { "23.03.1": "renamed-by-others", "26.03.1": "renamed-by-others" },
  },
  {
    rule: "§1 zones",
    name: "get their gateway back when somebody gives it to another zone",
    steps: [
      ...ATTACHED_TOPOLOGY,
      ["ic.sb set Gateway gw1 availability_zone={ic.sb Availability_Zone name=az2}"],
    ],
  },
  {
    rule: "§1 zones",
    name: "get their port back when somebody gives it to another zone",
    steps: [
      ...ATTACHED_TOPOLOGY,
      ["ic.sb set Port_Binding ts1-lr1 availability_zone={ic.sb Availability_Zone name=az2}"],
    ],
  },
  {
    rule: "§1 zones",
    name: "are renamed as soon as they are there",
    releases: NEWER_RELEASES,
    steps: [["az1 set NB_Global . name=zone1"]],
  },
  {
    rule: "§1 zones",
    name: "have odd names, and names that contain each other",
    releases: NEWER_RELEASES,
    steps: [
      ...STATIC_ROUTE_TOPOLOGY,
      ["az1 set NB_Global . name=az22"],
      [`az1 set NB_Global . 'name="a zone, with \\"quotes\\" and ünïcode"'`],
      [`az1 set NB_Global . 'name=" "'`],
    ],
  },
  {
    rule: "§1 zones",
    name: "in which no controller runs keep what they have",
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
    rule: "§1 zones",
    name: "publish ports with an invalid address or a name that starts with cr-",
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
    rule: "§2 gateways",
    name: "are known on both sides",
    steps: [gatewayCommands("az1", "gw1", "10.255.0.1")],
  },
  {
    rule: "§2 gateways",
    name: "with a loopback, multicast or duplicate encap IP become remote chassis",
    steps: [
      [...gatewayCommands("az1", "gw1", "127.0.0.1"), ...gatewayCommands("az2", "gw2", "127.0.0.2")],
      gatewayCommands("az2", "gw3", "224.0.0.9"),
      ["az1.sb chassis-add hv1 geneve 10.255.1.1", ...gatewayCommands("az2", "gw4", "10.255.1.1", "vxlan")],
    ],
  },
  {
    rule: "§2 gateways",
    name: "of several zones",
    steps: [
      [
        ...gatewayCommands("az1", "gw1", "10.255.0.1"),
        ...gatewayCommands("az1", "gw3", "10.255.0.3"),
        ...gatewayCommands("az2", "gw2", "10.255.0.2"),
      ],
    ],
  },
  {
    rule: "§2 gateways",
    name: "an ordinary chassis is none",
    steps: [["az1.sb chassis-add hv1 geneve 10.255.1.1"], ["az1.sb set Chassis hv1 hostname=hv1"]],
  },
  {
    rule: "§2 gateways",
    name: "a chassis becomes one and ceases to be one",
    steps: [
      ["az1.sb chassis-add gw1 geneve 10.255.0.1"],
      ["az1.sb set Chassis gw1 other_config:is-interconn=true"],
      ["az1.sb set Chassis gw1 other_config:is-interconn=false"],
      ["az1.sb set Chassis gw1 other_config:is-interconn=true"],
      ["az1.sb remove Chassis gw1 other_config is-interconn"],
    ],
  },
  {
    rule: "§2 gateways",
    name: "hostname and encapsulation follow",
    steps: [
      gatewayCommands("az1", "gw1", "10.255.0.1"),
      ["az1.sb set Chassis gw1 hostname=host1"],
      ["az1.sb set Encap {az1.sb Encap chassis_name=gw1} options:csum=false"],
      ["az1.sb set Encap {az1.sb Encap chassis_name=gw1} options:dst_port=6082"],
    ],
  },
  {
    rule: "§2 gateways",
    name: "of several encapsulations",
    steps: [
      [
        "az1.sb chassis-add gw1 geneve,vxlan 10.255.0.1",
        "az1.sb set Chassis gw1 other_config:is-interconn=true",
      ],
      ["az1.sb destroy Encap {az1.sb Encap type=vxlan}"],
    ],
  },
  {
    rule: "§2 gateways",
    name: "move to another address",
    steps: [
      gatewayCommands("az1", "gw1", "10.255.0.1"),
      ["az1.sb chassis-del gw1"],
      gatewayCommands("az1", "gw1", "10.255.0.7"),
    ],
  },
  {
    rule: "§2 gateways",
    name: "go",
    steps: [
      [...gatewayCommands("az1", "gw1", "10.255.0.1"), ...gatewayCommands("az2", "gw2", "10.255.0.2")],
      ["az1.sb chassis-del gw1"],
    ],
  },
  {
    rule: "§2 gateways",
    name: "the remote chassis comes back when it is deleted",
    steps: [gatewayCommands("az1", "gw1", "10.255.0.1"), ["az2.sb chassis-del gw1"]],
  },
  {
    rule: "§2 gateways",
    name: "the global row comes back when it is deleted",
    steps: [gatewayCommands("az1", "gw1", "10.255.0.1"), ["ic.sb destroy Gateway gw1"]],
  },
  {
    rule: "§2 gateways",
    name: "a remote chassis without a gateway goes",
    steps: [
      ["az1.sb chassis-add stray geneve 10.255.9.9", "az1.sb set Chassis stray other_config:is-remote=true"],
    ],
  },
  {
    rule: "§2 gateways",
    name: "keys of others stay in a remote chassis",
    steps: [
      gatewayCommands("az1", "gw1", "10.255.0.1"),
      ["az2.sb set Chassis gw1 other_config:mine=1"],
      ["az1.sb set Chassis gw1 hostname=host1 other_config:theirs=2"],
    ],
  },
  {
    rule: "§2 gateways",
    name: "are gateways of this zone though somebody calls them remote",
    steps: [
      gatewayCommands("az1", "gw1", "10.255.0.1"),
      ["az1.sb set Chassis gw1 other_config:is-remote=true"],
    ],
  },
  {
    rule: "§2 gateways",
    name: "values that are nearly true",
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
    rule: "§2 gateways",
    name: "one name in both zones",
    steps: [
      [...gatewayCommands("az1", "gw1", "10.255.0.1"), ...gatewayCommands("az2", "gw2", "10.255.0.2")],
      ["az2.sb chassis-add gwx geneve 10.255.0.7"],
      gatewayCommands("az1", "gwx", "10.255.0.8"),
      ["az1.sb chassis-del gwx"],
    ],
  },
  {
    rule: "§2 gateways",
    name: "get and lose encapsulations",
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
    rule: "§2 gateways",
    name: "what somebody changes in a remote chassis is put right",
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
    rule: "§2 gateways",
    name: "what somebody changes in the global rows is put right",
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
