import type { X509Certificate } from "node:crypto";
import type { TLSSocket } from "node:tls";
import { getPeerCertificateChain } from "../transport/certificate-chain.ts";
import type { Connection } from "./connection.ts";

/**
 * Returns the certificate chain that the server of a connection has presented, leaf first. It is empty without TLS.
 *
 * @example getPeerCertificates(await session.whenUp())[0]?.validTo;
 */
export function getPeerCertificates({ stream }: Connection): X509Certificate[] {
  // The cast is safe because only a TLS socket has this property.
  return stream.encrypted === true ? getPeerCertificateChain(stream as TLSSocket) : [];
}
