// Questions and changes that need rows outside their own routing domains, in a deployment with one tenant.

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { joinCtlCommands } from "#sandbox/command-line";
import { shareTenants } from "#test/harness/icctl/tenants";
import { createTempDirectory, runOvnIc } from "#test/harness/programs/ic-daemon";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";

const getSandbox = shareTenants({ tenants: 1 });
const nbctl = async (zone: string, ...commands: string[]) =>
  (await getSandbox()).run("ovn-nbctl", ["--wait=sb", ...joinCtlCommands(...commands)], zone);

async function run(line: string) {
  const { status, stdout, stderr } = await runOvnIc(await getSandbox(), ...line.split(" "));
  return { status, output: (stdout + stderr).replace(/\s+/g, " ") };
}

beforeAll(async () => {
  await nbctl(
    "az1",
    "lr-add blue",
    "ls-add blue-net",
    "lrp-add blue blue-gw 0a:09:00:00:00:01 10.9.0.1/24 10.2.0.1/24",
    "lsp-add blue-net blue-link",
    "set Logical_Switch_Port blue-link type=router addresses=router options:router-port=blue-gw",
    "lsp-add blue-net web",
    "lsp-set-addresses web '0a:09:00:00:00:02 10.9.0.2'",
    "lr-route-add vpc-t1 10.8.0.0/15 10.1.0.11",
  );
}, WAIT_TIMEOUT_MS);

describe.sequential("an unattached router in az1", () => {
  test.each([
    ["route explain 10.9.0.2", "not advertised by az1/blue"],
    ["route explain 10.2.0.0/24 --source=az1", "not advertised by az1/blue"],
    ["route explain 10.2.0.0/24 --to=az1/blu", 'did you mean "blue"?'],
    ["trace t1-az2-vm1 10.9.0.2", "exists only in other domains"],
  ])("%s prints %s", async (line, text) => {
    expect((await run(line)).output).toContain(text);
  });

  test("route explain names the missing switch of a zone that has no attached router", async () => {
    expect(await run("detach az2/vpc-t1 ts-t1 --yes")).toMatchObject({ status: 0 });
    expect(await run("route explain 10.1.0.0/24 --to=az2")).toEqual({
      status: 2,
      output: expect.stringContaining("the zone shares no transit switch with az1/vpc-t1 (on ts-t1)"),
    });
  });

  test("changes of one domain are refused if IC-NB has none of the zones' transit switches", async () => {
    const sandbox = await getSandbox();
    for (const zone of ["az1", "az2"]) {
      await sandbox.processes.get(`${zone}/ovn-ic`)?.stop();
      // OVN's controller does not record the identity of IC-NB.
      await nbctl(zone, "clear NB_Global . external_ids");
    }
    expect(await run("nbctl ts-del ts-t1 -- ts-add foreign")).toMatchObject({ status: 0 });
    const file = join(createTempDirectory(), "new.json");
    writeFileSync(file, JSON.stringify({ version: 1, name: "new", transit_switches: { new: {} } }));
    for (const line of [
      `apply ${file}`,
      "attach az1/blue foreign --address=169.254.9.1/24",
      "detach az1/vpc-t1 ts-t1",
    ])
      expect(await run(`${line} --dry-run`), line).toEqual({
        status: 1,
        output: expect.stringContaining("IC0211"),
      });
  });
});
