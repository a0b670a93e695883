import { X509Certificate } from "node:crypto";
import type { DetailedPeerCertificate, TLSSocket } from "node:tls";
import type { Connection } from "../jsonrpc/connection.ts";

/**
 * Returns the certificate chain that the server of a connection has presented, leaf first. It is empty without TLS.
 *
 * @example getPeerCertificates(await session.whenUp())[0]?.validTo;
 */
export function getPeerCertificates({ stream }: Connection): X509Certificate[] {
  // The cast is safe because only a TLS socket has this property.
  return stream.encrypted === true ? getPeerCertificateChain(stream as TLSSocket) : [];
}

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
