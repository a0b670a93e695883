// Tests manifests of two tenants that share a zone and a hub, and have no private switches.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { expireWaits } from "#test/harness/expiring-waits";
import { shareTenants } from "#test/harness/icctl/tenants";
import { parseJsonOutput } from "#test/harness/json-output";
import { createTempDirectory, runOvnIc } from "#test/harness/programs/ic-daemon";

const getSandbox = shareTenants({ tenants: 1 });
const WAIVER = "join-domains:az1/blue/az1/red";

test("apply needs a waiver to remove the filter between two tenants of one zone", {
  timeout: 180_000,
}, async () => {
  const sandbox = await getSandbox();
  const directory = createTempDirectory();
  const write = (name: string, manifest: object) =>
    writeFileSync(join(directory, `${name}.json`), JSON.stringify({ version: 1, name, ...manifest }));
  const writeTenant = (name: string, options: object) =>
    write(name, {
      zones: {
        az1: {
          routers: { [name]: { transit_switches: { hub: { options, gateway_chassis: { "az1-gw1": 1 } } } } },
        },
      },
    });
  const apply = (...flags: string[]) => runOvnIc(sandbox, "apply", directory, "--prune", ...flags);

  write("hub", { transit_switches: { hub: { shared: true, other_config: { subnet: "169.254.200.0/24" } } } });
  for (const [i, name] of ["red", "blue"].entries()) {
    const commands = [
      `lr-add ${name} -- lrp-add ${name} ${name}-net 0a:00:00:00:99:01 10.1${i}.0.1/24`,
      `ls-add net-${name} -- lsp-add net-${name} net-${name}-router`,
      `set Logical_Switch_Port net-${name}-router type=router addresses=router options:router-port=${name}-net`,
    ];
    await sandbox.run("ovn-nbctl", ["--wait=sb", ...commands.join(" -- ").split(" ")], "az1");
    writeTenant(name, { "ic-route-filter-learn": "10.99.0.0/24" });
  }
  const first = await expireWaits(/^verification: .*not claimed/, () => apply("--yes"));
  expect(first.stdout + first.stderr).toContain("Applied");

  // The gateways have not claimed the ports, which must not hide the join.
  writeTenant("red", {});
  const refused = await apply("--yes", "--force");
  expect(refused.stderr).toContain(
    "joins az1/blue and az1/red, which a filter kept apart (owners blue and red)",
  );
  expect(refused.stderr).toContain(`--allow ${WAIVER}`);
  expect(refused.status).toBe(1);

  for (const name of ["red", "blue"])
    await sandbox.run("ovn-sbctl", ["lsp-bind", `cr-lrp-${name}-hub`, "az1-gw1"], "az1");
  const accepted = await apply("--dry-run", "--json", "--allow", WAIVER);
  expect(parseJsonOutput(accepted.stdout)).toMatchObject({
    domainJoins: [{ kind: "filter", waiver: WAIVER }],
    connections: [{ from: "az1/red", to: "az1/blue", isMutual: false }],
  });
  expect(accepted.status).toBe(2);
});
