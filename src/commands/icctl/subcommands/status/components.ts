// The output of `status` about the liveness of each zone's processes.

import type { ZoneStatus } from "#analysis/status/health";
import { nameComponentState } from "#analysis/topology/component-state";
import { nameController } from "#commands/icctl/format/coverage";
import type { TerminalPalette } from "#commands/shared/colors";
import { createRepeatedErrorFilter } from "#commands/shared/format/repeated-errors";
import { formatTextTable } from "#commands/shared/format/table";
import type { ComponentLiveness } from "#core/connection/component-liveness";

const NOT_WORKING = "NOT WORKING";

/** Formats a table with a row for each zone's controller, ovn-northd and gateways. */
export function formatComponentTable(zones: readonly ZoneStatus[], palette: TerminalPalette): string {
  const omitRepeated = createRepeatedErrorFilter();
  const rows = zones.flatMap(({ zone, liveness: { activeController, controller, northd, gateways } }) =>
    [
      { name: nameController(activeController), liveness: controller },
      { name: "ovn-northd", liveness: northd },
      ...gateways.map(({ name, liveness }) => ({ name: `gateway ${name}`, liveness })),
    ].map(({ name, liveness }, i) => [
      i === 0 ? zone : "",
      name,
      liveness.state === "not-working" ? NOT_WORKING : nameComponentState(liveness),
      omitRepeated(describe(liveness)),
    ]),
  );
  const styles = new Map([
    ["working", palette.healthy],
    [NOT_WORKING, palette.failed],
    ["unknown", palette.warning],
  ]);
  return formatTextTable(["ZONE", "COMPONENT", "STATE", "DETAILS"], rows, palette, styles);
}

function describe(liveness: ComponentLiveness): string {
  return liveness.state === "unknown" ? `${liveness.text}; ${liveness.hint}` : liveness.text;
}
