// A remote that silently drops connection attempts must not use up the entire timeout set by the `-t` option.

import { expect, onTestFinished, test } from "vitest";
import {
  makeCertificates,
  makeTempDirectory,
  openBlackholePort,
  openSilentPort,
  startStandalone,
} from "#client/test/fixtures/index";
import { OVN_DATA_DIR } from "#client/test/fixtures/ovn-files";
import { nbctl } from "./programs.ts";

const CALLS = 8;

test.each([
  ["drop connections", "tcp", openBlackholePort],
  ["never begin TLS", "ssl", openSilentPort],
] as const)(
  "two remotes that %s before a good one: every call with -t 5 ends well",
  async (_, method, port) => {
    const server = await startStandalone({ schema: `${OVN_DATA_DIR}/ovn-ic-nb.ovsschema` });
    onTestFinished(() => server.stop());
    const remotes = [
      `${method}:127.0.0.1:${await port()}`,
      `${method}:127.0.0.1:${await port()}`,
      server.remote,
    ];
    const { clientKey, clientCert, ca } = await makeCertificates(makeTempDirectory());
    const tls = ["-p", clientKey, "-c", clientCert, "-C", ca];
    const good = { stdout: "", stderr: "", status: 0, signal: null };
    // Limit concurrency so that machine load does not cause the timeout.
    for (let done = 0; done < CALLS; done += 2) {
      const call = () => nbctl(remotes.join(","), "-t", "5", ...tls, "ts-list");
      expect(await Promise.all([call(), call()])).toEqual([good, good]);
    }
  },
);
