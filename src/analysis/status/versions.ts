import { getNorthdVersion } from "#core/model/releases/releases";
import { describeController, detectController } from "#deployment/state/controller-release";
import type { DumpResult } from "#deployment/state/database-dump";
import { isDatabaseDump } from "#deployment/state/database-dump";
import type { ZoneState } from "#deployment/state/deployment-state";
import { isLoaded, isPeer } from "#deployment/state/deployment-state";

/** A zone's software versions. A value is null if it is unknown. */
export interface ZoneVersions {
  /** The active controller, or else the one that last wrote the zone's rows, such as `OVN's ovn-ic 23.03.1`. */
  readonly controller: string | null;
  /** The release that ovn-northd reports, such as `23.03.1`. */
  readonly northd: string | null;
  readonly nbSchema: string | null;
  readonly sbSchema: string | null;
}

/** Reads the versions from a zone's databases. */
export function detectVersions(zone: ZoneState): ZoneVersions {
  const dumps = isPeer(zone) ? null : zone.dumps;
  const controller = isLoaded(zone) ? detectController(zone) : null;
  return {
    controller: controller === null || controller.kind === "unknown" ? null : describeController(controller),
    northd: isLoaded(zone) ? getNorthdVersion(zone.view) : null,
    nbSchema: getSchemaVersion(dumps?.nb),
    sbSchema: getSchemaVersion(dumps?.sb),
  };
}

function getSchemaVersion(dump: DumpResult | undefined): string | null {
  const version = dump !== undefined && isDatabaseDump(dump) ? dump.schema.version : null;
  return typeof version === "string" ? version : null;
}
