/** Cases in which the tunnel keys of two transit switches are crossed. */

import type { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { addTenant } from "../tenant-fixture.ts";
import type { CheckCase } from "./mutations.ts";

/** The key of ts1 in IC-SB. */
export const TS1_KEY = 16711682;
/** A key that no fixture uses, including the bystander in the tests of fixes. */
export const UNUSED_KEY = 16712900;

/** Sets the key of a transit switch in a zone's NB and SB. */
export function setSwitchKey(fixture: DeploymentFixture, zone: "az1" | "az2", name: string, key: number) {
  return fixture
    .set(`${zone}.nb`, "Logical_Switch", name, { other_config: { "requested-tnl-key": String(key) } })
    .set(`${zone}.sb`, "Datapath_Binding", name, { tunnel_key: key });
}

/** Gives ts2 in az2 the key that ts1 has in az1. On both switches, the port of az1 has key 1, and that of az2 has key 2. */
export function crossKeys(fixture: DeploymentFixture): DeploymentFixture {
  setSwitchKey(fixture, "az2", "ts1", UNUSED_KEY);
  return setSwitchKey(fixture, "az2", "ts2", TS1_KEY);
}

/** Gives the ports of ts2 keys that no port of ts1 has. */
export function separatePortKeys(fixture: DeploymentFixture): DeploymentFixture {
  for (const [port, key] of Object.entries({ "ts2-az1": 11, "ts2-az2": 12 })) {
    fixture.set("ic.sb", "Port_Binding", port, { tunnel_key: key });
    for (const zone of ["az1", "az2"] as const)
      fixture
        .set(`${zone}.nb`, "Logical_Switch_Port", port, { options: { "requested-tnl-key": String(key) } })
        .set(`${zone}.sb`, "Port_Binding", port, { tunnel_key: key });
  }
  return fixture;
}

function addCrossedTenant(fixture: DeploymentFixture): DeploymentFixture {
  addTenant(fixture, 2, { 1: "gw1", 2: "gw2" });
  return crossKeys(fixture);
}

export const CROSSED_KEY_CASES: readonly CheckCase[] = [
  {
    code: "IC0810",
    mutate: addCrossedTenant,
    findings: ["IC0206 warning", "IC0810 error"],
    fix: ["az2: ovn-icctl sync --once --zone az2 ?"],
    nearMiss: (fixture) => separatePortKeys(addCrossedTenant(fixture)),
    nearMissFindings: ["IC0206 warning"],
  },
];
