/** The settings of a hub on which the effect of a gateway move can depend. */

import type { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { setEncapType } from "#test/unit/deployment/gateway-mutations";
import type { HubRouter } from "./hub-fixture.ts";

export const GATEWAYS = ["gw1", "gw3", "gw4"];

export type Picker = <T>(...values: T[]) => T;

export interface Layout {
  /** The rules of tenant I's router in az1, whose network is 10.I.1.0/24. */
  readonly rules?: (i: number, pick: Picker) => Partial<HubRouter>;
  readonly mutate?: (fixture: DeploymentFixture, pick: Picker) => unknown;
  readonly regressionSeeds?: readonly number[];
}

function configure(fixture: DeploymentFixture, name: string, config: Record<string, string>): void {
  fixture.set("az1.sb", "Chassis", name, { other_config: { "is-interconn": "true", ...config } });
}

function addVxlan(fixture: DeploymentFixture, name: string, zone: 1 | 2): void {
  const encap = { _uuid: `${name}-vxlan`, type: "vxlan", ip: `10.254.${zone}.${name.at(-1)}` };
  const encaps = [name, encap._uuid];
  for (const sb of ["az1.sb", "az2.sb"] as const)
    fixture.add(sb, "Encap", { ...encap, chassis_name: name }).set(sb, "Chassis", name, { encaps });
  fixture.add("ic.sb", "Encap", { ...encap, gateway_name: name }).set("ic.sb", "Gateway", name, { encaps });
}

export const LAYOUTS: Record<string, Layout> = {
  "VMs on the gateways": {},
  NAT: {
    rules: (i, pick) => ({
      nat: [
        {
          external_ip: `169.254.1.${100 + i}`,
          ...pick(
            { type: "snat", logical_ip: `10.${i}.1.0/24` },
            { type: "dnat_and_snat", logical_ip: `10.${i}.1.10` },
          ),
        },
      ],
    }),
  },
  "stateful ACLs": {
    rules: (_, pick) => ({
      acls: [
        { direction: "from-lport", priority: 2, match: "ip4", action: "allow-related" },
        { direction: "to-lport", priority: 1, match: pick("ip4", "udp"), action: "drop" },
      ],
    }),
  },
  "load balancers": {
    rules: (i) => ({
      load_balancer: [{ name: `lb${i}`, vips: { [`10.${i}.1.80:80`]: `10.${i}.1.10:81,10.${i}.2.10:81` } }],
    }),
  },
  "packet marks": {
    rules: () => ({ policies: [{ priority: 1, match: "ip4", action: "allow", options: { pkt_mark: "1" } }] }),
    mutate: (fixture, pick) => configure(fixture, pick(...GATEWAYS), { "datapath-type": "netdev" }),
  },
  "bridged redirection": { rules: () => ({ transitOptions: { "redirect-type": "bridged" } }) },
  "ACLs at the router ports": {
    rules: () => ({
      acls: [{ direction: "from-lport", priority: 1, match: "ip4", action: "allow-related" }],
    }),
    mutate: (fixture) =>
      fixture.set("az1.nb", "Logical_Switch_Port", "r1-1-s0", {
        options: { "router-port": "r1-1-p0", enable_router_port_acl: "true" },
      }),
  },
  "bridge mappings": {
    rules: () => ({ hasUplink: true, static_routes: [{ ip_prefix: "10.9.0.0/16", nexthop: "192.0.2.254" }] }),
    mutate: (fixture, pick) => configure(fixture, pick(...GATEWAYS), { "ovn-bridge-mappings": "other:br0" }),
  },
  "transport zones": {
    mutate: (fixture, pick) => {
      fixture.set("az1.sb", "Chassis", "gw2", { transport_zones: ["a", "b"] });
      for (const name of [...GATEWAYS, "hv5"])
        fixture.set("az1.sb", "Chassis", name, { transport_zones: pick(["a"], ["b"], ["a", "b"]) });
    },
  },
  "mixed encapsulations": {
    // Only some of the paths between two routers use a moved port.
    regressionSeeds: [309],
    mutate: (fixture, pick) => {
      setEncapType("gw3", "vxlan")(fixture);
      addVxlan(fixture, "gw2", 2);
      addVxlan(fixture, pick("gw1", "gw4"), 1);
    },
  },
  "missing tunnels": {
    mutate: (fixture, pick) =>
      fixture.set(pick("az1.sb", "az2.sb"), "Encap", "gw4", { ip: pick("10.255.1.99", "fd00::4") }),
  },
};
