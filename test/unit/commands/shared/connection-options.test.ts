import { expect, test } from "vitest";
import { parseDaemonOptions } from "#commands/controller/options";
import { defineSyncCommand, resolveSyncZone } from "#commands/sync/options";

const MIB = 1024 * 1024;

const parseSyncArguments = (...args: string[]) => {
  const command = defineSyncCommand()
    .exitOverride()
    .configureOutput({ writeErr: () => undefined });
  const remotes = ["ic-nb", "ic-sb", "ovnnb", "ovnsb"].map((name) => `--${name}-db=unix:/${name}.sock`);
  return resolveSyncZone(command.parse([...remotes, ...args], { from: "user" }).opts(), {}).zoneOptions;
};
const parseDaemonArguments = (...args: string[]) => parseDaemonOptions(args, {});

test("the daemon and `sync` map TLS flags to client options", () => {
  const args = ["-p", "/k", "-c", "/c", "-C", "/ca", "--ssl-server-name=s", "--ssl-check-name"];
  const tls = { privateKey: "/k", certificate: "/c", caCert: "/ca", serverName: "s", checkName: true };
  expect(parseDaemonArguments(...args).tls).toEqual(tls);
  expect(parseSyncArguments(...args).tls).toEqual(tls);
  expect([parseDaemonArguments().tls, parseSyncArguments().tls]).toEqual([{}, {}]);
});

test("--max-message-size is parsed as MiB", () => {
  for (const parse of [parseDaemonArguments, parseSyncArguments]) {
    expect(parse().maxMessageSize).toBeUndefined();
    expect(parse("--max-message-size=512").maxMessageSize).toBe(512 * MIB);
    for (const wrong of ["0", "-1", "1025", "12M", "", "1e2"])
      expect(() => parse(`--max-message-size=${wrong}`)).toThrow(/number of MiB from 1 to 1024/);
  }
});
