/** The next step for a finding in a peer, whose databases and hosts the operator cannot reach. */
import { formatCountedNoun } from "#core/util/counted-noun";
import type { DoctorFinding, PeerContact } from "../model/doctor-finding.ts";

/** Builds the message about a finding. It names no local option or file, because another operator reads it. */
export function buildPeerContact(
  zone: string,
  { text, paths }: Pick<DoctorFinding, "text" | "paths">,
): PeerContact {
  const impact = paths ? ` This breaks ${formatCountedNoun(paths.count, "path")}.` : "";
  return { zone, message: `Please check OVN Interconnection in zone ${zone}: ${text}.${impact}` };
}

/**
 * Adds a message for a peer's operator if the finding is in that peer, or if a command of its fix must run
 * there. The commands that must run in a peer are removed from the fix.
 */
export function referToPeer(finding: DoctorFinding, peers: readonly string[]): DoctorFinding {
  const isInPeer = ({ zone }: { readonly zone: string | null }) => zone !== null && peers.includes(zone);
  const zone = [finding, ...finding.fix].find(isInPeer)?.zone;
  if (zone == null) return finding;
  const fix = finding.fix.filter((command) => !isInPeer(command));
  return { ...finding, fix, contact: buildPeerContact(zone, finding) };
}
