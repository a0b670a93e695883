// Finds the options with which the suggested ctl commands connect to the databases that a command has read.

import type { CtlConnection } from "#analysis/fixes/fix-command";
import { addCtlOptions } from "#analysis/fixes/fix-command";
import type { DatabaseEndpoint, DeploymentEndpoints } from "#core/connection/endpoints";
import type { DatabaseName } from "#core/util/default-remotes";
import { DATABASE_NAMES, getDefaultRemote } from "#core/util/default-remotes";
import type { Fix, Hint } from "#core/util/problem";
import type { DeploymentState } from "#deployment/state/deployment-state";

/**
 * The databases that a command has read. Printed ctl commands name them with `--db`. A command that reads files
 * has no targets, and prints a placeholder instead.
 */
export type CtlTargets = Partial<DeploymentEndpoints> & Pick<DeploymentEndpoints, "zones">;

/** Returns the databases from which `deployment` was read, under its zone names, which can differ from the labels. */
export function getCtlTargets(endpoints: CtlTargets, deployment: DeploymentState): CtlTargets {
  const names = new Map([...deployment.zones.keys()].map((name) => [deployment.getConfigIndex(name), name]));
  const zones = endpoints.zones.map((zone, i) => ({ ...zone, name: names.get(i) ?? zone.name }));
  return { ...endpoints, zones };
}

/** Adds the connection options to a ctl command, or `--db=REMOTE` with a placeholder. Other commands are unchanged. */
export function addCtlTarget<T extends Fix>(fix: T, targets: CtlTargets = { zones: [] }): T {
  return addCtlOptions(fix, (database, zone) => findCtlOptions(targets, database, zone));
}

/** Lists the options that `addCtlTarget` adds, for a web page that formats the commands itself. */
export function listCtlConnections(targets: CtlTargets): CtlConnection[] {
  const zones = targets.zones.map(({ name }) => name);
  return DATABASE_NAMES.flatMap((database) =>
    (database === "nb" || database === "sb" ? zones : [null]).flatMap((zone) => {
      const options = findCtlOptions(targets, database, zone);
      return options === undefined ? [] : [{ database, zone, options }];
    }),
  );
}

function findCtlOptions(
  targets: CtlTargets,
  database: DatabaseName,
  zone: string | null,
): string[] | undefined {
  const endpoint =
    database === "icNb" || database === "icSb"
      ? targets[database]
      : targets.zones.find(({ name }) => name !== null && name === zone)?.[database];
  // OVN's programs cannot connect through a command, and the command may contain secrets.
  if (!endpoint || endpoint.commands !== undefined) return undefined;
  // The shell that runs the command can have the variables of this process, or lack them.
  const isDefault =
    targets.zones.length <= 1 &&
    [{}, process.env].every((environment) => endpoint.remotes === getDefaultRemote(database, environment));
  return [...(isDefault ? [] : [`--db=${endpoint.remotes}`]), ...formatTlsArguments(endpoint)];
}

/** Like `addCtlTarget`, for a hint. `zone` applies unless the hint has its own. */
export function addHintTarget(hint: Hint, targets: CtlTargets | undefined, zone: string | null = null): Hint {
  return typeof hint === "object" && "argv" in hint ? addCtlTarget({ zone, ...hint }, targets) : hint;
}

/** Returns the options with which OVN's programs find the TLS files of an endpoint, if it uses TLS. */
export function formatTlsArguments({ remotes, tls }: DatabaseEndpoint): string[] {
  if (!/(^|,)\s*p?ssl:/.test(remotes)) return [];
  const files = {
    "private-key": tls.privateKey,
    certificate: tls.certificate,
    "ca-cert": tls.caCert ?? tls.bootstrapCaCert,
  };
  return Object.entries(files).flatMap(([name, file]) => (file === undefined ? [] : [`--${name}=${file}`]));
}
