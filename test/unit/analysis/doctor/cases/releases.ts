// Cases for incompatible releases.

import type { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { setZoneOptions } from "#test/harness/analysis/fixture-mutations";
import type { CheckCase } from "./mutations.ts";
import { nbUuid } from "./mutations.ts";

/** Deletes the routes that az1 has learned. */
export const loseLearnedRoutes = (fixture: DeploymentFixture) =>
  fixture
    .set("az1.nb", "Logical_Router", "lr1", { static_routes: [] })
    .drop("az1.nb", "Logical_Router_Static_Route", "10.0.2.1/24");

/** Gives az1 ovn-northd 23.03, `count` more switches, and the key that limits a newer ovn-northd. */
export const limitKeysAfterUpgrade = (count: number) => (fixture: DeploymentFixture) => {
  for (let i = 0; i < count; i++) {
    const name = `net${i}`;
    const datapath = { _uuid: name, nb_uuid: nbUuid("Logical_Switch", name), tunnel_key: i + 100 };
    fixture.add("az1.nb", "Logical_Switch", { name }).add("az1.sb", "Datapath_Binding", datapath);
  }
  return fixture
    .set("az1.nb", "NB_Global", "az1", { options: { northd_internal_version: "23.03.1-20.27.0-70.6" } })
    .set("az1.nb", "Logical_Switch", "ts1", { other_config: { "ic-vxlan_mode": "false" } });
};

/** Sets the version of az1's ovn-northd, and the features that one of its chassis announces. */
export const announceFeatures =
  (northd: string, features: readonly string[], chassis = "gw1") =>
  (fixture: DeploymentFixture) =>
    setZoneOptions(1, { northd_internal_version: `${northd}-21.8.0-85.13` })(fixture).set(
      "az1.sb",
      "Chassis",
      chassis,
      {
        other_config: Object.fromEntries(features.map((feature) => [feature, "true"])),
      },
    );

export const RELEASE_CASES: readonly CheckCase[] = [
  {
    code: "IC0111",
    mutate: announceFeatures("26.03.1", ["fdb-timestamp", "ct-next-zone", "ct-state-save"]),
    findings: ["IC0111 warning"],
    fix: ["az1: ovn-controller --version"],
    nearMiss: announceFeatures("26.03.1", ["fdb-timestamp", "ct-label-flush", "ct-state-save"]),
  },
  {
    code: "IC0220",
    mutate: (fixture) =>
      loseLearnedRoutes(fixture.runOvnController("az1", "25.03.0").runOvnController("az2", "23.03.1")),
    findings: ["IC0206 warning", "IC0220 error", "IC0220 note"],
    fix: [],
    nearMiss: (fixture) => loseLearnedRoutes(fixture.runOvnController("az1", "25.03.0")),
    nearMissFindings: ["IC0206 warning"],
  },
  {
    code: "IC0801",
    mutate: limitKeysAfterUpgrade(800),
    findings: ["IC0801 warning"],
    fix: ["az1: ovn-nbctl remove Logical_Switch ts1 other_config ic-vxlan_mode"],
    isAutomatic: true,
    nearMiss: limitKeysAfterUpgrade(700),
  },
];
