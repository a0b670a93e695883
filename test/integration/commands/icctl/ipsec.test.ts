import { join } from "node:path";
import { expect, test } from "vitest";
import { parseJsonOutput } from "#test/harness/json-output";
import { createTempDirectory, runOvnIc } from "#test/harness/programs/ic-daemon";
import {
  addRouter,
  createTestController,
  setGateway,
  settle,
  startTwoZones,
} from "#test/harness/zones/zones";

test("IPsec in only some connected zones is an error, and attach refuses to connect such zones", async () => {
  const { sandbox, az1, az2, nbctl } = await startTwoZones({}, { azs: ["az1", "az2", "az3"] });
  const run = (command: string, ...args: string[]) => runOvnIc(sandbox, ...command.split(" "), ...args);
  const az3 = createTestController(sandbox, "az3");
  az3.start();
  await addRouter(sandbox, "az3", 3);
  for (const n of [1, 2]) await setGateway(sandbox, `az${n}`, `gw${n}`);
  await settle(sandbox, az1, az2, az3);
  const snapshot = join(createTempDirectory(), "before.snap");
  await run("snapshot save", snapshot);

  await nbctl("az1", "--wait=sb", "set", "NB_Global", ".", "ipsec=true");
  const text = expect.stringContaining("zone az1 uses IPsec, but zone az2 does not");
  expect(await run("status")).toMatchObject({
    status: 2,
    stdout: expect.stringMatching(/^az1 has failed; az2 could not be fully checked/),
  });
  expect(parseJsonOutput((await run("doctor --switch=ts1 --json")).stdout)).toMatchObject({
    findings: expect.arrayContaining([
      expect.objectContaining({ code: "IC0109", zone: "az1", severity: "error", text }),
    ]),
  });
  expect(parseJsonOutput((await run("gateway list --json")).stdout)).toMatchObject({
    gateways: [{ ipsec: true }, { ipsec: false }, { ipsec: false }],
    ports: [{ state: "down", text }, { state: "no-failover" }],
  });
  expect((await run("snapshot diff", snapshot)).stdout).toMatch(/option.*ipsec/);

  await nbctl("az2", "--wait=sb", "set", "NB_Global", ".", "ipsec=true");
  expect(await run("status")).toMatchObject({ status: 0 });
  expect((await run("trace az1/lr1 10.0.2.1")).stdout).toMatch(/with\s+IPsec,\s+\+92/);
  expect(await run("attach az3/lr1 ts1 --yes")).toMatchObject({
    status: 1,
    stderr: expect.stringContaining("uses IPsec, but zone az3 does not"),
  });
});
