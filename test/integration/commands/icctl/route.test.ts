import { join } from "node:path";
import { expect, test } from "vitest";
import { parseJsonOutput } from "#test/harness/json-output";
import { createTempDirectory, OVN_IC_COMMAND, runOvnIc, runProgram } from "#test/harness/programs/ic-daemon";
import { asLiveResult, maskRemotes } from "#test/harness/programs/source-option";
import { startTwoZones } from "#test/harness/zones/zones";

test("route shows where a route is filtered, and its fix lets the route through", async () => {
  const { sandbox, nbctl, settled } = await startTwoZones();
  const learned = await runOvnIc(sandbox, "route", "explain", "10.0.1.7");
  expect(learned).toMatchObject({ status: 0, stderr: "" });
  expect(learned.stdout).toMatch(/^10\.0\.1\.7 \(10\.0\.1\.0\/24\) is learned by az2\/lr1\.\n/);

  const listed = await runOvnIc(sandbox, "route", "list", "--prefix=10.0.1.0/24", "--json");
  expect(parseJsonOutput(listed.stdout)).toMatchObject({
    routes: Array(2).fill({ prefix: "10.0.1.1/24", network: "10.0.1.0/24" }),
  });
  expect((await runOvnIc(sandbox, "route", "list", "--prefix=10.0.1.0/24")).stdout).toMatch(
    /^1 route, 2 instances: .*\n\nPREFIX .*\n(10\.0\.1\.0\/24 +169\.254\.100\.1 .*\n){2}$/,
  );

  await nbctl("az2", "set", "NB_Global", ".", "options:ic-route-denylist=10.0.1.0/24,192.0.2.0/24");
  await nbctl("az2", "set", "Logical_Router", "lr1", "options:ic-route-filter-learn=10.0.1.0/25");
  await settled();
  const asked = ["route", "explain", "10.0.1.0/24", "--source=az1/lr1", "--to=az2"];
  const kept = await runOvnIc(sandbox, ...asked);
  expect(kept.status).toBe(2);
  expect(kept.stdout).toMatch(
    /^10\.0\.1\.0\/24 from az1\/lr1 is not learned by az2\/lr1: deny-list \(NB_Global /,
  );
  expect(kept.stdout).toMatch(/after fix +rejected by allow-list \(.*\): only 10\.0\.1\.0\/25 is allowed$/m);

  const file = join(createTempDirectory(), "a.snap");
  expect(await runOvnIc(sandbox, "snapshot", "save", file)).toMatchObject({ status: 0 });
  const questions = [
    asked,
    [...asked, "--json"],
    [...asked, "-v"],
    ["route", "list"],
    ["route", "list", "--json"],
  ];
  for (const args of questions) {
    const live = await runOvnIc(sandbox, ...args);
    const stored = await runProgram([...OVN_IC_COMMAND, ...args, "--from", file], {
      PATH: process.env["PATH"],
    });
    expect(asLiveResult(stored)).toEqual(maskRemotes(live));
    if (args.includes("--json")) parseJsonOutput(live.stdout);
  }

  // Follow each suggested command until the route is learned.
  for (const option of [
    "ic-route-denylist=192.0.2.0/24",
    'ic-route-filter-learn="10.0.1.0/25,10.0.1.0/24"',
  ]) {
    const { stdout } = await runOvnIc(sandbox, ...asked);
    const [, command = ""] = /^Next, in az2: ovn-nbctl --db=\S+ (.*)$/m.exec(stdout) ?? [];
    expect(command).toContain(`options:${option}`);
    await nbctl("az2", ...command.replaceAll("'", "").split(" "));
    await settled();
  }
  expect(await runOvnIc(sandbox, ...asked)).toMatchObject({ status: 0 });
});

test("route refers to doctor if no option helps, and reports features the schema lacks", async () => {
  const { sandbox, nbctl, settled } = await startTwoZones();
  await nbctl("az1", "lb-add", "web", "192.0.2.10:80", "10.0.1.9:80", "--", "lr-lb-add", "lr1", "web");
  await nbctl("az1", "set", "NB_Global", ".", "options:ic-route-adv-lb=true");
  await nbctl("az2", "set", "Logical_Router_Port", "lr1-ts1", "networks=192.168.9.2/24");
  await settled();
  const loadBalancer = await runOvnIc(sandbox, "route", "explain", "192.0.2.10");
  expect(loadBalancer.stdout).toMatch(/^192\.0\.2\.10 .* is not advertised by az1\/lr1: schema-too-old/);
  const { stdout } = await runOvnIc(sandbox, "route", "explain", "10.0.1.0/24", "--to=az2");
  expect(stdout).toMatch(/^10\.0\.1\.0\/24 .*: nexthop-not-on-network .*^Next: ovn-icctl doctor$/ms);
});

test("route distinguishes a missing route from an unknown result", async () => {
  const { sandbox } = await startTwoZones();
  const none = await runOvnIc(sandbox, "route", "explain", "10.0.0.0/16");
  expect(none.status).toBe(2);
  expect(none.stdout).toMatch(/^10\.0\.0\.0\/16 was not found on any router or in IC-SB\.\n/);
  expect(none.stdout).toMatch(/^10\.0\.1\.0\/24 +more specific$/m);
  await sandbox.processes.get("az2/nb")?.stop();
  const unclear = await runOvnIc(sandbox, "route", "explain", "10.9.0.0/16", "--source=az2");
  expect(unclear.status).toBe(1);
  expect(unclear.stdout).toMatch(/^10\.9\.0\.0\/16: status unknown, /);
  expect(await runOvnIc(sandbox, "route", "explain", "10.9.0.0/16", "--to=az9")).toMatchObject({
    status: 1,
    stderr: 'ovn-icctl route explain: unknown zone "az9"\nhint: did you mean "az1"?\n',
  });
  expect(await runOvnIc(sandbox, "route", "explain", "nonsense")).toMatchObject({
    status: 1,
    stderr: "ovn-icctl route explain: nonsense is not a valid prefix or IP address\n",
  });
});
