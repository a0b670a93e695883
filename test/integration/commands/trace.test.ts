import { join } from "node:path";
import { expect, test } from "vitest";
import { parseJsonOutput } from "#test/harness/json-output";
import { createTempDirectory, OVN_IC_COMMAND, runOvnIc, runProgram } from "#test/harness/programs/ic-daemon";
import { startTwoZones } from "#test/harness/zones/zones";

test("the suggested fix unblocks the path, and a snapshot gives the same result", async () => {
  const { sandbox, nbctl, settled } = await startTwoZones();
  const asked = ["trace", "az1/lr1", "az2/lr1"];
  const stopped = await runOvnIc(sandbox, ...asked);
  expect(stopped).toMatchObject({ status: 2, stderr: "" });
  expect(stopped.stdout).toMatch(
    /^az1\/lr1 \(10\.0\.1\.1\) cannot reach az2\/lr1 \(10\.0\.2\.1\): in az1, router port lr1-ts1: /,
  );
  const steps = [...stopped.stdout.matchAll(/^Next, in (\w+): ovn-nbctl (.*)$/gm)];
  expect(steps.map(([, zone]) => zone)).toEqual(["az1", "az2"]);
  for (const [, zone = "", command = ""] of steps) await nbctl(zone, ...command.split(" "));
  await settled();
  // Claim the ports as ovn-controller does on a gateway.
  for (const n of [1, 2]) await sandbox.run("ovn-sbctl", ["lsp-bind", "cr-lr1-ts1", `gw${n}`], `az${n}`);
  await settled();
  const file = join(createTempDirectory(), "a.snap");
  expect(await runOvnIc(sandbox, "snapshot", "save", file)).toMatchObject({ status: 0 });
  for (const more of [[], ["-v"], ["--json"], ["--json", "--tcp=443"]]) {
    const live = await runOvnIc(sandbox, ...asked, ...more);
    expect(live).toMatchObject({ status: 0, stderr: "" });
    if (more.includes("--json")) expect(parseJsonOutput(live.stdout)).toMatchObject({ verdict: "reachable" });
    const saved = [...OVN_IC_COMMAND, ...asked, ...more, "--from", file];
    expect(await runProgram(saved, { PATH: process.env["PATH"] })).toEqual(live);
  }

  // The output explains a missing route.
  await nbctl("az1", "set", "NB_Global", ".", "options:ic-route-denylist=10.0.2.0/24");
  await settled();
  const { stdout, status } = await runOvnIc(sandbox, ...asked);
  expect(status).toBe(2);
  expect(stdout).toMatch(
    /^Route: 10\.0\.2\.1 \(10\.0\.2\.0\/24\) .* is not learned by az1\/lr1: deny-list /m,
  );
  expect(stdout).toMatch(/^Next, in az1: ovn-nbctl remove NB_Global \. options ic-route-denylist$/m);
});

test("trace gives no verdict for missing data or ambiguous arguments", async () => {
  const { sandbox } = await startTwoZones();
  const refused = async (...args: string[]) => {
    const { status, stderr, stdout } = await runOvnIc(sandbox, "trace", ...args);
    expect([status, stdout]).toEqual([1, ""]);
    return stderr;
  };
  expect(await refused("lr1", "az2/lr1")).toBe(
    "ovn-icctl trace: lr1 is ambiguous: it matches az1/lr1 (Logical_Router), az2/lr1 (Logical_Router)\n",
  );
  expect(await refused("az1/lr1", "lr9")).toBe('ovn-icctl trace: unknown port or router "lr9"\n');
  expect(await refused("az1/lr1", "fd00::1")).toMatch(/have no address family in common/);
  expect(await refused("az1/lr1", "az2/lr1", "--ovn-trace", "--from=a.snap")).toMatch(
    /cannot be used with --from/,
  );
  await sandbox.processes.get("az2/nb")?.stop();
  const { status, stdout } = await runOvnIc(sandbox, "trace", "az1/lr1", "10.0.2.1", "--json");
  expect(status).toBe(2);
  expect(parseJsonOutput(stdout)).toMatchObject({ return: { verdict: "unknown" } });
  expect(await refused("az1/lr1", "vm2")).toMatch(/: cannot locate vm2: cannot read az2 \(/);
});
