import { InvalidArgumentError, Option } from "commander";
import type { TlsOptions } from "ovsdb-client-ts";
import type { TlsSettingName } from "#core/connection/tls-settings";
import { setTlsSetting } from "#core/connection/tls-settings";
import { resolveCtlRemotes } from "#core/util/default-remotes";
import { TLS_OPTIONS } from "./index.ts";
import { parseMebibytesToBytes } from "./mebibytes.ts";
import { collectValues } from "./names.ts";

/**
 * The placeholder and the description of each TLS option, in the order in which `--help` lists the options.
 */
const TLS_HELP: Readonly<Record<TlsSettingName, readonly [argument: string, text: string]>> = {
  "private-key": ["FILE", "Private key for ssl: remotes"],
  certificate: ["FILE", "Client certificate for ssl: remotes"],
  "ca-cert": ["FILE", "CA certificate for verifying servers"],
  "bootstrap-ca-cert": ["FILE", "Like --ca-cert, but if FILE is missing, save the first server's CA to it"],
  "ssl-protocols": ["PROTOCOLS", "Allowed TLS versions"],
  "ssl-ciphers": ["CIPHERS", "Allowed TLS 1.2 ciphers"],
  "ssl-ciphersuites": ["SUITES", "Allowed TLS 1.3 cipher suites"],
  "ssl-groups": ["GROUPS", "Allowed TLS key exchange groups"],
  "ssl-server-name": ["NAME", "Server name to send (SNI)"],
  "ssl-check-name": ["", "Verify that the server's certificate matches the server name or the remote's host"],
};

/** Creates the connection and TLS options that the subcommands share. */
export function createEndpointOptions(): Option[] {
  const order = Object.keys(TLS_HELP);
  const sorted = [...TLS_OPTIONS].sort((a, b) => order.indexOf(a.name) - order.indexOf(b.name));
  return [
    new Option(
      "--config <FILE>",
      "Config file (default: $OVN_IC_CONFIG, ~/.config/ovn-ic/config.toml or /etc/ovn/ovn-ic.toml)",
    ),
    new Option(
      "--az <NAME,nb=REMOTES,sb=REMOTES>",
      "A zone's NB and SB, as in the config file; repeatable",
    ).argParser(collectValues),
    new Option(
      "--ic-nb-db <REMOTES>",
      "IC-NB (default: the config file, $OVN_IC_NB_DB, ovn-ic-db-params.conf or the local socket)",
    ).argParser(parseRemotesOption),
    new Option(
      "--ic-sb-db <REMOTES>",
      "IC-SB (default: the config file, $OVN_IC_SB_DB, ovn-ic-db-params.conf or the local socket)",
    ).argParser(parseRemotesOption),
    ...sorted.map(tlsOption),
    new Option(
      "--max-message-size <MIB>",
      "Largest message to accept from a server (default: 128)",
    ).argParser(parseMaxMessageSize),
  ];
}

/** Parses the value of an option that takes remotes. Socket paths in the result are absolute. */
export function parseRemotesOption(value: string): string {
  return resolveCtlRemotes(value, process.env);
}

function tlsOption(spec: (typeof TLS_OPTIONS)[number]): Option {
  const [argument, text] = TLS_HELP[spec.name];
  const short = "short" in spec ? `-${spec.short}, ` : "";
  return new Option(`${short}--${spec.name}${argument === "" ? "" : ` <${argument}>`}`, text);
}

/** Extracts the TLS settings from the options parsed by Commander. */
export function extractTlsOptions(options: object): TlsOptions {
  const tls: TlsOptions = {};
  const values: Readonly<Record<string, unknown>> = { ...options };
  for (const spec of TLS_OPTIONS) {
    const value = values[tlsOption(spec).attributeName()];
    if (value !== undefined) setTlsSetting(tls, spec.name, String(value));
  }
  return tls;
}

function parseMaxMessageSize(value: string): number {
  const size = parseMebibytesToBytes(value);
  if (size === null) throw new InvalidArgumentError("Expected a number of MiB from 1 to 1024.");
  return size;
}
