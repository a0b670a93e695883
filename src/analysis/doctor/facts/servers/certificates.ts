import type { CertificateInfo } from "#core/connection/server-status";
import { readControllerStatus } from "#core/model/liveness/liveness-protocol";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { isPeer } from "#deployment/state/deployment-state";
import { listProbedDatabases } from "./databases.ts";

/** A certificate that a server has presented, that a local file contains, or that a controller has reported. */
export interface ObservedCertificate {
  /** The zone of the database or controller; null for an IC database. */
  readonly zone: string | null;
  /** A controller publishes only the expiry date, so its subject is empty. */
  readonly certificate: Omit<CertificateInfo, "from"> & { readonly from?: string };
  /** Where the certificate was found: the address of a server, the path of a local file, or a zone. */
  readonly source: string;
  readonly role: "server" | "client" | "CA" | "controller";
  /** The time of the probe, in milliseconds since the epoch. */
  readonly observedAt: number;
}

/** Lists the certificates that the probes have found, once for each place. */
export function listCertificates(deployment: DeploymentState): ObservedCertificate[] {
  const probed = [...listProbedDatabases(deployment)].flatMap(({ zone, probe }) => {
    const origin = { zone, observedAt: Date.parse(probe.timestamp) };
    return [
      ...probe.servers.flatMap(({ remote: source, certificates }) =>
        // The server's certificate comes first, followed by its issuers.
        certificates.map(
          (certificate, i) => ({ ...origin, certificate, source, role: i === 0 ? "server" : "CA" }) as const,
        ),
      ),
      ...probe.files.flatMap(({ option, file: source, certificates }) =>
        certificates.map(
          (certificate) =>
            ({ ...origin, certificate, source, role: option === "certificate" ? "client" : "CA" }) as const,
        ),
      ),
    ];
  });
  return [...listControllerCertificates(deployment), ...probed];
}

function* listControllerCertificates({ zones }: DeploymentState): Generator<ObservedCertificate> {
  for (const state of zones.values()) {
    if (isPeer(state)) continue;
    const { name: zone, dumps, rows, liveness } = state;
    const [global] = rows.nb.table("NB_Global");
    const until = readControllerStatus(global).certificateExpiry;
    const now = dumps.nb.probe?.timestamp;
    // The date remains in NB after a rollback to OVN's controller.
    if (until === null || now === undefined || liveness.activeController === "ovn") continue;
    yield {
      zone,
      certificate: { subject: "", until },
      source: zone,
      role: "controller",
      observedAt: Date.parse(now),
    };
  }
}
