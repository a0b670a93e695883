/** Helpers for the doctor test cases. Each case mutates a healthy two-zone deployment. */
import { labelToUuid } from "#test/harness/memory/fixture-database";
import type { DeploymentFixture } from "../deployment-fixture.ts";

export type FixtureMutation = (fixture: DeploymentFixture) => unknown;

/**
 * A test case. It consists of a check code, a mutation that triggers the check, and the expected fixes. It
 * also includes a similar mutation that must not trigger the check.
 */
export type CheckCase = readonly [
  code: string,
  wrong: FixtureMutation,
  fix: readonly string[],
  almost: FixtureMutation,
];

/** A mutation that does nothing. It is used by test cases that have no similar healthy configuration. */
export const noChange: FixtureMutation = () => {};

/** Returns the UUID of a row in az1's NB. */
export const nbUuid = (table: string, name: string) => labelToUuid("nb", table, name);

/** Sets NB_Global options in az1. */
export const setZoneOptions = (more: object) => (fixture: DeploymentFixture) =>
  fixture.set("az1.nb", "NB_Global", "az1", { options: more });

/** Sets options on the router port that connects az1 to the transit switch. */
export const setPortOptions = (more: object) => (fixture: DeploymentFixture) =>
  fixture.set("az1.nb", "Logical_Router_Port", "lr1-ts1", { options: more });

/** Registers a port of az2 on ts2, another tenant's transit switch, which reuses the subnet of ts1. */
export const addOtherTenantPort = (address: string) => (fixture: DeploymentFixture) =>
  fixture.add("ic.sb", "Port_Binding", {
    logical_port: "ts2-az2",
    transit_switch: "ts2",
    availability_zone: "az2",
    tunnel_key: 1,
    address: `aa:aa:aa:aa:cc:02 ${address}/24`,
  });
