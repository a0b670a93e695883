import type { Finding } from "#core/diagnostics/finding";
import type { Fix } from "#core/diagnostics/fixes";
import type { FleetState } from "#core/state/fleet-state";
import type { CertificateInfo } from "#core/state/probe-servers";
import { listProbedDatabases } from "./databases.ts";

/** Returns the date of an ISO 8601 timestamp. */
export function formatDate(time: string): string {
  return time.slice(0, 10);
}

interface ObservedCertificate {
  readonly certificate: CertificateInfo;
  /** Where it was seen: a server, or a file of ours. */
  readonly source: string;
  /** What stands before `certificate …`. */
  readonly whose: string;
}

/** Each certificate once, though several databases may be behind it. */
export function* findCertificateProblems(
  fleet: FleetState,
  validate: (certificate: CertificateInfo, now: number) => string | null,
): Generator<Finding> {
  for (const { zone, probe } of listProbedDatabases(fleet)) {
    const observed = [
      ...probe.servers.flatMap(({ remote, certificates }) =>
        certificates.map(
          // Behind its own come those that it was signed by.
          (certificate, i): ObservedCertificate => ({
            certificate,
            source: remote,
            whose: i === 0 ? "the server's" : "the authority's",
          }),
        ),
      ),
      ...probe.files.flatMap(({ option, file, certificates }) =>
        certificates.map(
          (certificate): ObservedCertificate => ({
            certificate,
            source: file,
            whose: option === "certificate" ? "our own" : "the authority's",
          }),
        ),
      ),
    ];
    for (const { certificate, source, whose } of observed) {
      const problem = validate(certificate, Date.parse(probe.timestamp));
      if (problem === null) continue;
      const { subject, until } = certificate;
      yield {
        zone,
        text: `${source}: ${whose} certificate ${subject} ${problem}`,
        rows: [],
        key: `${subject} ${until}`,
        fix: whose === "the authority's" ? [] : [renewCertificateFix()],
      };
    }
  }
}

/** With the tool that Open vSwitch has for it: whoever has another authority knows its ways. */
function renewCertificateFix(): Fix {
  return {
    zone: null,
    argv: ["ovs-pki", "req+sign", "NAME", "AUTHORITY"],
    placeholders: ["NAME", "AUTHORITY"],
    host: "the host that has the authority",
    condition: "it was made by ovs-pki",
  };
}
