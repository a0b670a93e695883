import type { ApplyManifestOptions } from "#operations/manifest/apply-manifest";
import type { Manifest } from "#operations/manifest/index";
import { applyManifest } from "#operations/manifest/index";
import type { AttachmentManifest } from "#operations/manifest/manifest";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { setRouterPort } from "#test/harness/analysis/fixture-mutations";
import type { PlannedDeployment } from "#test/harness/deployment/planned-deployment";

export const [OLD, NEW] = ["169.254.100.0/24", "100.64.0.0/24"];

/** Builds a manifest for ts1. `ports` has the port of lrN in azN, or null to omit it. */
export function describeSwitch(
  subnet: string | null,
  ports: (AttachmentManifest | null)[] = [{}, {}],
  name = "red",
): Manifest {
  const zones = ports.flatMap((port, i) =>
    port === null
      ? []
      : [[`az${i + 1}`, { routers: { [`lr${i + 1}`]: { transit_switches: { ts1: port } } } }]],
  );
  const switches = subnet && { transit_switches: { ts1: { shared: true, other_config: { subnet } } } };
  return { version: 1, name, ...switches, zones: Object.fromEntries(zones) };
}

export const apply = (
  deployment: PlannedDeployment,
  manifest: Manifest | Manifest[],
  more: ApplyManifestOptions = {},
) => deployment.run((session, options) => applyManifest(session, manifest, { ...options, ...more }));

export const setSwitch =
  (columns: Record<string, unknown>): FixtureMutation =>
  (fixture) =>
    fixture.set("ic.nb", "Transit_Switch", "ts1", columns);
export const setNetworks = (n: 1 | 2, ...networks: string[]) => setRouterPort(n, `lr${n}-ts1`, { networks });

export const listNetworks = (deployment: PlannedDeployment) =>
  [1, 2].map((n) =>
    deployment.getView(`az${n}`).nbIndexes.routerPortByName.get(`lr${n}-ts1`)?.networks.join(" "),
  );
export const selectStranded = (errors: string[]) =>
  errors.filter((text) => text.includes("outside the subnets"));

export const AZ2_PORT = /^az2: port lr2-ts1 .* 169\.254\.100\.2,/;
