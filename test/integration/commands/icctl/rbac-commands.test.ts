/** Commands on IC databases with RBAC. Zone az1 is unrestricted, and zone az2 uses its TLS certificate. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { getRestrictedAccess } from "#sandbox/index";
import { formatTlsArgs } from "#sandbox/rbac";
import { expireWaits } from "#test/harness/expiring-waits";
import { runOvnIc } from "#test/harness/programs/ic-daemon";
import { expectEventually } from "#test/harness/wait";
import { createTestController, selectRows, startTestSandbox, startTwoZones } from "#test/harness/zones/zones";

test("sync, --commands and rbac status account for the limits of RBAC and of OVN's programs", async () => {
  const { sandbox, az1, az2 } = await startTwoZones({}, { rbac: true });
  const run = (...args: string[]) => runOvnIc(sandbox, ...args);
  expect((await run("rbac", "status")).stdout).toMatch(/^az2 +restricted/m);
  await Promise.all([az1.close(), az2.close()]);
  expect(await run("rbac", "status")).toMatchObject({
    status: 2,
    stdout: expect.stringMatching(
      /^ {2}the controller of zone az1 is stopped or paused$.*^az1 +unknown \(it does not/ms,
    ),
  });

  const { icNb, icSb, tls } = getRestrictedAccess(sandbox.layout, "az2");
  const sync = ["sync", "--zone=az2", `--ic-nb-db=${icNb}`, `--ic-sb-db=${icSb}`, ...formatTlsArgs(tls)];
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts2"]);
  const incomplete = await run(...sync);
  expect(incomplete.stderr).toContain("no tunnel key is allocated for transit switch ts2");
  expect(incomplete.status).toBe(1);
  expect(await run("sync", "--zone=az1")).toMatchObject({ status: 0 });
  expect(await run(...sync)).toMatchObject({ status: 0 });

  const { stdout } = await run("az", "rename", "az2", "rome", "--dry-run", "--commands");
  const [, command = ""] = /^ovn-icctl (sbctl .*?)\n\n/ms.exec(stdout) ?? [];
  const words = command.split(/[\s\\]+/);
  expect(words).toContain("rbac_owner=rome");
  expect(await run(...words)).toMatchObject({ status: 0 });
  expect(await selectRows(sandbox, "ic.sb", "Gateway", "rbac_owner")).toEqual([["az1"], ["rome"]]);
  await run(...words.map((word) => word.replace("=rome", "=az2")));

  // The last report of a zone that runs from cron stays valid.
  await sandbox.run("ovn-nbctl", ["set", "NB_Global", ".", "external_ids:interconn-mode=cron"], "az2");
  // Older releases of OVN's controller advertise routes without the router's UUID.
  expect((await run("rbac", "status")).stdout).toMatch(/^az2 +restricted/m);
  for (const [uuid] of await selectRows(sandbox, "ic.sb", "Route", "_uuid"))
    await sandbox.run("ovn-ic-sbctl", ["remove", "Route", String(uuid), "external_ids", "lr-id"]);
  expect((await run("rbac", "status")).stdout).toMatch(/^az2 +unknown \(it runs OVN's controller\)/m);
});

test("apply does not verify a new transit switch while all controllers are restricted", async () => {
  const sandbox = await startTestSandbox({ rbac: true, northd: false, unrestrictedZones: [], azs: ["az1"] });
  const controller = createTestController(sandbox, "az1");
  controller.start();
  await expectEventually(async () => controller.view.options.get("ovn-ic-rbac-restricted"), "true");
  const manifest = join(sandbox.dir, "manifest.json");
  writeFileSync(manifest, JSON.stringify({ version: 1, transit_switches: { ts1: {} } }));
  const { status, stdout, stderr } = await expireWaits(/^verification: .*no tunnel key/, () =>
    runOvnIc(sandbox, "apply", "--yes", manifest),
  );
  expect(stdout + stderr).toContain("no tunnel key has been allocated for transit switch ts1");
  expect(status).toBe(4);
});
