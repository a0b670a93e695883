import type { TlsOptions } from "ovsdb-client-ts";
import { TLS_OPTIONS } from "ovsdb-client-ts/internal";
import type { DatabaseEndpoint, DeploymentEndpoints } from "#core/connection/endpoints";
import { requireUnambiguousDatabases } from "#core/connection/overridden-variables";
import { requireValidRemotes } from "#core/connection/remotes";
import type { DatabaseOptions } from "#core/connection/resolve-endpoints";
import { DATABASE_OPTIONS, EndpointResolver } from "#core/connection/resolve-endpoints";
import { DEFAULT_TIMEOUT_MS, requireValidTimeout } from "#core/connection/timeouts";
import { is, requireArguments } from "#core/util/arguments";
import { ProblemError } from "#core/util/problem";
import type { DeploymentDumps } from "#deployment/state/deployment-state";
import { ChangeSession } from "./session.ts";

/**
 * The locations of a deployment's databases. Each is a comma-separated list of remotes, as in ovsdb(7). If `icNb`,
 * `icSb` and `zones` are all omitted, the databases are those of the config file or the environment, as for
 * `ovn-icctl`. Otherwise, only these options are used. A property that locates a database must not be `undefined`.
 */
export interface SessionOptions
  extends Pick<DatabaseOptions, "config" | "environment" | "tls" | "maxMessageSize"> {
  /** The remotes of IC-NB. */
  readonly icNb?: string;
  /** The remotes of IC-SB. */
  readonly icSb?: string;
  /**
   * The remotes of each zone's NB and SB, by the zone's `NB_Global.name`. A zone's `tls` replaces the common one.
   * An omitted zone is a peer: changes are validated against its rows in IC-SB.
   */
  readonly zones?: Readonly<
    Record<string, { readonly nb: string; readonly sb: string; readonly tls?: TlsOptions }>
  >;
  /**
   * The contents of a snapshot, which replace the servers. The session then opens no connection, and allows only reads
   * and dry runs. Liveness is taken from the snapshot.
   */
  readonly dumps?: DeploymentDumps;
  /** The time limit for each server response and for verification, in milliseconds. Default: 30,000. */
  readonly timeout?: number;
}

const SESSION_OPTIONS = is.object<SessionOptions>({
  config: is.selector,
  environment: DATABASE_OPTIONS.shape.environment,
  tls: TLS_OPTIONS,
  maxMessageSize: is.number,
  icNb: is.selector,
  icSb: is.selector,
  zones: is.defined(
    is.record(
      is.required(
        is.object<NonNullable<SessionOptions["zones"]>[string]>({
          nb: is.required(is.selector),
          sb: is.required(is.selector),
          tls: TLS_OPTIONS,
        }),
      ),
    ),
  ),
  dumps: is.defined(is.data),
  timeout: is.number,
});

/**
 * Connects to a deployment and loads its databases. The caller must close the session. The session reconnects
 * after an outage, also to a zone that was unreachable when the session was opened.
 *
 * @throws ProblemError if an option is missing or invalid, or if an IC database is ambiguous or cannot be read
 * @example
 * await using configured = await openSession();
 * await using explicit = await openSession({ icNb, icSb, zones: { az1: { nb, sb } } });
 * await using offline = await openSession({ dumps: (await readSnapshot(bytes)).dumps });
 */
export async function openSession(options: SessionOptions = {}): Promise<ChangeSession> {
  requireArguments(arguments, { options: SESSION_OPTIONS });
  const { timeout = DEFAULT_TIMEOUT_MS, maxMessageSize } = options;
  requireValidTimeout(timeout);
  const isExplicit = (options.icNb ?? options.icSb ?? options.zones) !== undefined;
  if (options.dumps !== undefined) {
    if (isExplicit || options.config !== undefined)
      throw new ProblemError("a session takes either dumps or the locations of databases, but not both", {
        code: "invalid-argument",
      });
    return ChangeSession.openStored({ dumps: options.dumps }, { timeout });
  }
  const endpoints = isExplicit ? toEndpoints(options) : new EndpointResolver(options).resolveDeployment();
  for (const { remotes, tls } of [endpoints.icNb, endpoints.icSb]) requireValidRemotes([remotes], tls);
  await requireUnambiguousDatabases(endpoints, { timeout, maxMessageSize });
  return ChangeSession.open(endpoints, { timeout, maxMessageSize });
}

function toEndpoints({
  icNb,
  icSb,
  zones = {},
  tls: commonTls = {},
  config,
}: SessionOptions): DeploymentEndpoints {
  if (config !== undefined)
    throw new ProblemError("a session takes either a config file or remotes, but not both", {
      code: "invalid-argument",
    });
  const toEndpoint = (database: string, remotes: unknown, tls = commonTls): DatabaseEndpoint => {
    if (typeof remotes !== "string")
      throw new ProblemError(`no remotes are given for ${database}`, { code: "invalid-config" });
    // Reject an invalid remote before any connection is open.
    requireValidRemotes([remotes]);
    return { remotes, tls };
  };
  return {
    icNb: toEndpoint("IC-NB", icNb),
    icSb: toEndpoint("IC-SB", icSb),
    zones: Object.entries(zones).map(([name, { nb, sb, tls }]) => ({
      name,
      nb: toEndpoint(`the NB of zone ${name}`, nb, tls),
      sb: toEndpoint(`the SB of zone ${name}`, sb, tls),
    })),
  };
}
