import type { Finding } from "#core/analysis/fixes/finding";
import type { CertificateInfo } from "#core/deployment/liveness/server-status";
import type { FleetState } from "#core/deployment/state/fleet-state";
import { readControllerStatus } from "#core/model/liveness-protocol";
import type { Fix } from "#core/util/problem";
import { listProbedDatabases } from "./databases.ts";

/** Returns the date part of an ISO 8601 timestamp. */
export function formatDate(time: string): string {
  return time.slice(0, 10);
}

/** Returns the problem with a period of validity at the time `now`, or null. `from` is absent if unknown. */
type CertificateValidator = (
  period: { readonly from?: string; readonly until: string },
  now: number,
) => string | null;

interface ObservedCertificate {
  readonly certificate: CertificateInfo;
  /** Where the certificate was found: the address of a server, or the path of a local file. */
  readonly source: string;
  /** Word that precedes "certificate" in the message. */
  readonly role: "server" | "client" | "CA";
}

/**
 * Reports each certificate for which `validate` returns a problem. If several servers use the same
 * certificate, it is reported only once.
 */
export function* findCertificateProblems(
  fleet: FleetState,
  validate: CertificateValidator,
): Generator<Finding> {
  yield* findControllerCertificateProblems(fleet, validate);
  for (const { zone, probe } of listProbedDatabases(fleet)) {
    const observed = [
      ...probe.servers.flatMap(({ remote, certificates }) =>
        certificates.map(
          // The server's certificate comes first, followed by its issuers.
          (certificate, i): ObservedCertificate => ({
            certificate,
            source: remote,
            role: i === 0 ? "server" : "CA",
          }),
        ),
      ),
      ...probe.files.flatMap(({ option, file, certificates }) =>
        certificates.map(
          (certificate): ObservedCertificate => ({
            certificate,
            source: file,
            role: option === "certificate" ? "client" : "CA",
          }),
        ),
      ),
    ];
    for (const { certificate, source, role } of observed) {
      const problem = validate(certificate, Date.parse(probe.timestamp));
      if (problem === null) continue;
      const { subject, until } = certificate;
      yield {
        zone,
        text: `${source}: ${role} certificate ${subject} ${problem}`,
        rows: [],
        key: `${subject} ${until}`,
        fix: role === "CA" ? [] : [renewCertificateFix()],
      };
    }
  }
}

/** Validates the expiry date that each zone's controller has published. */
function* findControllerCertificateProblems(
  { zones }: FleetState,
  validate: CertificateValidator,
): Generator<Finding> {
  for (const { name: zone, dumps, rows, liveness } of zones.values()) {
    const [global] = rows?.nb.table("NB_Global") ?? [];
    const until = readControllerStatus(global?.external_ids).certificateExpiry;
    const now = dumps?.nb.probe?.timestamp;
    // The date remains in NB after a rollback to OVN's controller.
    if (until === null || now === undefined || liveness.activeController === "ovn") continue;
    const problem = validate({ until }, Date.parse(now));
    if (problem === null) continue;
    const text = `the certificate of the controller of zone ${zone} ${problem}`;
    yield { zone, text, rows: [], fix: [renewCertificateFix()] };
  }
}

/**
 * Builds an `ovs-pki` command that renews a certificate. The command does not apply to certificates that were
 * issued by a different CA.
 */
function renewCertificateFix(): Fix {
  return {
    zone: null,
    argv: ["ovs-pki", "req+sign", "NAME", "AUTHORITY"],
    placeholders: ["NAME", "AUTHORITY"],
    host: "the CA host",
    condition: "ovs-pki issued the certificate",
  };
}
