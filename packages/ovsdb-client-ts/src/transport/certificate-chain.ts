import { X509Certificate } from "node:crypto";
import type { DetailedPeerCertificate, TLSSocket } from "node:tls";

/** Returns the peer's certificate chain (RFC 8446 §4.4.2), leaf first, without verifying it. */
export function getPeerCertificateChain(socket: TLSSocket): X509Certificate[] {
  const chain: X509Certificate[] = [];
  const visited = new Set<DetailedPeerCertificate>();
  let next: DetailedPeerCertificate | undefined = socket.getPeerCertificate(true);
  // Node.js returns an empty object if the peer sent nothing. A self-signed certificate is its own issuer.
  while (next?.raw !== undefined && !visited.has(next)) {
    visited.add(next);
    chain.push(new X509Certificate(next.raw));
    next = next.issuerCertificate;
  }
  return chain;
}
