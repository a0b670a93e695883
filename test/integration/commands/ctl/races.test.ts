import { execFileSync } from "node:child_process";
import { expect, onTestFinished, test } from "vitest";
import { startCluster, startRewritingProxy, startStandalone, transact } from "#client/test/fixtures/index";
import { OVN_DATA_DIR } from "#client/test/fixtures/ovn-files";
import { findOvnProgram } from "#test/harness/programs/ovn-releases";
import { nbctl, nbctlInHost, startCtl } from "./programs.ts";

const schema = `${OVN_DATA_DIR}/ovn-ic-nb.ovsschema`;
const database = "OVN_IC_Northbound";

async function startServer() {
  const server = await startStandalone({ schema });
  onTestFinished(() => server.stop());
  return server;
}

test("exactly one concurrent ts-add of the same name succeeds", async () => {
  const { remote } = await startServer();
  const all = await Promise.all(Array.from({ length: 8 }, () => nbctl(remote, "ts-add", "ts1")));
  expect(all.filter(({ status }) => status === 0)).toHaveLength(1);
  const exists = "ovn-ic-nbctl: ts1: a transit switch with this name already exists\n";
  for (const { stderr } of all.filter(({ status }) => status !== 0)) expect(stderr).toBe(exists);
  expect((await nbctlInHost(remote, "ts-list")).stdout.split("\n")).toHaveLength(2);
});

const TS7_EXISTS = "ovn-ic-nbctl: ts7: a transit switch with this name already exists\n";

// A short line monitors only the switches that it names, and a long line closes its replica at the commit.
test.each([
  { length: 8, options: ["--may-exist"], stderr: "", switches: 8 },
  { length: 8, options: [], stderr: TS7_EXISTS, switches: 1 },
  { length: 120, options: ["--may-exist"], stderr: "", switches: 120 },
  { length: 120, options: [], stderr: TS7_EXISTS, switches: 1 },
])(
  "a line of $length commands rereads after a conflict: $options",
  async ({ length, options, stderr, switches }) => {
    const { remote } = await startServer();
    const toServer = (text: string) => {
      if (text.includes('"transact"'))
        execFileSync(findOvnProgram("ovn-ic-nbctl"), [`--db=${remote}`, "--may-exist", "ts-add", "ts7"]);
      return text;
    };
    const filter = await startRewritingProxy({ target: remote, toServer });
    onTestFinished(() => filter.stop());
    const words = Array.from({ length }, (_, n) => ["--", ...options, "ts-add", `ts${n}`]).flat();
    expect(await nbctl(filter.remote, ...words)).toMatchObject({ stderr });
    expect((await nbctlInHost(remote, "ts-list")).stdout.match(/\n/g)).toHaveLength(switches);
  },
);

test("--all destroy keeps a row that another client inserts after the table was read", async () => {
  const { remote } = await startServer();
  await nbctlInHost(remote, ...Array.from({ length: 300 }, (_, n) => ["--", "ts-add", `ts${n}`]).flat());
  const toServer = (text: string) => {
    if (text.includes('"transact"'))
      execFileSync(findOvnProgram("ovn-ic-nbctl"), [`--db=${remote}`, "ts-add", "late"]);
    return text;
  };
  const filter = await startRewritingProxy({ target: remote, toServer });
  onTestFinished(() => filter.stop());
  const result = await nbctl(filter.remote, "--all", "destroy", "Transit_Switch");
  expect(result).toMatchObject({ stderr: "", status: 0 });
  const { stdout } = await nbctlInHost(remote, "--bare", "--columns=name", "list", "Transit_Switch");
  expect(stdout).toBe("late\n");
});

test("concurrent updates to different keys of a map are all kept", async () => {
  const { remote } = await startServer();
  await nbctl(remote, "ts-add", "ts1");
  const keys = Array.from({ length: 8 }, (_, i) => `k${i}`);
  const all = await Promise.all(
    keys.map((key) => nbctl(remote, "set", "Transit_Switch", "ts1", `other_config:${key}=x`)),
  );
  expect(all.map(({ status, stderr }) => ({ status, stderr }))).toEqual(
    keys.map(() => ({ status: 0, stderr: "" })),
  );
  const { stdout } = await nbctlInHost(remote, "get", "Transit_Switch", "ts1", "other_config");
  expect(stdout).toBe(`{${keys.map((key) => `${key}=x`).join(", ")}}\n`);
});

test("concurrent commands create a single IC_NB_Global row", async () => {
  const { remote } = await startServer();
  const all = await Promise.all(Array.from({ length: 6 }, () => nbctl(remote, "show")));
  expect(all.map(({ status }) => status)).toEqual(all.map(() => 0));
  expect((await nbctlInHost(remote, "--bare", "--columns=_uuid", "list", "IC_NB_Global")).stdout).toMatch(
    /^\S+\n$/,
  );
});

test("wait-until resumes when the record appears, and later commands see it", async () => {
  const { remote } = await startServer();
  const words = [
    "wait-until",
    "Transit_Switch",
    "ts1",
    "other_config:go=yes",
    "--",
    "get",
    "Transit_Switch",
    "ts1",
    "name",
  ];
  const waiting = startCtl("ovn-ic-nbctl", remote, ...words).ended;
  await nbctl(remote, "ts-add", "ts0");
  await nbctl(remote, "ts-add", "ts1");
  await nbctl(remote, "set", "Transit_Switch", "ts1", "other_config:go=no");
  await nbctl(remote, "set", "Transit_Switch", "ts1", "other_config:go=yes");
  expect(await waiting).toEqual({ stdout: "ts1\n", stderr: "", status: 0, signal: null });
});

test("a line of several commands is one transaction, with the line as its comment", async () => {
  const server = await startServer();
  const { status } = await nbctlInHost(
    server.remote,
    "ts-add",
    "a",
    "--",
    "ts-add",
    "b",
    "--",
    "ts-add",
    "a",
  );
  expect(status).toBe(1);
  expect((await nbctlInHost(server.remote, "ts-list")).stdout).toBe("");
  await nbctlInHost(server.remote, "ts-add", "a", "--", "ts-add", "b c");
  const [result] = await transact(server.remote, database, {
    op: "select",
    table: "Transit_Switch",
    where: [],
    columns: ["name"],
  });
  expect(JSON.stringify(result)).toContain('"b c"');
});

test("commands find the cluster leader before and after a failover", async () => {
  const cluster = await startCluster({ schema });
  onTestFinished(() => cluster.stop());
  expect(await nbctl(cluster.remotes, "ts-add", "ts1")).toMatchObject({ status: 0, stderr: "" });
  await (await cluster.leader()).kill("SIGKILL");
  await cluster.leader();
  expect(await nbctl(cluster.remotes, "ts-add", "ts2")).toMatchObject({ status: 0, stderr: "" });
  const { stdout } = await nbctl(
    cluster.remotes,
    "--bare",
    "--columns=name",
    "find",
    "Transit_Switch",
    "name=ts2",
  );
  expect(stdout).toBe("ts2\n");
});
