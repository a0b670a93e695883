/** Changes to the gateways of az1's transit port in a `DeploymentFixture`. */
import { formatGatewayDrainOption } from "#core/model/index";
import type { DeploymentFixture } from "../analysis/doctor/deployment-fixture.ts";

export type Mutation = (fixture: DeploymentFixture) => unknown;

/** Adds a chassis to az1. A `registered` chassis is an interconnection gateway that is also in IC-SB and az2. */
export const addChassis =
  (name: string, kind: "registered" | "unregistered" | "hypervisor"): Mutation =>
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
  (name: string, type: string): Mutation =>
  (fixture) => {
    for (const database of ["az1.sb", "ic.sb", "az2.sb"] as const)
      fixture.set(database, "Encap", name, { type });
  };

/** Assigns chassis to az1's transit port, highest priority first. */
export const assign =
  (...names: string[]): Mutation =>
  (fixture) =>
    fixture
      .add(
        "az1.nb",
        "Gateway_Chassis",
        ...names.map((name, i) => ({ name, chassis_name: name, priority: 9 - i })),
      )
      .set("az1.nb", "Logical_Router_Port", "lr1-ts1", { gateway_chassis: names });

export const assignGroup: Mutation = (fixture) =>
  fixture
    .add("az1.nb", "HA_Chassis", ...["gw1", "gw3"].map((name) => ({ _uuid: name, chassis_name: name })))
    .add("az1.nb", "HA_Chassis_Group", { name: "group1", ha_chassis: ["gw1", "gw3"] })
    .set("az1.nb", "Logical_Router_Port", "lr1-ts1", { ha_chassis_group: "group1" });

export const drain =
  (name: string): Mutation =>
  (fixture) =>
    fixture.set("az1.nb", "NB_Global", "az1", { options: { [formatGatewayDrainOption(name)]: "true" } });

export const bind =
  (chassis: string | null): Mutation =>
  (fixture) =>
    fixture.set("az1.sb", "Port_Binding", "cr-lr1-ts1", { chassis });

export const publish: Mutation = (fixture) =>
  fixture.set("ic.sb", "Port_Binding", "ts1-az1", { gateway: "gw3" });

export const unbindInAz2: Mutation = (fixture) =>
  fixture.set("az2.sb", "Port_Binding", "ts1-az1", { chassis: null });

export const pinRouter: Mutation = (fixture) =>
  fixture.set("az1.nb", "Logical_Router", "lr1", { options: { chassis: "gw1" } });
