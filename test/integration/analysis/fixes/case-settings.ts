/** Settings for the doctor test cases on real servers. A key is a code and the position among the cases of that code. */

import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { setGateways } from "#test/unit/analysis/doctor/cases/traffic-loss";
import { BYSTANDER, BYSTANDER_PATHS } from "./bystander.ts";

/** The checks that suggest no command that a test can run as it is, by reason. */
export const CHECKS_WITHOUT_RUNNABLE_FIX: Readonly<Record<string, string>> = {
  "suggests no change": `
    IC0207 IC0214 IC0220 IC0303 IC0305 IC0608 IC0609 IC0611 IC0615 IC0621 IC0622 IC0624 IC0634 IC0641
    IC0803 IC0807 IC0902 IC0903 IC0906 IC0908 IC0912 IC0914 IC0222 IC0421 IC0424 IC0425 IC0426 IC0657 IC0660`,
  "the change needs the operator's intent, so the commands only show the row and its effect": `
    IC0106 IC0307 IC0501 IC0503 IC0504 IC0505 IC0507 IC0508 IC0511 IC0606 IC0607 IC0610 IC0614 IC0616 IC0617 IC0618
    IC0619 IC0623 IC0627 IC0633 IC0635 IC0636 IC0638 IC0640 IC0642 IC0423 IC0308 IC0223 IC0411 IC0428 IC0662 IC0663`,
  "the command has a placeholder": `
    IC0102 IC0103 IC0208 IC0217 IC0219 IC0413 IC0417 IC0419 IC0605 IC0620 IC0904 IC0907 IC0909 IC0913`,
  "the command acts on a process or a chassis, not on a database":
    "IC0101 IC0105 IC0108 IC0110 IC0111 IC0205 IC0209 IC0210 IC0213 IC0221 IC0402 IC0420 IC0910",
  "the fault is in the underlay, which the testbed does not have": "IC0112 IC0113 IC0114 IC0115",
  "the finding needs a server with an older schema": "IC0901 IC0911",
  "the finding needs a server with a newer schema": "IC0915",
  "the fix needs a release after 23.03; oracle/analysis/trace/translation.test.ts sends packets with it":
    "IC0306",
  "the commands are those of IC0801, and the finding needs about 1,000 switches": "IC0802",
  "the case suggests only a command that shows settings": "IC0650",
  "the finding needs a baseline, and the mutation tests run the undo commands": "IC0655 IC0659",
  "the manifest must change, and the only suggestion is a trace": "IC0651 IC0652 IC0653 IC0654 IC0661",
};

/** The cases with a runnable command that do not run here, and the reasons. */
export const SKIPPED_CASES: Readonly<Record<string, string>> = {
  "IC0215/1": "the testbed does not probe its controllers, so the finding does not occur",
  "IC0218/1": "needs the RBAC schema",
  "IC0801/2": "needs ovn-northd from 23.03; the first case runs the same fix",
  "IC0416/2": "the fault is in SB rows that are not loaded",
  "IC0416/4": "the fault is in SB rows that are not loaded",
  "IC0418/2": "the testbed moves the port at once, so the drain is never incomplete",
  "IC0427/2": "the fix only withdraws the port, which the first case then resolves",
  "IC0804/1": "ovn-northd gives the key to the transit switch, so the keys do not differ",
  "IC0804/3": "ovn-northd gives the key to either switch, so the finding does not always occur",
};

/** The cases whose fault a running controller would repair or wait for, although the check does not set `awaits`. */
export const UNCONVERGED_CASES: readonly string[] = [
  "IC0202/1",
  "IC0203/1",
  "IC0211/1",
  "IC0211/2",
  "IC0211/3",
  "IC0211/4",
  "IC0407/1",
  "IC0808/2",
  "IC0809/1",
  "IC0810/1",
];

const useVxlanInZones: FixtureMutation = (fixture) => {
  for (const database of ["az1.sb", "az2.sb"] as const)
    for (const gateway of ["gw1", "gw2"]) fixture.set(database, "Encap", gateway, { type: "vxlan" });
};

/**
 * Additional rows for a case. Most are the sources of rows that the case writes directly, and that a controller or
 * ovn-northd would otherwise remove.
 */
export const PREPARATIONS: Readonly<Record<string, FixtureMutation>> = {
  "IC0211/1": (fixture) => fixture.drop("ic.nb", "Transit_Switch"),
  "IC0415/3": (fixture) =>
    fixture
      .add("az1.nb", "Gateway_Chassis", { name: "active", chassis_name: "gw1", priority: 10 })
      .set("az1.nb", "Logical_Router_Port", "lr1-ts1", { gateway_chassis: ["active", "lr1-ts1-hv"] }),
  "IC0418/1": (fixture) =>
    fixture
      .add("az1.nb", "Gateway_Chassis", { name: "standby", chassis_name: "gw3", priority: 10 })
      .set("az1.nb", "Logical_Router_Port", `${BYSTANDER}-uplink`, {
        gateway_chassis: [BYSTANDER, "standby"],
      }),
  "IC0404/1": setGateways("lr1-ts1", "gone"),
  "IC0408/2": (fixture) =>
    fixture.set("az2.nb", "Logical_Router_Port", "lr2-ts1", { networks: ["169.254.100.1/24"] }),
  "IC0601/4": (fixture) =>
    fixture
      .add("az2.nb", "Load_Balancer", { name: "web", vips: { "10.0.2.100:80": "10.0.2.10:80" } })
      .set("az2.nb", "Logical_Router", "lr2", { load_balancer: ["web"] })
      .set("az2.nb", "NB_Global", "az2", { options: { "ic-route-adv-lb": "true" } }),
  "IC0601/6": (fixture) =>
    fixture.set("az1.nb", "Load_Balancer", "web", { vips: { "10.0.1.100:80": "10.0.1.10:80" } }),
  "IC0808/1": useVxlanInZones,
  "IC0808/2": useVxlanInZones,
  // The zones still have the earlier key of ts2. If two new switches request one key, ovn-northd gives it to either.
  "IC0809/1": (fixture) => {
    for (const database of ["az1.nb", "az2.nb"] as const)
      fixture.set(database, "Logical_Switch", "ts2", {
        other_config: { "interconn-ts": "ts2", "requested-tnl-key": "16711690" },
      });
  },
};

/** The cases in which a whole zone has no gateway or advertises no routes, also after the fix. */
export const CUT_OFF_CASES: readonly string[] = ["IC0202/1", "IC0216/1", "IC0701/2", "IC0702/2", "IC0704/2"];

const TENANT_PATHS = ["lr1 10.0.1.0/24 > lr2 10.0.2.0/24", "lr2 10.0.2.0/24 > lr1 10.0.1.0/24"];

/** The paths that a fix removes on purpose. Such a fix must have a condition. */
export const INTENDED_LOSSES: Readonly<Record<string, readonly string[]>> = {
  // The zone is drained again.
  "IC0216/1": [...BYSTANDER_PATHS, ...TENANT_PATHS],
  // The other zone has stopped advertising.
  "IC0701/2": [...BYSTANDER_PATHS, ...TENANT_PATHS],
};

/** The cases whose fault blocks paths, and those paths. A fix must not open any other path. */
export const OWN_PATHS: readonly (readonly [cases: string, paths: readonly string[]])[] = [
  [
    `IC0212/1 IC0401/1 IC0403/1 IC0404/1 IC0405/2 IC0406/1 IC0407/1 IC0410/1 IC0412/1 IC0412/2 IC0412/3
    IC0414/1 IC0415/1 IC0415/2 IC0416/1 IC0427/1 IC0810/1`,
    TENANT_PATHS,
  ],
  // These faults affect a whole zone, or a gateway that both tenants use.
  [
    "IC0104/1 IC0204/1 IC0211/4 IC0416/3 IC0506/5 IC0601/1 IC0601/2 IC0656/1 IC0808/1 IC0808/2",
    [...BYSTANDER_PATHS, ...TENANT_PATHS],
  ],
  ["IC0601/7", [...BYSTANDER_PATHS, ...TENANT_PATHS, "lr1 10.0.1.0/24 > lr2 10.9.0.0/16"]],
  ["IC0601/8", [...BYSTANDER_PATHS, ...TENANT_PATHS, "lr2 10.0.2.0/24 > lr1 10.9.0.0/16"]],
  ["IC0206/1", ["lr1 10.0.7.0/24 > lr2 10.0.2.0/24", "lr2 10.0.2.0/24 > lr1 10.0.7.0/24"]],
  ["IC0701/1 IC0701/3 IC0701/4", ["lr1 10.0.1.0/24 > lr2 10.0.9.0/24", "lr2 10.0.9.0/24 > lr1 10.0.1.0/24"]],
];
