import type { Diagnostic } from "#core/model/diagnostics/diagnostic";
import { nbGlobalRef } from "#core/model/zone/zone-options";
import { suggestCommand } from "#core/util/suggested-commands";
import type { ControllerView } from "./controller-view.ts";

/**
 * Returns the reason why a restricted controller must suspend its writes, or null. The zone's name must be the
 * same in NB, in IC-SB and in the certificate, because the controller cannot change the last two.
 */
export function describeNameMismatch(view: ControllerView): Diagnostic | null {
  const { name, zone } = view.identity;
  if (!view.hasRbac || view.access?.restricted !== true || name === "") return null;
  const describe = (cause: string, fix: string): Diagnostic => {
    const summary = `${cause}: synchronization is suspended, except for gateway failover`;
    return { reason: "rbac-name-mismatch", text: `${summary}. ${fix}`, summary, subject: nbGlobalRef(view) };
  };
  const { clientName } = view.access;
  if (clientName !== null && clientName !== name)
    return describe(
      `the zone is named ${name} (NB_Global.name), but the common name (CN) in its certificate is ${clientName}`,
      `Restart the controller with a certificate for ${name}, or correct the zone name`,
    );
  const registered = view.icSb.Availability_Zone.follow(zone)?.name ?? name;
  if (registered === name) return null;
  return describe(
    `the zone is named ${name} (NB_Global.name) but is registered as ${registered}, and RBAC does not allow a zone to rename itself`,
    `To rename the zone in IC-SB: ${suggestCommand("az", "adopt", registered, name)}`,
  );
}
