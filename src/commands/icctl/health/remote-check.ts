// The first step that `status` and `doctor` suggest if a database is missing or foreign.

import { detectForeignIcDatabases } from "#analysis/doctor/facts/zones/foreign-ic-databases";
import type { TerminalPalette } from "#commands/shared/colors";
import { resolveDeploymentEndpoints } from "#commands/shared/databases/endpoints";
import { describeRemoteSource } from "#commands/shared/databases/remote-sources";
import { EMPTY_CONFIG, loadConfig, SYSTEM_CONFIG_PATH } from "#core/connection/config-file";
import { DEFAULT_SOURCE } from "#core/connection/resolve-endpoints";
import { DATABASE_LABELS, IC_DATABASES } from "#core/model/index";
import { SOCKET_OWNER_HINT } from "#core/util/connection-failures";
import { isDatabaseDump } from "#deployment/state/database-dump";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { DeploymentOptions } from "../databases/read-deployment.ts";

/** Formats the step. Returns no lines for a snapshot, and if there is no reason to doubt the remotes. */
export function formatRemoteCheck(
  deployment: DeploymentState,
  options: DeploymentOptions,
  palette: TerminalPalette,
): string[] {
  if (options.from !== undefined) return [];
  const { icNb, icSb, zones } = deployment.dumps;
  const dumps = [icNb, icSb, ...zones.flatMap(({ nb, sb }) => [nb, sb])];
  if (dumps.some((dump) => !isDatabaseDump(dump) && dump.kind === "socket-denied"))
    return [palette.heading(`Next: ${SOCKET_OWNER_HINT}`)];
  const unread = IC_DATABASES.filter((name) => !deployment.isAvailable(name));
  const isForeign = unread.length === 0 && detectForeignIcDatabases(deployment).length > 0;
  // Do not doubt the remotes if a server has responded. For example, a cluster without a quorum is
  // unreadable, but needs different next steps.
  const missing = unread.filter(
    (name) => !deployment.dumps[name].probe?.servers.some(({ state }) => state !== null),
  );
  const suspects = isForeign ? IC_DATABASES : missing;
  // Check only the local zone, which has no name here. The user has named each other zone explicitly, in the
  // config file or with `--az`.
  const local = zones
    .filter(({ name }) => name === null)
    .flatMap(({ nb, sb }) => [nb, sb])
    .filter((dump) => !isDatabaseDump(dump));
  if (suspects.length + local.length === 0) return [];
  const endpoints = resolveDeploymentEndpoints(options, process.env);
  const lines = suspects.map((name) => describeRemoteSource(DATABASE_LABELS[name], endpoints[name]));
  for (const { database } of local) {
    const endpoint = endpoints.zones[0]?.[database === "nb" ? "nb" : "sb"];
    if (endpoint) lines.push(describeRemoteSource(DATABASE_LABELS[database], endpoint));
  }
  let step = "check the remotes:";
  if (suspects.some((name) => endpoints[name].source === DEFAULT_SOURCE))
    step =
      loadConfig(options.config, process.env) === EMPTY_CONFIG
        ? `list the databases in the config file ${SYSTEM_CONFIG_PATH}, or pass --config. Tried:`
        : "set nb and sb in the [ic] table of the config file. Tried:";
  return [palette.heading(palette.wrap(`Next: ${step}`)), ...lines.map((line) => `  ${line}`)];
}
