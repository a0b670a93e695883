/** Two zones on IC databases with RBAC. Zone az1 is unrestricted, and zone az2 uses its TLS certificate. */
import type { Controller } from "#core/sync/controller/index";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import { selectRows, startTwoZones } from "#test/harness/zones/zones";

export const OWNED_TABLES = ["Gateway", "Encap", "Port_Binding", "Route"];

export const waitFor = (controller: Controller, condition: () => boolean) =>
  controller.waitUntil(condition, AbortSignal.timeout(WAIT_TIMEOUT_MS));

export async function startRbacZones() {
  const errors: string[] = [];
  const problems: string[] = [];
  const denied: string[] = [];
  const zones = await startTwoZones(
    {},
    { rbac: true },
    {
      onRbacError: (text) => errors.push(text),
      onProblem: ({ text }) => problems.push(text),
      onRejected: (_, outcome) => {
        if (outcome.denied) denied.push(outcome.text ?? "");
      },
    },
  );
  const { sandbox } = zones;
  const listOwners = async () => {
    const rows = await Promise.all(
      OWNED_TABLES.map((table) => selectRows(sandbox, "ic.sb", table, "rbac_owner")),
    );
    return rows.map((owners) => [...new Set(owners.flat())].join());
  };
  // OVN's ovn-ic-sbctl does not support the owner column.
  const transact = (...operations: object[]) =>
    sandbox.run("ovsdb-client", [
      "transact",
      sandbox.icSb,
      JSON.stringify(["OVN_IC_Southbound", ...operations]),
    ]);
  return { ...zones, errors, problems, denied, listOwners, transact };
}
