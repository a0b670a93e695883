/** A tenant's life as a series of commits. CI plans each on a snapshot, and the merge applies that plan. */
import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { shareTenants } from "#test/harness/icctl/tenants";
import { parseJsonOutput } from "#test/harness/json-output";
import {
  createTempDirectory,
  OVN_ICCTL_COMMAND,
  runOvnIc,
  runProgram,
} from "#test/harness/programs/ic-daemon";
import { SLOW_TEST_TIMEOUT_MS } from "#test/harness/wait";
import { followGatewayPriorities } from "#test/harness/zones/gateway-claims";

const getTenants = shareTenants({ tenants: 1, vms: 1 });

function formatTenant(subnet: string, port: object = {}): string {
  const zone = (spec: object) => ({ routers: { red: { transit_switches: { "ts-red": spec } } } });
  const assertions = [{ from: "az1/red", to: "az2/red", expect: "reachable" }];
  const transit_switches = { "ts-red": { other_config: { subnet }, assertions } };
  return JSON.stringify({
    version: 1,
    name: "red",
    transit_switches,
    zones: { az1: zone(port), az2: zone({}) },
  });
}

test("each commit from onboarding to offboarding is checked offline", {
  timeout: SLOW_TEST_TIMEOUT_MS,
}, async () => {
  const sandbox = await getTenants();
  for (const n of [1, 2]) {
    await followGatewayPriorities(sandbox, `az${n}`);
    const commands = [
      "lr-add red",
      `lrp-add red red-net 0a:00:00:00:77:0${n} 10.77.${n}.1/24`,
      "ls-add red-net",
      "lsp-add red-net net-red",
      "set Logical_Switch_Port net-red type=router addresses=router options:router-port=red-net",
    ];
    await sandbox.run("ovn-nbctl", commands.join(" -- ").split(" "), `az${n}`);
  }
  const [repository, artifacts] = [createTempDirectory(), createTempDirectory()];
  const [file, snapshot, plan] = [
    join(repository, "tenants/red.yaml"),
    join(artifacts, "snap"),
    join(artifacts, "plan"),
  ];
  const tenants = join(repository, "tenants");
  const git = (...args: string[]) =>
    execFileSync("git", ["-C", repository, "-c", "user.name=ci", "-c", "user.email=ci@example.com", ...args]);
  const commit = (text: string) => {
    writeFileSync(file, text);
    git("add", "--all");
    git("commit", "--quiet", "--message=change");
  };
  const live = (...args: string[]) => runOvnIc(sandbox, ...args);
  /** Plans without the sandbox's environment, and returns the exit status and the result. */
  const check = async (...args: string[]) => {
    expect(await live("snapshot", "save", snapshot, "--overwrite")).toMatchObject({ status: 0 });
    const options = ["--dry-run", "--json", "--from", snapshot, "--out", plan, "--overwrite"];
    const { status, stdout } = await runProgram([...OVN_ICCTL_COMMAND, "apply", ...args, ...options]);
    return [status, parseJsonOutput(stdout)];
  };
  const checkAndMerge = async (...args: string[]) => {
    expect(await check(...args)).toMatchObject([2, { status: "planned", errors: [], drift: [] }]);
    expect(await live("apply", ...args, "--plan", plan)).toMatchObject({ status: 0 });
  };
  const expectNoDrift = async () =>
    expect(await check(tenants, "--prune")).toMatchObject([0, { status: "unchanged", drift: [] }]);
  const getNetworks = () =>
    sandbox.run("ovn-nbctl", ["get", "Logical_Router_Port", "lrp-red-ts-red", "networks"], "az2");
  git("init", "--quiet");
  mkdirSync(tenants);
  writeFileSync(join(tenants, "base.yaml"), "version: 1\nname: base\n");

  commit(formatTenant("169.254.77.0/24"));
  await checkAndMerge(tenants, "--prune");
  await expectNoDrift();

  commit(formatTenant("169.254.77.0/24", { options: { "ic-route-filter-learn": "10.9.0.0/16" } }));
  expect(await check(tenants, "--prune")).toMatchObject([
    1,
    { status: "refused", errors: [{ code: "IC0651" }, { waiver: "closed-paths=az1/red" }] },
  ]);
  git("revert", "--no-edit", "HEAD");
  await expectNoDrift();

  commit(formatTenant("100.64.77.0/24"));
  await checkAndMerge(tenants, "--prune");
  expect(await getNetworks()).toContain("100.64.77.2/24");
  await expectNoDrift();

  await sandbox.run(
    "ovn-nbctl",
    ["set", "Logical_Router_Port", "lrp-red-ts-red", "options:ic-route-tag=x"],
    "az1",
  );
  expect(await check(tenants, "--prune")).toMatchObject([2, { drift: [{ kind: "unlisted-option" }] }]);
  commit(formatTenant("100.64.77.0/24", { options: { "ic-route-tag": null } }));
  await checkAndMerge(tenants, "--prune");
  await expectNoDrift();

  await checkAndMerge("--delete", file);
  git("rm", "--quiet", file);
  git("commit", "--quiet", "--message=offboard");
  await expectNoDrift();
  await expect(getNetworks()).rejects.toThrow();
  expect(await sandbox.run("ovn-ic-nbctl", ["ts-list"])).not.toContain("ts-red");
});
