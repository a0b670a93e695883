// The evidence that a gateway drain or undrain gets from peers, whose SB it cannot read.

import type { Hint, Problem } from "#core/util/problem";
import type { LivenessOptions } from "#deployment/probes/probe-liveness";
import { probeLiveness } from "#deployment/probes/probe-liveness";
import { listAttachedZones } from "#deployment/resolved-ports";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { isPeer } from "#deployment/state/deployment-state";
import type { ChangeOptions, ChangeSession, Verification } from "../pipeline/index.ts";
import { getZoneWaiver, listWaivedZones } from "../pipeline/index.ts";

/** Returns the peers on the transit switches of the given ports. */
export function listPeers(deployment: DeploymentState, ports: readonly string[]): string[] {
  const transits = new Set(
    ports.flatMap((port) => deployment.ic.icSbIndexes.portByName.get(port)?.transit_switch ?? []),
  );
  const zones = new Set([...transits].flatMap((transit) => listAttachedZones(deployment, transit)));
  return [...zones].filter(isPeer).map(({ name }) => name);
}

/** Probes the peers that are not waived. A `failure` follows the words "the controller". */
async function probePeers(
  { endpoints, pool, timeout: defaultTimeout }: ChangeSession,
  peers: readonly string[],
  { allow, dryRun, signal, timeout = defaultTimeout }: ChangeOptions,
  awaitedGateways?: LivenessOptions["awaitedGateways"],
): Promise<{ zone: string; failure: string | null }[]> {
  const zones = peers.filter((peer) => !listWaivedZones(allow).includes(peer));
  if (zones.length === 0) return [];
  const probed = await probeLiveness(endpoints, {
    pool,
    timeout,
    signal,
    zones,
    awaitedGateways,
    increment: !dryRun,
  });
  return zones.map((zone) => {
    const controller = probed.zones.find((one) => one.zone === zone)?.controller;
    if (controller === undefined) return { zone, failure: "was not checked: IC-SB cannot be read" };
    return { zone, failure: controller.state === "working" ? null : controller.text };
  });
}

/** Reports the peers that may not follow the move of a port. */
export async function findPeerRisks(
  session: ChangeSession,
  peers: readonly string[],
  options: ChangeOptions,
): Promise<{ waived: Problem[]; silent: Problem[] }> {
  const describe = (zone: string, reason: string): Problem => ({
    zone,
    text: `traffic from this peer may be lost: its controller ${reason}`,
    waiver: getZoneWaiver(zone),
  });
  const waived = listWaivedZones(options.allow)
    .filter((zone) => peers.includes(zone))
    .map((zone) => describe(zone, "is not tested"));
  const silent = (await probePeers(session, peers, options)).flatMap(({ zone, failure }) =>
    failure === null ? [] : describe(zone, failure),
  );
  return { waived, silent };
}

/** Reports the peers that may not follow a drain. They are errors only if the drained gateway still works. */
export async function findPeerProblems(
  session: ChangeSession,
  peers: readonly string[],
  hasGatewayFailed: () => Promise<boolean>,
  options: ChangeOptions,
): Promise<{ errors: Problem[]; warnings: Problem[] }> {
  const { waived, silent } = await findPeerRisks(session, peers, options);
  if (options.dryRun && session.deployment().ic.schemas.has("icNb", "IC_NB_Global", "nb_ic_cfg")) {
    const hints: Hint[] = [
      {
        parts: [
          "without ",
          { option: "dryRun" },
          ", the drain is refused unless the peer acknowledges nb_ic_cfg",
        ],
      },
    ];
    return { errors: [], warnings: [...waived, ...silent.map((problem) => ({ ...problem, hints }))] };
  }
  const isRefused = silent.length > 0 && !options.force && !(await hasGatewayFailed());
  return isRefused ? { errors: silent, warnings: waived } : { errors: [], warnings: [...waived, ...silent] };
}

/** Adds to a verification whether the peers have bound the ports to `gateways`. Waived peers are not `lagging`. */
export async function confirmMove(
  session: ChangeSession,
  peers: readonly string[],
  gateways: readonly string[],
  verification: Verification,
  options: ChangeOptions,
): Promise<{ confirmed: Verification; lagging: readonly string[] }> {
  options.reporter?.onVerifying?.("the controllers of the peers have not confirmed the move");
  const probed = await probePeers(session, peers, options, gateways);
  const lagging = probed.flatMap(({ zone, failure }) => (failure === null ? [] : zone));
  const problems = [...verification.problems];
  const notes: string[] = [];
  for (const zone of peers) {
    const { failure = "was not tested" } = probed.find((peer) => peer.zone === zone) ?? {};
    if (failure === null) notes.push(`${zone}: the move was confirmed by the peer's controller.`);
    else problems.push({ zone, text: `the move is not confirmed: the peer's controller ${failure}` });
  }
  const result =
    verification.result === "verified" && problems.length > 0 ? "unverified" : verification.result;
  return { confirmed: { ...verification, result, problems, notes }, lagging };
}
