/** Assertions, private transit switches and directories. The tests share a deployment, but no tenants. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { shareTenants } from "#test/harness/icctl/tenants";
import { parseJsonOutput } from "#test/harness/json-output";
import { createTempDirectory, runOvnIc } from "#test/harness/programs/ic-daemon";
import { followGatewayPriorities } from "#test/harness/zones/gateway-claims";

const getTenants = shareTenants({ tenants: 4, vms: 1 });
const SUCCESS = { status: 0, stderr: expect.not.stringContaining("error") };
const refusal = (text: string) => ({ status: 1, stderr: expect.stringContaining(text) });
const run = async (...args: string[]) => runOvnIc(await getTenants(), ...args);

/** Applies a directory with a file for each manifest name. The given text starts in line 3. */
function apply(manifests: Record<string, string>, ...args: string[]) {
  const directory = createTempDirectory();
  writeFileSync(join(directory, "README.md"), "Not a manifest");
  for (const [name, text] of Object.entries(manifests))
    writeFileSync(join(directory, `${name}.yaml`), `version: 1\nname: ${name}\n${text}\n`);
  return run("apply", directory, "--yes", ...args);
}

const declare = (name: string, spec: object) => `transit_switches:\n  ${name}: ${JSON.stringify(spec)}\n`;
const attach = (router: string, name: string) =>
  `zones:\n  az1: { routers: { ${router}: { transit_switches: { ${name}: } } } }\n`;
const reach = (n: number) => ({ from: `az1/vpc-t${n}`, to: `az2/vpc-t${n}`, expect: "reachable" });

test("a manifest replaces only its own assertions, does not adopt their switch, and its export changes nothing", async () => {
  const web = { ...reach(1), protocol: "tcp", port: 443 };
  const checkExport = async (assertions: object[], ...args: string[]) => {
    const file = join(createTempDirectory(), "export.json");
    const { stdout } = await run("export", "--json", ...args);
    expect(JSON.parse(stdout).transit_switches["ts-t1"]).toEqual({
      other_config: expect.anything(),
      assertions,
    });
    writeFileSync(file, stdout);
    expect(await run("apply", file, "--dry-run")).toEqual({
      status: 0,
      stdout: "No changes.\n",
      stderr: expect.stringMatching(/^(warning: .* not owned by any manifest.*\n +hint: .*\n)?$/),
    });
  };
  expect(await apply({ a: declare("ts-t1", { assertions: [reach(1)] }) }, "--adopt")).toMatchObject(SUCCESS);
  expect(await apply({ b: declare("ts-t1", { assertions: [web] }) }, "--prune", "--zone=az1")).toMatchObject({
    status: 6,
    stdout: expect.stringMatching(/^warning: manifest "a" owns .*\n +hint: .*{"version":1,"name":"a"}/),
  });
  await checkExport([reach(1), web]);
  expect(await apply({ a: "" })).toMatchObject(SUCCESS);
  await checkExport([web], "--switch=ts-t1");
  expect(await apply({ b: declare("ts-t1", {}) }, "--zone=az2")).toMatchObject(SUCCESS);
  const sandbox = await getTenants();
  expect(await sandbox.run("ovn-ic-nbctl", ["get", "Transit_Switch", "ts-t1", "external_ids"])).toBe("{}\n");
});

test("a change that violates an assertion is refused without --allow", async () => {
  const declareAssertion = (assertion: object) => apply({ c: declare("ts-t2", { assertions: [assertion] }) });
  expect(await declareAssertion({ ...reach(2), expect: "unreachable" })).toMatchObject(refusal("IC0652"));
  expect(await declareAssertion(reach(2))).toMatchObject(SUCCESS);
  const detach = ["detach", "az2/vpc-t2", "ts-t2", "--yes"];
  expect(await run(...detach)).toMatchObject(refusal("az1/vpc-t2 must reach az2/vpc-t2, but"));
  expect(await run(...detach, "--allow=IC0651")).toMatchObject(SUCCESS);
});

test("only the owner can share a transit switch, and existing ports stay when it stops", async () => {
  const sandbox = await getTenants();
  await followGatewayPriorities(sandbox, "az1");
  await sandbox.run("ovn-nbctl", ["lr-add", "guest"], "az1");
  const [owner, shared, guest] = [
    declare("hub", {}),
    declare("hub", { shared: true }),
    attach("guest", "hub"),
  ];
  const refused = refusal('manifest "guest" cannot attach to hub: it is private to manifest "owner"');
  expect(await apply({ owner, guest }, "--force")).toMatchObject(refused);
  expect(await apply({ owner: shared, guest: owner + guest })).toMatchObject(SUCCESS);
  expect((await run("export", "--switch=hub")).stdout).toContain("  hub:\n    shared: true\nzones:");
  expect(await apply({ owner: `${owner}ignore_owners: [c]`, guest }, "--prune")).toMatchObject(SUCCESS);
  expect(await apply({ guest }, "--dry-run")).toMatchObject(SUCCESS);
  expect(await apply({ guest: shared + attach("vpc-t3", "hub") })).toMatchObject(refused);
  expect(await apply({ guest: shared })).toMatchObject(refusal("cannot share hub"));
});

test("an owner without a file comes first in the plan and fails a prune, unless a manifest ignores it", async () => {
  expect(await apply({ "lab-1": declare("lab", {}) })).toMatchObject(SUCCESS);
  const ignore = (...names: string[]) => ({ main: `ignore_owners: [c, guest, owner, ${names.join()}]` });
  const missing = { stdout: expect.stringMatching(/^warning: manifest "lab-1" owns .*\nNo changes/s) };
  expect(await apply(ignore("lab"), "--prune")).toMatchObject({ status: 6, ...missing });
  expect(await apply(ignore("lab"))).toMatchObject({ status: 0, ...missing });
  expect(await apply(ignore("lab"), "--dry-run")).toMatchObject({ status: 0, ...missing });
  expect(await apply(ignore("lab"), "--prune", "--dry-run")).toMatchObject({ status: 2, ...missing });

  const [other, plan] = [
    { ...ignore("lab-2"), "lab-2": declare("lab2", {}) },
    join(createTempDirectory(), "plan"),
  ];
  expect(await apply(other, "--prune", "--dry-run", "--out", plan)).toMatchObject({ status: 2 });
  const { status, stdout } = await apply(other, "--prune", "--json", "--plan", plan);
  expect([status, parseJsonOutput(stdout)]).toMatchObject([
    6,
    {
      status: "applied",
      drift: [{ kind: "missing-manifest", manifest: "lab-1" }],
      verification: { result: "incomplete" },
    },
  ]);
  expect(await (await getTenants()).run("ovn-ic-nbctl", ["ts-list"])).toMatch(/\(lab\)/);
  expect(await apply({ ...ignore("lab-1"), "lab-2": "" }, "--prune")).toMatchObject(SUCCESS);
  for (const name of ["lab-1", "lab-*"])
    expect(await apply(ignore(name), "--prune", "--dry-run")).toMatchObject({ status: 0, stderr: "" });
});

test.each([
  [
    "4:25: invalid assertion on ts-t4: from and to must be different routers",
    declare("ts-t4", { assertions: [{ ...reach(4), to: reach(4).from }] }),
  ],
  ['4:3: unknown transit switch "ts-t9"', declare("ts-t9", { assertions: [reach(4)] })],
  [
    "4:27: cannot set external_ids:ovn-ic-assertions-a",
    declare("ts-t4", { external_ids: { "ovn-ic-assertions-a": "[]" } }),
  ],
  ['4:21: unknown router "vpc-t9" in zone az1\nhint: did you mean "vpc-t4"?', attach("vpc-t9", "ts-t4")],
  ['4:51: unknown transit switch "ts-t9"\nhint: did you mean "ts-t4"?', attach("vpc-t4", "ts-t9")],
  [
    "4:51: ha_chassis_group x not found",
    attach("vpc-t4", "ts-t4").replace(": }", ": { ha_chassis_group: x } }"),
  ],
])("apply names the file and position: %j", async (error, text) => {
  expect(await apply({ t4: text })).toMatchObject(refusal(`/t4.yaml:${error}`));
});
