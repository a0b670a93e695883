/** Checks `status` and `attach` for false alarms on deployments that other projects have published. */

import { describe } from "vitest";
import { sampleCases } from "#test/harness/combinations";
import { selectReleases } from "#test/harness/select-releases";
import { KUBE_OVN } from "./setups/kube-ovn.ts";
import { KUBE_OVN_OPENSTACK } from "./setups/kube-ovn-openstack.ts";
import { OVN_FAKE_MULTINODE } from "./setups/ovn-fake-multinode.ts";
import { OVN_HEATER } from "./setups/ovn-heater.ts";
import { OVN_TUTORIAL } from "./setups/ovn-tutorial.ts";
import { PEERED_VPCS } from "./setups/peered-vpcs.ts";
import { ROUTE_TABLES } from "./setups/route-tables.ts";
import { TAGGED_TENANTS } from "./setups/tagged-tenants.ts";
import { TWO_PLANES } from "./setups/two-planes.ts";
import { testPublicSetups } from "./suite.ts";

const SETUPS = [
  OVN_TUTORIAL,
  OVN_HEATER,
  OVN_FAKE_MULTINODE,
  KUBE_OVN,
  KUBE_OVN_OPENSTACK,
  ROUTE_TABLES,
  PEERED_VPCS,
  TWO_PLANES,
  TAGGED_TENANTS,
];

describe.each(selectReleases("sid"))("OVN %s", (release) => testPublicSetups(release, sampleCases(SETUPS)));
