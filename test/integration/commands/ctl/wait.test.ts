import { expect, onTestFinished, test } from "vitest";
import { startStandalone, transact } from "#client/test/fixtures/index";
import { OVN_DATA_DIR } from "#client/test/fixtures/ovn-files";
import { icNb } from "#core/schema/ic-nb";
import { nbctl, nbctlInHost, startCtl } from "./programs.ts";

async function startServer(schema: string | object = icNb) {
  const server = await startStandalone({ schema });
  onTestFinished(() => server.stop());
  return server;
}

/** Acknowledges sequence number `value`, as the controllers do. */
function setSbIcCfg(remote: string, value: number) {
  const row = { sb_ic_cfg: value };
  return transact(remote, "OVN_IC_Northbound", { op: "update", table: "IC_NB_Global", where: [], row });
}

test("--wait prints on commit and exits when IC-SB has caught up", async () => {
  const { remote } = await startServer();
  const { process: child, ended } = startCtl(
    "ovn-ic-nbctl",
    remote,
    "--wait=sb",
    "create",
    "Transit_Switch",
    "name=a",
  );
  const [first] = await new Promise<Buffer[]>((resolve) =>
    child.stdout?.once("data", (...args) => resolve(args)),
  );
  expect(first?.toString()).toMatch(/^[0-9a-f-]{36}\n$/);
  expect(child.exitCode).toBe(null);
  expect((await nbctlInHost(remote, "get", "IC_NB_Global", ".", "nb_ic_cfg")).stdout).toBe("1\n");
  await setSbIcCfg(remote, 1);
  expect(await ended).toMatchObject({ status: 0, stderr: "" });
});

test("--wait skips the increment and the wait for a no-op, but sync does not", async () => {
  const { remote } = await startServer();
  await nbctlInHost(remote, "ts-add", "ts1");
  expect(await nbctl(remote, "--wait=sb", "--may-exist", "ts-add", "ts1")).toMatchObject({
    status: 0,
    stderr: "",
  });
  expect((await nbctlInHost(remote, "get", "IC_NB_Global", ".", "nb_ic_cfg")).stdout).toBe("0\n");
  expect(await nbctl(remote, "sync")).toMatchObject({ status: 0, stdout: "", stderr: "" });
  expect((await nbctl(remote, "-vinfo", "sync")).stderr).toContain(
    '"sync" command has no effect without --wait',
  );
  expect(await nbctl(remote, "--dry-run", "--wait=sb", "sync")).toMatchObject({ status: 0, stderr: "" });
  expect((await nbctlInHost(remote, "get", "IC_NB_Global", ".", "nb_ic_cfg")).stdout).toBe("0\n");
  const waiting = startCtl("ovn-ic-nbctl", remote, "--wait=sb", "sync");
  await expect
    .poll(async () => (await nbctlInHost(remote, "get", "IC_NB_Global", ".", "nb_ic_cfg")).stdout)
    .toBe("1\n");
  // The comparison with OVN tests the timeout that raises this signal.
  waiting.process.kill("SIGALRM");
  expect((await waiting.ended).signal).toBe("SIGALRM");
  await setSbIcCfg(remote, 5);
  expect(await nbctl(remote, "--wait=sb", "sync")).toMatchObject({ status: 0, stderr: "" });
  expect((await nbctlInHost(remote, "get", "IC_NB_Global", ".", "nb_ic_cfg")).stdout).toBe("2\n");
});

test("--wait=sb fails without writing if the schema has no sequence numbers", async () => {
  const { remote } = await startServer(`${OVN_DATA_DIR}/ovn-ic-nb.ovsschema`);
  expect(await nbctl(remote, "--wait=sb", "ts-add", "x")).toMatchObject({
    status: 1,
    stdout: "",
    stderr:
      "ovn-ic-nbctl: --wait=sb: the database (OVN_IC_Northbound 1.0.0) lacks column nb_ic_cfg of table IC_NB_Global; " +
      "upgrade its schema\n",
  });
  expect((await nbctlInHost(remote, "ts-list")).stdout).toBe("");
});
