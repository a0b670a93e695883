import type { ObservedCertificate } from "#analysis/doctor/facts/servers/certificates";
import { findKeysInUse, listCertificates } from "#analysis/doctor/facts/servers/certificates";
import { skipUnlessProbed } from "#analysis/doctor/facts/servers/databases";
import { defineCheck } from "#analysis/doctor/model/check";
import type { Finding } from "#analysis/fixes/finding";
import { EXPIRY_WARNING_MS } from "#core/connection/server-status";
import { createLagId } from "#core/model/diagnostics/faults";
import type { Fix } from "#core/util/problem";

export const certificateInvalid = defineCheck({
  code: "IC0904",
  name: "certificate-invalid",
  subject: "interconnection",
  severity: "error",
  degrades: "failure-foreseeable",
  title: "a certificate has expired, expires within 30 days, or is not yet valid",
  requires: [],
  skipReason: skipUnlessProbed,
  *find(deployment) {
    const keysInUse = findKeysInUse(deployment);
    for (const observed of listCertificates(deployment)) {
      const invalidity = checkValidity(observed);
      if (invalidity === null) continue;
      const { zone, certificate, source, role } = observed;
      const isUnused = certificate.keyId !== undefined && keysInUse?.has(certificate.keyId) === false;
      const finding: typeof invalidity = isUnused
        ? { text: `${invalidity.text}; it has issued none of the certificates in use`, severity: "note" }
        : invalidity;
      const isController = role === "controller";
      const subject = isController
        ? `the certificate of the controller of zone ${zone}`
        : `${source}: ${role} certificate ${certificate.subject}`;
      // IC0205 reports a controller that its invalid certificate has disconnected. Both findings are one fault.
      const controller = isController ? deployment.zones.get(zone)?.liveness.controller : undefined;
      const isDisconnected = finding.severity !== "warning" && controller?.state === "not-working";
      yield {
        ...finding,
        zone,
        text: `${subject} ${finding.text}`,
        rows: [],
        // A certificate that several servers use is reported once. A mute of the warning must not hide the expiry.
        key: [
          isController ? (zone ?? "") : certificate.subject,
          certificate.until,
          finding.severity ?? "error",
        ],
        isShared: true,
        ...(isDisconnected && zone !== null && { causedBy: [createLagId(zone)] }),
        fix: role === "CA" ? [] : [renewCertificateFix()],
      };
    }
  },
});

function checkValidity({
  certificate,
  observedAt,
}: ObservedCertificate): Pick<Finding, "text" | "severity"> | null {
  const { from, until } = certificate;
  const left = Date.parse(until) - observedAt;
  if (left < 0) return { text: `expired on ${formatDate(until)}` };
  if (from !== undefined && observedAt < Date.parse(from))
    return { text: `is not valid before ${formatDate(from)}; check the system clock` };
  return left < EXPIRY_WARNING_MS ? { text: `expires on ${formatDate(until)}`, severity: "warning" } : null;
}

/** Returns the date part of an ISO 8601 timestamp. */
function formatDate(time: string): string {
  return time.slice(0, 10);
}

/**
 * Builds an `ovs-pki` command that renews a certificate. The command does not apply to certificates that were
 * issued by a different CA.
 */
function renewCertificateFix(): Fix {
  return {
    zone: null,
    // Signing the original request keeps the common name, which identifies the zone under RBAC.
    argv: ["ovs-pki", "--force", "sign", "NAME", "AUTHORITY"],
    placeholders: ["NAME", "AUTHORITY"],
    host: "the CA host",
    condition: "ovs-pki issued the certificate",
  };
}
