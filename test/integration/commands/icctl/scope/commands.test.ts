// `--switch` and `--router`, and the commands that select a routing domain on their own.

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { joinCtlCommands } from "#sandbox/command-line";
import { shareTenants } from "#test/harness/icctl/tenants";
import { parseJsonOutput } from "#test/harness/json-output";
import { createTempDirectory, runOvnIc } from "#test/harness/programs/ic-daemon";
import { asLiveResult, maskRemotes } from "#test/harness/programs/source-option";
import { waitUntil } from "#test/harness/wait";
import { PUBLIC_NETWORK_COMMANDS } from "./tenant-changes.ts";

const getTenants = shareTenants({ tenants: 16 });
const run = async (...args: string[]) => runOvnIc(await getTenants(), ...args);
const nbctl = async (zone: string, ...commands: string[]) =>
  (await getTenants()).run("ovn-nbctl", ["--wait=sb", ...joinCtlCommands(...commands)], zone);
const listTenants = (text: string) => [...new Set(text.match(/(?<=ts-|vpc-)t\d+/g))].sort();

async function takeSnapshot(): Promise<string> {
  const file = join(createTempDirectory(), "state.snap");
  expect(await run("snapshot", "save", file)).toMatchObject({ status: 0 });
  return file;
}

describe.sequential("16 tenants", () => {
  test.each([
    ["topology", "--switch=ts-t3,ts-t4"],
    ["gateway list", "--router=az2/vpc-t3", "--switch=ts-t4"],
    ["route list", "--router=vpc-t3", "--router=vpc-t4"],
    ["route explain 10.1.0.0/24", "--switch=ts-t3", "--switch=ts-t4"],
  ])("%s %s lists only the selected tenants", async (command, ...options) => {
    const { status, stdout } = await run(...command.split(" "), ...options, "--json");
    parseJsonOutput(stdout);
    expect([status, listTenants(stdout)]).toEqual([0, ["t3", "t4"]]);
  });

  test.each(["az1/vcp-t3", "vcp-t3"])("attach %s suggests a router of another domain", async (router) => {
    expect((await run("attach", router, "ts-t4", "--dry-run")).stderr).toContain('did you mean "vpc-t3"?');
  });

  test.each([
    ["--switch=ts-t33", 'unknown transit switch or transit router "ts-t33"\nhint: did you mean "ts-t'],
    ["--router=az1/vpc-x3", 'unknown router "az1/vpc-x3"\nhint: did you mean "az1/vpc-t3"?'],
  ])("status %s fails with a suggestion", async (option, message) => {
    expect(await run("status", option)).toMatchObject({
      status: 1,
      stderr: expect.stringContaining(message),
    });
  });

  test("status of an unused transit switch describes it and the zones in one sentence", async () => {
    await run("nbctl", "ts-add", "unused");
    const { stdout } = await run("status", "--switch=unused");
    await run("nbctl", "ts-del", "unused");
    expect(stdout).toMatch(/^unused is healthy; neither zone has transit ports/);
  });

  test("status of an unattached router does not report its zone as unattached", async () => {
    await nbctl("az1", "lr-add spare");
    const { stdout } = await run("status", "--router=spare");
    await nbctl("az1", "lr-del spare");
    expect(stdout).toMatch(
      /(neither zone|none of the \d zones) has transit ports in the selected routing domains/i,
    );
    expect(stdout).not.toContain("attached to a transit switch");
  });

  test("a disabled port fails only its own domain, live and in a snapshot", async () => {
    const before = await takeSnapshot();
    await nbctl("az1", "lrp-set-enabled lrp-vpc-t2-ts-t2 disabled");
    const after = await takeSnapshot();
    for (const command of [
      ["status"],
      ["doctor", `--from=${after}`],
      ["reachability"],
      ["snapshot", "diff", before],
    ]) {
      expect(await run(...command, "--switch=ts-t2"), command[0]).toMatchObject({ status: 2 });
      expect(await run(...command, "--switch=ts-t1"), command[0]).toMatchObject({ status: 0 });
    }
  });

  test("a router that has lost its port is still reported with the switch", async () => {
    await nbctl("az1", "lsp-del lsp-ts-t5-az1-vpc-t5");
    expect(await run("doctor", "--switch=ts-t5")).toMatchObject({
      status: 2,
      stdout: expect.stringContaining("IC0414"),
    });
  });

  test.each([
    ["the name that Incus uses", "t10", "ts-t10", 100],
    ["the name that kube-ovn uses", "t11", "az1-ts-t11", 100],
    ["a subnet that no other tenant uses", "t12", "uplink", 112],
  ])("a disconnected port is found by %s", async (_title, tenant, name, subnet) => {
    const set = `set Logical_Router_Port lrp-vpc-${tenant}-ts-${tenant} networks=169.254.${subnet}`;
    await nbctl("az2", `${set}.2/24`);
    await nbctl("az1", `lsp-del lsp-ts-${tenant}-az1-vpc-${tenant}`, `${set}.1/24 name=${name}`);
    const isWithdrawn = async () => !(await nbctl("az2", `lsp-list ts-${tenant}`)).includes("az1");
    await waitUntil(isWithdrawn, "the remote port is removed");
    for (const option of [`--switch=ts-${tenant}`, `--router=az2/vpc-${tenant}`])
      expect((await run("doctor", option)).stdout, option).toContain(`port ${name} of router vpc-${tenant}`);
  });

  test("trace follows an external next hop that has another prefix length or is a NAT address", async () => {
    const connect = (router: string, host: number, length: number) => [
      `lrp-add ${router} up${host} 0a:02:00:00:00:0${host} 203.0.113.${host}/${length}`,
      `lsp-add public to${host}`,
      `set Logical_Switch_Port to${host} type=router addresses=router options:router-port=up${host}`,
    ];
    const edge = ["lr-add edge", "lr-nat-add edge snat 203.0.113.3 10.9.0.0/24", ...connect("edge", 2, 25)];
    await nbctl("az1", ...PUBLIC_NETWORK_COMMANDS, ...connect("vpc-t13", 1, 24), ...edge);
    for (const nexthop of ["203.0.113.2", "203.0.113.3"]) {
      await nbctl("az1", `--may-exist lr-route-add vpc-t13 10.2.0.11/32 ${nexthop}`);
      expect((await run("trace", "t13-az1-vm1", "t13-az2-vm1")).stdout, nexthop).toContain("router edge");
    }
  });

  test("trace and route explain give the same answer live as on a snapshot of everything", async () => {
    const from = `--from=${await takeSnapshot()}`;
    for (const command of [
      "trace t2-az1-vm1 10.2.0.11",
      "trace t1-az1-vm1 t3-az2-vm1",
      "trace t1-az1-vm1 192.0.2.200",
      "trace t1-az1-vm9 10.2.0.11",
      "route explain 10.2.0.0/24 --to az1/vpc-t1",
      "route explain 10.2.0.0/24 --to az1/vpc-t99",
    ])
      expect(maskRemotes(await run(...command.split(" "))), command).toEqual(
        asLiveResult(await run(...command.split(" "), from)),
      );
  });

  test("attach refuses a port name that another tenant uses", async () => {
    await nbctl("az1", "lr-add spare");
    const { status, stderr } = await run("attach", "az1/spare", "ts-t7", "--switch-port=t8-az1-vm1", "--yes");
    expect([status, stderr]).toEqual([1, expect.stringContaining("switch port t8-az1-vm1 already exists")]);
  });

  test("detach verifies that the other zone has lost the route", async () => {
    const { status, stdout } = await run("detach", "az1/vpc-t9", "ts-t9", "--yes", "--force", "--json");
    expect([status, parseJsonOutput(stdout)]).toMatchObject([0, { verification: { result: "verified" } }]);
    expect(await nbctl("az2", "lr-route-list vpc-t9")).not.toContain("10.1.0.0/24");
  });

  test("attach verifies the rows that the controllers add to the domain", async () => {
    const sandbox = await getTenants();
    const bind = ["wait-until Port_Binding cr-lrp-vpc-t9-ts-t9", "lsp-bind cr-lrp-vpc-t9-ts-t9 az1-gw1"];
    const [{ status, stdout }] = await Promise.all([
      run("attach", "az1/vpc-t9", "ts-t9", "--gateway=az1-gw1", "--yes", "--json"),
      sandbox.run("ovn-sbctl", joinCtlCommands(...bind), "az1"),
    ]);
    expect([status, parseJsonOutput(stdout)]).toMatchObject([0, { verification: { result: "verified" } }]);
    expect(await nbctl("az2", "lr-route-list vpc-t9")).toContain("10.1.0.0/24");
  });

  test("attach does not enable advertising for the other tenants, and a manifest that does shows the effect on them", async () => {
    await nbctl("az1", "remove NB_Global . options ic-route-adv");
    const isWithdrawn = async () => !(await nbctl("az2", "lr-route-list vpc-t16")).includes("10.1.0.0/24");
    await waitUntil(isWithdrawn, "the routes are withdrawn");
    const attached = await run("attach", "az1/spare", "ts-t7", "--dry-run");
    expect(listTenants(attached.stdout)).toEqual(["t7"]);
    expect(attached.stderr).toContain("the zone does not set ic-route-adv\n");
    const manifest = join(createTempDirectory(), "options.yaml");
    writeFileSync(
      manifest,
      "version: 1\nname: options\nzones: { az1: { options: { ic-route-adv: true } } }\n",
    );
    const { stdout } = await run("apply", manifest, "--dry-run", "--json");
    expect(listTenants(stdout)).toContain("t16");
  });
});
