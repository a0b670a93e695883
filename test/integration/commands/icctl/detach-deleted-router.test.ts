import { expect, test } from "vitest";
import { runOvnIc } from "#test/harness/programs/ic-daemon";
import { writeNewestSchemas } from "#test/harness/schemas/newest";
import { selectRows, startTwoSyncedZones, startTwoZones } from "#test/harness/zones/zones";

const NO_CHANGES = {
  status: 0,
  stdout: "No changes.\n",
  stderr: expect.stringContaining('"vpc" does not exist'),
};

/** Starts two zones, of which az2 has the unattached router `vpc`. */
async function startZones(...settings: Parameters<typeof startTwoZones>) {
  const { sandbox, nbctl, settled } = await startTwoZones(...settings);
  const run = (line: string) => runOvnIc(sandbox, ...line.split(" "));
  const succeed = async (line: string) => {
    const result = await run(line);
    expect(result.status, `${line}: ${result.stderr}`).toBe(0);
    await settled();
    return result;
  };
  const edit = async (line: string) => {
    await nbctl("az2", ...line.split(" "));
    await settled();
  };
  await edit("lr-add vpc");
  const listPorts = async () => (await selectRows(sandbox, "az2.nb", "Logical_Switch_Port", "name")).flat();
  return { sandbox, run, succeed, edit, listPorts };
}

test("removes the port and the reservation of a deleted router, but not of a renamed one", async () => {
  const { run, succeed, edit, listPorts } = await startZones();
  await succeed("attach az2/vpc ts1 --yes");
  await edit("set Logical_Router vpc name=renamed");
  expect(await run("detach az2/vpc ts1 --yes")).toMatchObject(NO_CHANGES);
  await edit("lr-del renamed");
  expect(await listPorts()).toContain("lsp-ts1-az2-vpc");
  expect((await run("ipam list ts1")).stdout).toContain("az2/vpc");

  await succeed("detach vpc ts1 --yes");
  expect(await listPorts()).not.toContain("lsp-ts1-az2-vpc");
  expect((await run("ipam list ts1")).stdout).not.toContain("vpc");
  for (const args of ["vpc ts1", "az2/vpc ts1 --router-port=lrp-vpc-ts1", "az2/vpc deleted-ts"])
    expect(await run(`detach ${args} --yes`), args).toMatchObject(NO_CHANGES);
});

test("removes a port with another name only if --router-port selects it", async () => {
  const { succeed, edit, listPorts } = await startZones();
  await edit("lr-del lr1");
  expect((await succeed("detach az2/lr1 ts1 --yes")).stderr).toContain(
    "detach az2/lr1 ts1 --router-port lr1-ts1",
  );
  expect(await listPorts()).toContain("ts1-az2");
  await succeed("detach az2/lr1 ts1 --router-port lr1-ts1 --yes");
  expect(await listPorts()).not.toContain("ts1-az2");
});

test("after the transit switch is deleted, removes only the router ports that belonged to it", async () => {
  const { sandbox, run, succeed, edit } = await startZones();
  const listRouterPorts = async () =>
    (await selectRows(sandbox, "az2.nb", "Logical_Router_Port", "name")).flat();
  await succeed("attach az2/vpc ts1 --router-port=lrp-vpc-ts2 --yes");
  // The port has the default name for ts2, but it is in use.
  expect(await succeed("detach az2/vpc ts2 --yes")).toMatchObject({
    stdout: "No changes.\n",
    stderr: expect.stringMatching(/transit switch "ts2" does not exist.*did you mean "ts1"/s),
  });
  expect(await run("detach az2/lr1 ls1 --yes")).toMatchObject({ status: 1 });
  await succeed("nbctl ts-del ts1");
  await edit("set Logical_Router_Port lrp-vpc-ts2 name=lrp-vpc-ts1");
  expect(await run("detach az2/vpc ts1 --yes --force --ic-nb-db=unix:/nowhere")).toMatchObject({ status: 1 });
  await succeed("detach az2/vpc ts1 --yes");
  expect((await succeed("detach az2/lr1 ts1 --yes")).stderr).toContain("ts1 --router-port lr1-ts1");
  expect(await listRouterPorts()).toEqual(["lr1-ls1", "lr1-ts1"]);
  await succeed("detach az2/lr1 ts1 --router-port lr1-ts1 --yes");
  expect((await succeed("detach az2/lr1 ts1 --router-port lr1-ts1 --yes")).stdout).toBe("No changes.\n");
  expect(await listRouterPorts()).toEqual(["lr1-ls1"]);
});

test("selects a port with any name while the zone still has its copy of the deleted transit switch", async () => {
  const sandbox = await startTwoSyncedZones();
  await sandbox.run("ovn-ic-nbctl", ["ts-del", "ts1"]);
  const { stdout } = await runOvnIc(sandbox, "detach", "az2/lr1", "ts1", "--dry-run");
  expect(stdout).toContain("- port lr1-ts1 of lr1 on ts1");
  expect(stdout).toContain("switch port ts1-az2");
});

test("selects a port that is still connected to the zone's copy of a deleted transit router", async () => {
  const sandbox = await startTwoSyncedZones();
  const commands = [
    "lr-add tr1 -- set Logical_Router tr1 options:interconn-tr=tr1",
    "lrp-add tr1 trp 0a:00:00:00:07:01 169.254.7.1/30 peer=uplink",
    "lrp-add lr1 uplink 0a:00:00:00:07:02 169.254.7.2/30 peer=trp",
  ];
  await sandbox.run("ovn-nbctl", [`--db=${sandbox.azs.get("az2")?.nb}`, ...commands.join(" -- ").split(" ")]);
  const plan = async (...args: string[]) =>
    (await runOvnIc(sandbox, "detach", "az2/lr1", ...args, "--dry-run")).stdout;
  expect(await plan("tr1")).toContain("- port uplink of lr1");
  expect(await plan("tr1", "--router-port=lr1-ts1")).toBe("No changes.\n");
  expect(await plan("tr2", "--router-port=uplink")).toBe("No changes.\n");
});

test("removes the transit router port of a deleted router", async () => {
  const { sandbox, run, succeed, edit } = await startZones({}, { schemas: writeNewestSchemas() });
  await succeed("nbctl tr-add tr1");
  await succeed("nbctl trp-add tr1 trp-tr1-az2-vpc 0a:00:00:00:00:01 169.254.7.1/30 chassis=gw2");
  await edit("lr-del vpc");
  await succeed("detach az2/vpc tr1 --yes");
  expect(await selectRows(sandbox, "ic.nb", "Transit_Router_Port", "name")).toEqual([]);
  expect(await run("detach az2/vpc tr1 --yes")).toMatchObject(NO_CHANGES);
});

test.for([
  ["switch", "ls1", "lsp-add ls1 own# -- set Logical_Switch_Port own# type=router options:router-port=trp#"],
  ["router", "vpc", "lrp-add vpc own# 0a:00:00:00:0#:02 169.254.#.2/30 peer=trp#"],
] as const)(
  "removes the selected port or all ports of a %s on a transit router",
  async ([, name, connect]) => {
    const { sandbox, succeed, edit } = await startZones({}, { schemas: writeNewestSchemas() });
    const listPorts = async () => (await selectRows(sandbox, "ic.nb", "Transit_Router_Port", "name")).flat();
    await succeed("nbctl tr-add tr1");
    for (const n of ["1", "2", "3"]) {
      await succeed(`nbctl trp-add tr1 trp${n} 0a:00:00:00:0${n}:01 169.254.${n}.1/30 chassis=gw2`);
      await edit(connect.replaceAll("#", n));
    }
    await succeed(`detach az2/${name} tr1 --router-port=${name === "vpc" ? "own2" : "trp2"} --yes`);
    expect(await listPorts()).toEqual(["trp1", "trp3"]);
    const { stdout } = await succeed(`detach az2/${name} tr1 --yes -v`);
    expect(stdout.match(/- Logical_\w+_Port own[13]/g)).toHaveLength(2);
    expect(await listPorts()).toEqual([]);
  },
);

test("keeps a transit router port with the default name if its chassis is in another zone", async () => {
  const { run, succeed } = await startZones({}, { schemas: writeNewestSchemas() });
  await succeed("nbctl tr-add tr1");
  await succeed("nbctl trp-add tr1 trp-tr1-az1-vpc 0a:00:00:00:00:01 169.254.7.1/30 chassis=gw2");
  expect(await run("detach az1/vpc tr1 --yes")).toMatchObject(NO_CHANGES);
});

test("attach and detach keep another zone's transit router port that has the same default name", async () => {
  const { sandbox, run, succeed, edit } = await startZones({}, { schemas: writeNewestSchemas() });
  await succeed("nbctl tr-add tr1");
  // The installed ovn-northd may be too old for a transit router, but this test sends no packets.
  await succeed(
    "attach az1/ls1 tr1 --router-port=trp-tr1-az2-vpc --address=10.0.1.254/24 --yes --allow IC0220:az1/remote-router-ports",
  );
  const expectPortKept = async () => {
    expect((await run("detach az2/vpc tr1 --dry-run")).stdout).toBe("No changes.\n");
    expect(await run("attach az2/vpc tr1 --gateway=gw2 --dry-run --force")).toMatchObject({
      status: 1,
      stderr: expect.stringContaining("port trp-tr1-az2-vpc on tr1 belongs to zone az1"),
    });
  };
  await expectPortKept();
  // Without its chassis, only the connection in az1 shows the port's zone.
  await succeed("nbctl set Transit_Router_Port trp-tr1-az2-vpc chassis=deleted");
  await edit("lr-del vpc -- ls-add vpc");
  await expectPortKept();
  await edit("ls-del vpc");
  expect(await run("detach az2/vpc tr1 --yes")).toMatchObject(NO_CHANGES);
  await succeed("detach az1/ls1 tr1 --yes");
  expect(await selectRows(sandbox, "ic.nb", "Transit_Router_Port", "name")).toEqual([]);
});

test("fails if a zone that may have the router cannot be read, even with --force", async () => {
  const { sandbox, run } = await startZones();
  for (const target of ["az2/vpc", "vpc"])
    expect(await run(`detach ${target} ts1 --yes --force --az=az2,nb=unix:/nowhere`)).toMatchObject({
      status: 1,
      stderr: expect.stringContaining("cannot read OVN_Northbound of zone az2"),
    });
  const wrongNb = `--az=az2,nb=${sandbox.azs.get("az1")?.nb}`;
  expect(await run(`detach az2/vpc ts1 --yes ${wrongNb}`)).toMatchObject({ status: 1 });
  await sandbox.run("ovn-ic-sbctl", ["create", "Availability_Zone", "name=az3"]);
  expect(await run("detach other ts1 --yes")).toMatchObject({
    status: 1,
    stderr: expect.stringContaining("az3"),
  });
});

test("each of doctor's two fixes for a deleted router port clears the finding", async () => {
  const { run, succeed, edit } = await startZones();
  await succeed("attach az2/vpc ts1 --router-port=uplink --switch-port=link --yes");
  await edit("lrp-del uplink");
  const { stdout } = await run("doctor --check=IC0401");
  const attach = /ovn-icctl (attach .* ts1)/.exec(stdout)?.[1] ?? stdout;
  const remove = /ovn-nbctl .*(lsp-del \S+)/.exec(stdout)?.[1] ?? stdout;

  await succeed(`${attach.replace("<ROUTER>", "vpc")} --yes`);
  await succeed("doctor --check=IC0401");
  await edit("lrp-del uplink");
  await edit(remove);
  await succeed("doctor --check=IC0401");
});
