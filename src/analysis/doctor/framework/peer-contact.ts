/** The next step for a problem in a peer, whose databases and hosts the operator cannot reach. */
import { formatCountedNoun } from "#core/util/counted-noun";
import type { DoctorProblem, PeerContact } from "./problem.ts";

/** Builds the message about a problem. It names no local option or file, because another operator reads it. */
export function buildPeerContact(
  zone: string,
  { text, paths }: Pick<DoctorProblem, "text" | "paths">,
): PeerContact {
  const impact = paths ? ` This breaks ${formatCountedNoun(paths.count, "path")}.` : "";
  return { zone, message: `Please check OVN Interconnection in zone ${zone}: ${text}.${impact}` };
}

/**
 * Adds a message for a peer's operator if the problem is in that peer, or if a command of its fix must run
 * there. The commands that must run in a peer are removed from the fix.
 */
export function referToPeer(problem: DoctorProblem, peers: readonly string[]): DoctorProblem {
  const isInPeer = ({ zone }: { readonly zone: string | null }) => zone !== null && peers.includes(zone);
  const zone = [problem, ...problem.fix].find(isInPeer)?.zone;
  if (zone == null) return problem;
  const fix = problem.fix.filter((command) => !isInPeer(command));
  return { ...problem, fix, contact: buildPeerContact(zone, problem) };
}
