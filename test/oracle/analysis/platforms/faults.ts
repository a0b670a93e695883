/** Faults that are injected into the first zone of a healthy platform layout. */
import type { PlatformName } from "#sandbox/layouts/index";
import type { DeployedZone, Deployment } from "#test/oracle/operations/change/deployment";

export interface LayoutFault {
  readonly title: string;
  /** The platforms on which the fault can occur. The default is all platforms. */
  readonly platforms?: readonly PlatformName[];
  /** The name of the doctor check that reports the root cause. */
  readonly check: string;
  readonly severity: "warning" | "error";
  /** Whether the warning leaves the zone healthy, because it affects no path between zones. */
  readonly isAdvice?: true;
  /** Whether the warning breaks paths, which gives exit status 2. */
  readonly breaksPaths?: true;
  /** The zone for which the finding is reported. The default is az1. */
  readonly reportedZone?: string;
  /** A pattern for the first suggested command. */
  readonly fix?: RegExp;
  inject(deployment: Deployment, zone: DeployedZone, peer: DeployedZone): Promise<void>;
}

function deleteChassis(deployment: Deployment, { id }: DeployedZone, names: readonly string[]) {
  return deployment.run(
    `${id}.sb`,
    names.map((name) => `chassis-del ${name}`),
  );
}

function copyTransitAddresses(deployment: Deployment, { id, attachment }: DeployedZone, peer: DeployedZone) {
  const networks = JSON.stringify(peer.attachment.networks);
  return deployment.run(id, [`set Logical_Router_Port ${attachment.routerPort} networks=${networks}`]);
}

export const LAYOUT_FAULTS: readonly LayoutFault[] = [
  {
    title: "the loss of all gateway chassis",
    check: "gateway-missing",
    severity: "error",
    inject: (deployment, zone) => deleteChassis(deployment, zone, zone.gateways),
  },
  {
    title: "the loss of the standby gateway chassis",
    platforms: ["kube-ovn", "incus"],
    check: "gateway-chassis-unusable",
    severity: "warning",
    inject: (deployment, zone) =>
      deleteChassis(
        deployment,
        zone,
        zone.gateways.filter((name) => name !== zone.attachment.gateway),
      ),
  },
  {
    title: "a transit address that the other zone uses",
    platforms: ["kube-ovn", "neutron"],
    check: "duplicate-transit-address",
    severity: "error",
    // Nothing records which zone had the address first, so the zone names are used to break the tie.
    reportedZone: "az2",
    inject: copyTransitAddresses,
  },
  {
    title: "a transit address that Incus allocated to the other zone",
    platforms: ["incus"],
    check: "duplicate-transit-address",
    severity: "error",
    inject: copyTransitAddresses,
  },
  {
    title: "a deny list that covers all networks",
    check: "all-routes-filtered",
    // A valid filter may be deliberate.
    severity: "warning",
    inject: (deployment, { id }) =>
      deployment.run(id, [
        'set NB_Global . options:ic-route-blacklist="10.0.0.0/8,100.64.0.0/10,192.0.0.0/4,fd42::/16"',
      ]),
  },
  {
    title: "a deleted transit switch",
    check: "zone-without-port",
    severity: "error",
    // The remaining transit switch is unused, but belongs to another subnet.
    fix: /^ovn-ic-nbctl --may-exist ts-add /,
    inject: (deployment) => deployment.run("ic", [`ts-del ${deployment.layout.transitSwitch}`]),
  },
  {
    title: "the deletion of the zone's copy of the transit switch",
    check: "zone-without-port",
    severity: "error",
    fix: /^ovn-icctl attach .* (ts1?|ts-incus\S+)$/,
    async inject(deployment, { id }) {
      await deployment.lab.stopControllers();
      await deployment.run(id, [`ls-del ${deployment.layout.transitSwitch}`]);
      await deployment.lab.waitForNorthd();
      await deployment.restartControllers();
    },
  },
  {
    title: "a stopped controller",
    check: "controller-not-running",
    severity: "error",
    inject: (deployment, zone) => deployment.restartControllers(zone),
  },
  {
    title: "a learned route without an allow policy",
    platforms: ["kube-ovn"],
    check: "route-overridden",
    // The policies name only the existing pods, so the other addresses of the network still work.
    severity: "warning",
    breaksPaths: true,
    inject: (deployment, { id, router }) => deployment.run(id, [`lr-policy-del ${router} 29500`]),
  },
  {
    title: "an SNAT address outside the uplink's subnet",
    platforms: ["incus", "neutron"],
    check: "nat-rule-ignored",
    severity: "warning",
    isAdvice: true,
    inject: (deployment, { id }) =>
      deployment.run(id, [`set NAT {${id} NAT type=snat} external_ip=203.0.113.10`]),
  },
];
