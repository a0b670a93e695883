/**
 * The fixed cases of the tables in `tables`. Each seed has its own setting, so that an addition to the catalog changes
 * no case. The deployments have two zones and one transit switch, because a choice among ECMP routes varies from run to run.
 */
import type { OvnRelease } from "#test/harness/programs/ovn-releases";
import { MutationTestbed } from "./mutation-testbed.ts";
import type { MutationCase, RecordedCase } from "./run-mutations.ts";
import { recordCases, selectSample } from "./run-mutations.ts";

export interface Sample {
  /** The name of the file in `tables`, without its extension. */
  readonly name: string;
  readonly runs: readonly { readonly release: OvnRelease; readonly cases: readonly MutationCase[] }[];
}

/** Gives consecutive seeds to settings. */
function listCases(firstSeed: number, settings: readonly string[]): MutationCase[] {
  return settings.map((setting, i) => ({ seed: firstSeed + i, candidates: selectSample(setting) }));
}

/** The seeds share one small deployment. */
export const SHORT_SAMPLE: Sample = {
  name: "short",
  runs: [
    {
      release: "23.03.1",
      cases: [
        ...listCases(10_041, [
          "nb.Logical_Router.policies",
          "nb.Logical_Router_Port.enabled",
          "nb.Logical_Switch_Port.options:nat-addresses",
        ]),
        ...listCases(10_045, [
          "nb.Logical_Router",
          "nb.Logical_Router_Port.mac",
          "incident.swapped-gateways",
        ]),
      ],
    },
    {
      release: "sid",
      cases: [
        ...listCases(10_041, [
          "nb.Logical_Router.policies",
          "nb.NB_Global.options:ic-route-learn",
          "chassis.ovn-encap-csum",
          "nb.NB_Global.options:default_acl_drop",
          "sb.Learned_Route",
          "nb.Logical_Router.name",
        ]),
        ...listCases(10_056, ["incident.ipv4-only-zone"]),
      ],
    },
  ],
};

/** The part of the short sample that CI runs. */
export const QUICK_SAMPLE: Sample = {
  name: "quick",
  runs: SHORT_SAMPLE.runs.filter(({ release }) => release === "sid"),
};

const ROUTING_SETTINGS = [
  "nb.NB_Global.options:ic-route-adv",
  "nb.NB_Global.options:ic-route-denylist",
  "nb.Logical_Router.enabled",
  "nb.Logical_Router.static_routes",
  "nb.Logical_Router.options:ic-route-filter-adv",
  "nb.Logical_Router.name",
  "nb.Logical_Router_Port",
  "nb.Logical_Router_Port.networks",
  "nb.Logical_Router_Port.gateway_chassis",
  "nb.Logical_Router_Port.options:route_table",
  "nb.Logical_Router_Port.options:gateway_mtu",
  "nb.Logical_Router_Static_Route",
  "nb.Logical_Router_Static_Route.route_table",
  "nb.Logical_Switch",
  "nb.Logical_Switch_Port.options:router-port",
  "incident.leftover-subnet",
  "incident.replaced-gateway",
  "incident.ipv4-only-transit-ports",
  "incident.overwritten-route-options",
  "icNb.Transit_Switch",
];

const SERVICE_SETTINGS = [
  "nb.Logical_Switch.acls",
  "nb.ACL.match",
  "nb.ACL.action",
  "nb.ACL",
  "nb.Address_Set.addresses",
  "nb.Port_Group.acls",
  "nb.Port_Group",
  "nb.Logical_Router.policies",
  "nb.Logical_Router_Policy.action",
  "nb.Logical_Router.nat",
  "nb.NAT",
  "nb.NAT.logical_ip",
  "nb.Load_Balancer",
  "nb.Load_Balancer.vips",
  "nb.Load_Balancer.protocol",
  "nb.Logical_Router.load_balancer_group",
  "nb.Logical_Switch_Port.enabled",
  "nb.Logical_Switch.qos_rules",
  "chassis.ovn-is-interconn",
  "incident.mistyped-tag",
];

/** Four deployments, with a gateway router, a transit router and a stretched network among them. */
export const LONG_SAMPLE: Sample = {
  name: "long",
  runs: [
    {
      release: "23.03.1",
      cases: [...listCases(10_180, ROUTING_SETTINGS), ...listCases(10_480, SERVICE_SETTINGS)],
    },
    {
      release: "sid",
      cases: [...listCases(10_060, ROUTING_SETTINGS), ...listCases(10_080, SERVICE_SETTINGS)],
    },
  ],
};

/** Records the cases of a sample, on one release after the other. */
export async function recordSample({ runs }: Sample): Promise<RecordedCase[]> {
  const recorded: RecordedCase[] = [];
  for (const { release, cases } of runs) {
    const testbed = await MutationTestbed.start(release);
    try {
      for await (const recordedCase of recordCases(testbed, cases)) recorded.push(recordedCase);
    } finally {
      await testbed.stop();
    }
  }
  return recorded;
}
