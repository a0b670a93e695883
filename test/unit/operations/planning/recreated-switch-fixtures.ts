import { formatReservationKey } from "#core/model/index";
import { attachRouter } from "#operations/attach/attach-router";
import type { Manifest } from "#operations/manifest/index";
import { applyManifest } from "#operations/manifest/index";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import type { PlannedDeployment } from "#test/harness/deployment/planned-deployment";

export const attach = (deployment: PlannedDeployment, zone: string, router: string, transit = "ts1") =>
  deployment.run((session, options) => attachRouter(session, { zone, router, transit }, options));

export function apply(deployment: PlannedDeployment, zone: string, router: string, transit = "ts1") {
  const manifest: Manifest = {
    version: 1,
    name: "red",
    zones: { [zone]: { routers: { [router]: { transit_switches: { [transit]: null } } } } },
  };
  return deployment.run((session, options) => applyManifest(session, [manifest], options));
}

export const COMMANDS = [
  ["attach", attach],
  ["apply", apply],
] as const;

export const reserve =
  (address: string, owner: string): FixtureMutation =>
  (fixture) =>
    fixture.set("ic.nb", "Transit_Switch", "ts1", {
      external_ids: { [formatReservationKey(address)]: owner },
    });
