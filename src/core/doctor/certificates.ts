/** IC09, certificates: by which servers and we prove to each other who we are. */

import type { DoctorCheck, Finding, Fix } from "../diagnostics/check.ts";
import type { FleetState } from "../state/fleet-state.ts";
import type { CertificateInfo } from "../state/probe-servers.ts";
import { listProbedDatabases, skipUnlessProbed } from "./databases.ts";

export const CERTIFICATE_CHECKS: readonly DoctorCheck[] = [
  {
    code: "IC0904",
    name: "certificate-invalid",
    severity: "error",
    title: "a certificate has expired, or is not valid yet",
    requires: [],
    skipReason: skipUnlessProbed,
    find: (fleet) =>
      findCertificateProblems(fleet, ({ from, until }, now) => {
        if (now > Date.parse(until)) return `has expired on ${formatDate(until)}`;
        return now < Date.parse(from) ? `is not valid before ${formatDate(from)}: is the time right?` : null;
      }),
  },
  {
    code: "IC0905",
    name: "certificate-expires",
    severity: "warning",
    title: "a certificate expires within 30 days",
    requires: [],
    skipReason: skipUnlessProbed,
    find: (fleet) =>
      findCertificateProblems(fleet, ({ until }, now) => {
        const left = Date.parse(until) - now;
        return left >= 0 && left < EXPIRY_WARNING_MS ? `expires on ${formatDate(until)}` : null;
      }),
  },
  {
    code: "IC0906",
    name: "server-not-verified",
    severity: "warning",
    title: "a server is believed whoever it is",
    requires: [],
    skipReason: skipUnlessProbed,
    find: findUnverifiedServers,
  },
];

const EXPIRY_WARNING_MS = 30 * 24 * 60 * 60 * 1000;

function formatDate(time: string): string {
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
function* findCertificateProblems(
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
    fill: ["NAME", "AUTHORITY"],
    host: "the host that has the authority",
    when: "it was made by ovs-pki",
  };
}

function* findUnverifiedServers(fleet: FleetState): Generator<Finding> {
  for (const { zone, probe } of listProbedDatabases(fleet)) {
    if (!probe.unverified) continue;
    const remotes = probe.servers.map(({ remote }) => remote).filter((remote) => remote.startsWith("ssl:"));
    yield {
      zone,
      text: `${remotes.join(", ")}: --ca-cert is none, so whoever answers there is believed, and could be anybody`,
      rows: [],
      key: remotes.join(),
      fix: [],
    };
  }
}
