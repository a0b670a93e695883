/** The certificates that a peer presents (RFC 8446 §4.4.2), whether or not anybody trusts them. */
import { X509Certificate } from "node:crypto";
import type { DetailedPeerCertificate, TLSSocket } from "node:tls";

/** Its own first, then those that it was signed by, as far as it has sent them. */
export function getPeerCertificateChain(socket: TLSSocket): X509Certificate[] {
  const chain: X509Certificate[] = [];
  const visited = new Set<DetailedPeerCertificate>();
  let next: DetailedPeerCertificate | undefined = socket.getPeerCertificate(true);
  // Node gives an empty object when the peer sent nothing, and a self-signed one is its own issuer.
  while (next?.raw !== undefined && !visited.has(next)) {
    visited.add(next);
    chain.push(new X509Certificate(next.raw));
    next = next.issuerCertificate;
  }
  return chain;
}
