/** Cases for the checks of row owners and restricted controllers. */

import type { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { labelToUuid } from "#test/harness/memory/fixture-database";
import type { CheckCase } from "./mutations.ts";

/** Enables RBAC and adds a route for 10.0.9.0/24 to zone az1, with the given owner. */
export const addOwnedRoute = (owner: string) => (fixture: DeploymentFixture) =>
  fixture.enableRbac("az2").add("ic.sb", "Route", {
    _uuid: "extra",
    transit_switch: "ts1",
    availability_zone: "az1",
    ip_prefix: "10.0.9.0/24",
    nexthop: "169.254.100.1",
    origin: "static",
    rbac_owner: owner,
  });

export const RBAC_CASES: readonly CheckCase[] = [
  {
    code: "IC0217",
    mutate: (fixture) => fixture.enableRbac("az1", "az2"),
    findings: ["IC0217 warning"],
    fix: ["ic: /usr/share/ovn/scripts/ovn-ctl --ovn-ic-nb-db=IC_NB --ovn-ic-sb-db=IC_SB restart_ic ?"],
    nearMiss: (fixture) => fixture.enableRbac("az2"),
  },
  {
    code: "IC0218",
    mutate: addOwnedRoute("az2"),
    findings: ["IC0218 error"],
    fix: [`ic: ovn-ic-sbctl --if-exists destroy Route ${labelToUuid("icSb", "Route", "extra")}`],
    nearMiss: addOwnedRoute("az1"),
    nearMissFindings: ["IC0206 warning", "IC0703 error"],
  },
  {
    code: "IC0219",
    mutate: (fixture) => fixture.enableRbac("az2").set("ic.sb", "Encap", "gw2", { rbac_owner: "" }),
    findings: ["IC0219 error"],
    fix: [
      "ic: ovn-icctl rbac enable --ic-nb-listen=NB_LISTENER --ic-sb-listen=SB_LISTENER --schema-dir=DIR ?",
    ],
    nearMiss: (fixture) => fixture.enableRbac("az2").set("ic.sb", "Route", "az1", { rbac_owner: "" }),
  },
];
