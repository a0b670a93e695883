/** Tracks the validity period of the controller's certificate, whose file can be replaced at any time. */

import { X509Certificate } from "node:crypto";
import { readPemFile } from "ovsdb-client-ts/internal";

/** The first certificate in a PEM file, as of the last call to {@link reload}. */
export class CertificateFile {
  readonly #path: string;
  #pem: Buffer | undefined;
  #validity: Record<"from" | "until", Date> | null = null;

  constructor(path: string) {
    this.#path = path;
  }

  /** The expiry date in ISO 8601 format. Undefined until the file has been read. */
  get expiry(): string | undefined {
    return this.#validity?.until.toISOString();
  }

  /** Reads the file. An unreadable or invalid file is ignored. */
  reload(): void {
    try {
      const pem = readPemFile(this.#path);
      if (this.#pem?.equals(pem)) return;
      this.#pem = pem;
      const { validFrom, validTo } = new X509Certificate(pem);
      const [from, until] = [new Date(validFrom), new Date(validTo)];
      if (!Number.isNaN(from.getTime() + until.getTime())) this.#validity = { from, until };
    } catch {
      // The file may be half written. A lasting error is reported by the next connection attempt.
    }
  }

  /** Describes why the certificate is not valid at the current time. Returns null if it is valid. */
  describeInvalidity(): string | null {
    if (this.#validity === null) return null;
    const { from, until } = this.#validity;
    if (Date.now() > until.getTime())
      return `the certificate ${this.#path} expired on ${until.toISOString()}`;
    if (Date.now() >= from.getTime()) return null;
    return `the certificate ${this.#path} is not valid until ${from.toISOString()}`;
  }
}
