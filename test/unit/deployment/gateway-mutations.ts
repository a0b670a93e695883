/** Changes to the gateways of az1's transit port in a `DeploymentFixture`. */
import { formatGatewayDrainOption } from "#core/model/index";
import { TRANSIT_SWITCH_PORT_OPTION } from "#core/schema/keys/index";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";

/** Adds a chassis to az1. A `registered` chassis is an interconnection gateway that is also in IC-SB and az2. */
export const addChassis =
  (name: string, kind: "registered" | "unregistered" | "hypervisor"): FixtureMutation =>
  (fixture) => {
    const encap = { _uuid: name, type: "geneve", ip: `10.255.1.${name.at(-1)}` };
    const config = { "is-interconn": String(kind !== "hypervisor") };
    fixture
      .add("az1.sb", "Encap", { ...encap, chassis_name: name })
      .add("az1.sb", "Chassis", { name, encaps: [name], other_config: config });
    if (kind !== "registered") return;
    fixture
      .add("az2.sb", "Encap", { ...encap, chassis_name: name })
      .add("az2.sb", "Chassis", { name, encaps: [name], other_config: { "is-remote": "true" } })
      .add("ic.sb", "Encap", { ...encap, gateway_name: name })
      .add("ic.sb", "Gateway", { name, availability_zone: "az1", encaps: [name] });
  };

/** Sets the encapsulation type of a registered chassis in all databases. */
export const setEncapType =
  (name: string, type: string): FixtureMutation =>
  (fixture) => {
    for (const database of ["az1.sb", "ic.sb", "az2.sb"] as const)
      fixture.set(database, "Encap", name, { type });
  };

/** Assigns chassis to az1's transit port, highest priority first. */
export const assign =
  (...names: string[]): FixtureMutation =>
  (fixture) =>
    fixture
      .add(
        "az1.nb",
        "Gateway_Chassis",
        ...names.map((name, i) => ({ name, chassis_name: name, priority: 9 - i })),
      )
      .set("az1.nb", "Logical_Router_Port", "lr1-ts1", { gateway_chassis: names });

export const assignGroup: FixtureMutation = (fixture) =>
  fixture
    .add("az1.nb", "HA_Chassis", ...["gw1", "gw3"].map((name) => ({ _uuid: name, chassis_name: name })))
    .add("az1.nb", "HA_Chassis_Group", { name: "group1", ha_chassis: ["gw1", "gw3"] })
    .set("az1.nb", "Logical_Router_Port", "lr1-ts1", { ha_chassis_group: "group1" });

/** Adds an HA chassis group to SB, as ovn-northd does. `hosts` run the VMs behind its router. */
export const addSbGroup =
  (hosts: string[], name = "lr1-ts1"): FixtureMutation =>
  (fixture) =>
    fixture.add("az1.sb", "HA_Chassis_Group", { name, ref_chassis: hosts });

/** Gives the port's gateways a BFD session with a hypervisor, whether `assign` or `assignGroup` sets them. */
export const addBfdPeer: FixtureMutation = (fixture) => {
  addChassis("hv8", "hypervisor")(fixture);
  for (const name of ["lr1-ts1", "group1"]) addSbGroup(["hv8"], name)(fixture);
};

export const drain =
  (name: string): FixtureMutation =>
  (fixture) =>
    fixture.set("az1.nb", "NB_Global", "az1", { options: { [formatGatewayDrainOption(name)]: "true" } });

export const bind =
  (chassis: string | null): FixtureMutation =>
  (fixture) =>
    fixture.set("az1.sb", "Port_Binding", "cr-lr1-ts1", { chassis });

export const publish: FixtureMutation = (fixture) =>
  fixture.set("ic.sb", "Port_Binding", "ts1-az1", { gateway: "gw3" });

export const unbindInAz2: FixtureMutation = (fixture) =>
  fixture.set("az2.sb", "Port_Binding", "ts1-az1", { chassis: null });

export const pinRouter: FixtureMutation = (fixture) =>
  fixture.set("az1.nb", "Logical_Router", "lr1", { options: { chassis: "gw1" } });

/** Declares az1's transit port in IC-NB, like `tsp-add`. */
export const declarePort =
  (chassis: string): FixtureMutation =>
  (fixture) => {
    const options = { [TRANSIT_SWITCH_PORT_OPTION.name]: "ts1-az1", "requested-chassis": chassis };
    fixture
      .set("az1.nb", "Logical_Switch_Port", "ts1-az1", { options })
      .set("az2.nb", "Logical_Switch_Port", "ts1-az1", { options })
      .add("ic.nb", "Transit_Switch_Port", {
        name: "ts1-az1",
        type: "router",
        peer: "lr1-ts1",
        chassis,
        addresses: ["aa:aa:aa:aa:aa:01 169.254.100.1/24"],
      })
      .set("ic.nb", "Transit_Switch", "ts1", { ports: ["ts1-az1"] });
  };

/** Adds the transit router port tr1-a on gw1. */
export const addTransitRouterPort: FixtureMutation = (fixture) =>
  fixture
    .add("ic.nb", "Transit_Router_Port", { name: "tr1-a", chassis: "gw1" })
    .add("ic.nb", "Transit_Router", { name: "tr1", ports: ["tr1-a"] })
    .add("ic.sb", "Port_Binding", {
      logical_port: "tr1-a",
      type: "transit-router-port",
      availability_zone: "az1",
      tunnel_key: 7,
    });
