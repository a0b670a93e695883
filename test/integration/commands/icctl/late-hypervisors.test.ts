import { join } from "node:path";
import { expect, test } from "vitest";
import { connectRouter } from "#sandbox/layouts/commands";
import { joinCtlCommands } from "#test/harness/command-line";
import { expireWaits } from "#test/harness/expiring-waits";
import { parseJsonOutput } from "#test/harness/json-output";
import { runOvnIc } from "#test/harness/programs/ic-daemon";
import { asLiveResult } from "#test/harness/programs/source-option";
import { acknowledgeNbCfg } from "#test/harness/zones/gateway-claims";
import { startTwoZones } from "#test/harness/zones/zones";

const HOUR_MS = 3_600_000;

test("hypervisors that are behind get one warning if they host an end of a path and have had time", async () => {
  const { sandbox, nbctl, sbctl, settled } = await startTwoZones();
  const run = (line: string) => runOvnIc(sandbox, ...line.split(" "));
  const setAge = (ms: number) => nbctl("az1", "set", "NB_Global", ".", `sb_cfg_timestamp=${Date.now() - ms}`);
  for (const n of [1, 2]) {
    await nbctl(`az${n}`, "--wait=sb", "lrp-set-gateway-chassis", "lr1-ts1", `gw${n}`);
    await sbctl(`az${n}`, "lsp-bind", "cr-lr1-ts1", `gw${n}`);
  }
  const link = {
    routerPort: "lr1-web",
    switchPort: "web-lr1",
    mac: "0a:00:00:00:09:fe",
    networks: ["10.0.9.254/24"],
  };
  await nbctl("az1", ...joinCtlCommands("ls-add web", "ls-add local", ...connectRouter("lr1", "web", link)));
  for (const [n, ls] of [
    [1, "web"],
    [2, "web"],
    [3, "local"],
  ]) {
    const port = [
      `lsp-add ${ls} guest${n}`,
      `lsp-set-addresses guest${n} '0a:00:00:00:09:0${n} 10.0.9.${n}'`,
    ];
    await nbctl("az1", "--wait=sb", ...joinCtlCommands(...port));
    await sbctl("az1", "chassis-add", `hv${n}`, "geneve", `192.0.2.10${n}`);
    await sbctl("az1", ...joinCtlCommands(`lsp-bind guest${n} hv${n}`, `create Chassis_Private name=hv${n}`));
  }
  await settled();

  const { stdout } = await expireWaits(/^hypervisors az1:/, () => run("status --probe"));
  expect(stdout).toMatch(/az1 +degraded +ovn-controller on hypervisors hv1, hv2 has not/);

  const trace = "trace guest1 az2/lr1 --fail-on=warning";
  // A time in the future stays recent on a slow machine.
  await setAge(-HOUR_MS);
  expect(await run(trace)).toMatchObject({ status: 0 });

  await setAge(HOUR_MS);
  const late = await run(`${trace} --json`);
  expect(late.status).toBe(2);
  expect(parseJsonOutput(late.stdout)).toMatchObject({
    verdict: "reachable",
    failedComponents: [{ chassis: "hv1" }],
  });
  expect((await run("trace guest1 guest2")).stdout.match(/^Warning.*/gm)).toEqual([
    expect.stringContaining("hypervisors az1/hv1, az1/hv2"),
  ]);
  const file = join(sandbox.dir, "late.snap");
  await run(`snapshot save ${file}`);
  expect(asLiveResult(await run(`${trace} --json --from ${file}`))).toEqual(late);

  await acknowledgeNbCfg(sandbox, "az1", "hv1");
  expect(await run(trace)).toMatchObject({ status: 0 });
  expect(await run("az drain az1 --yes")).toMatchObject({ status: 0 });
});
