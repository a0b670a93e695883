/** Tracks the validity period of the controller's certificate, whose file can be replaced at any time. */

import { X509Certificate } from "node:crypto";
import type { TlsOptions } from "ovsdb-client-ts";
import { findCertificateInUse } from "ovsdb-client-ts/internal";
import { findIssuerKeyId, readCaCertificates, readCertificates } from "#core/connection/certificate-issuers";

/** The validity of the certificate that new connections present, as of the last call to {@link reload}. */
export class CertificateValidity {
  readonly #tls: TlsOptions;
  #pem: Buffer | undefined;
  #validity: Record<"from" | "until", Date> | null = null;
  #issuerKeyId: string | undefined;

  constructor(tls: TlsOptions) {
    this.#tls = tls;
  }

  /** The expiry date in ISO 8601 format. Undefined until a valid key pair has been read. */
  get expiry(): string | undefined {
    return this.#validity?.until.toISOString();
  }

  /** The key ID of the issuer. Undefined unless it was in the certificate's file or the CA file at the last renewal. */
  get issuerKeyId(): string | undefined {
    return this.#issuerKeyId;
  }

  /** Reads the key and the certificate. A half-finished renewal changes nothing. */
  reload(): void {
    const pem = findCertificateInUse(this.#tls);
    if (pem === undefined || this.#pem?.equals(pem)) return;
    this.#pem = pem;
    const certificate = new X509Certificate(pem);
    const candidates = [...readCertificates(() => pem), ...readCaCertificates(this.#tls)];
    this.#issuerKeyId = findIssuerKeyId(certificate, candidates);
    const { validFrom, validTo } = certificate;
    const [from, until] = [new Date(validFrom), new Date(validTo)];
    this.#validity = Number.isNaN(from.getTime() + until.getTime()) ? null : { from, until };
  }

  /** Describes why the certificate is not valid at the current time. Returns null if it is valid. */
  describeInvalidity(): string | null {
    if (this.#validity === null) return null;
    const { from, until } = this.#validity;
    if (Date.now() > until.getTime())
      return `the certificate ${this.#tls.certificate} expired on ${until.toISOString()}`;
    if (Date.now() >= from.getTime()) return null;
    return `the certificate ${this.#tls.certificate} is not valid until ${from.toISOString()}`;
  }
}
