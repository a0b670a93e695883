import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import {
  makeCertificates,
  NO_ELECTIONS,
  ovsdbClient,
  startCluster,
  startSlowLink,
  startStandalone,
} from "#client/test/fixtures/index";
import { OVN_DATA_DIR } from "#client/test/fixtures/ovn-files";
import { extendSchema } from "#core/model/rbac/index";
import { icNb } from "#core/schema/ic-nb";
import { icSb } from "#core/schema/ic-sb";
import { dumpDatabase } from "#deployment/reader/dump-database";
import { parseJsonOutput } from "#test/harness/json-output";
import { createTempDirectory, OVN_IC_COMMAND, runProgram } from "#test/harness/programs/ic-daemon";
import { waitUntil } from "#test/harness/wait";

/** Returns the codes and messages of the server findings. */
async function listServerFindings(...args: string[]): Promise<string[]> {
  const command = [...OVN_IC_COMMAND, "doctor", "--check=servers", "--skip=IC0901", "--json", ...args];
  const { stdout, stderr } = await runProgram(command, { PATH: process.env["PATH"], HOME: "/nonexistent" });
  expect(stderr).toBe("");
  const output = parseJsonOutput(stdout);
  if (typeof output !== "object" || output === null || !("findings" in output)) throw new Error(stdout);
  const { findings } = output;
  if (!Array.isArray(findings)) throw new Error(stdout);
  return findings.map(({ code, text }: { code: string; text: string }) => `${code} ${text}`);
}

test("doctor reports lost cluster members and expiring certificates", async () => {
  const directory = mkdtempSync(join(tmpdir(), "pki-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const tls = await makeCertificates(directory);
  const [cluster, north] = await Promise.all([
    startCluster({ schema: icSb, tls }),
    startStandalone({ schema: icNb }),
  ]);
  onTestFinished(() => cluster.stop());
  onTestFinished(() => north.stop());
  const own = ["--private-key", tls.clientKey, "--certificate", tls.clientCert];
  const ask = (ca: string) =>
    listServerFindings("--ic-nb-db", north.remote, "--ic-sb-db", cluster.ssl, "--ca-cert", ca, ...own);
  const remotes = cluster.members.map(({ remotes: { ssl = "" } }) => ssl);

  // The certificates are valid for 30 days.
  expect(await ask("none")).toEqual([
    expect.stringMatching(/^IC0904 \S+: client certificate CN=client expires on /),
    expect.stringMatching(/^IC0904 \S+: CA certificate CN=ca expires on /),
    expect.stringMatching(/^IC0904 \S+: server certificate CN=server expires on /),
    `IC0906 ${remotes.join(", ")}: the server certificate is not verified (--ca-cert=none), so the server can be impersonated`,
  ]);

  const bundle = join(directory, "bundle.pem");
  writeFileSync(bundle, [tls.ca, tls.otherCa].map((file) => readFileSync(file, "utf8")).join(""));
  expect((await ask(bundle)).filter((text) => text.includes("has issued none"))).toEqual([
    expect.stringContaining("CN=other-ca"),
  ]);

  const leader = await cluster.leader();
  const [first, second] = cluster.members.filter((member) => member !== leader);
  await first?.kill("SIGKILL");
  expect(await ask(tls.ca)).toContain(
    `IC0907 OVN_IC_Southbound: ${first?.remotes.ssl} is unreachable (Connection refused): 2 servers remain, with no redundancy`,
  );
  await second?.kill("SIGKILL");
  const lost = `IC0903 OVN_IC_Southbound: ${leader.remotes.ssl} is disconnected from its cluster or relay source: writes are rejected while ${first?.remotes.ssl}, ${second?.remotes.ssl} are down`;
  await waitUntil(async () => (await ask(tls.ca)).includes(lost), "the server has lost its peers");

  await tls.expire();
  await leader.restart();
  // The database is now unreadable, and the findings give the cause.
  expect(await ask(tls.ca)).toContainEqual(
    expect.stringMatching(/^IC0904 \S+: server certificate CN=server expired on /),
  );
});

test("--upgrade-to names the procedure in ovsdb(7) only for a cluster and a target from 23.09", async () => {
  const getSchemaFile = (name: string) => `${OVN_DATA_DIR}/ovn-ic-${name}.ovsschema`;
  await using north = await startStandalone({ schema: getSchemaFile("nb") });
  await using south = await startStandalone({ schema: getSchemaFile("sb") });
  await using cluster = await startCluster({ schema: getSchemaFile("sb"), size: 1 });
  const plan = async (remotes: string, ...args: string[]) => {
    const doctor = ["doctor", `--ic-nb-db=${north.remote}`, `--ic-sb-db=${remotes}`, "--upgrade-to", ...args];
    return (await runProgram([...OVN_IC_COMMAND, ...doctor], { PATH: process.env["PATH"] })).stdout;
  };
  const procedure = '"Upgrading from version 3.1 and earlier to 3.2 and later" in ovsdb(7)';
  expect((await plan(cluster.remotes, "26.03.1")).replace(/\s+/g, " ")).toContain(procedure);
  for (const [remotes, target, precautions] of [
    [cluster.remotes, "23.09.0", [expect.stringContaining(procedure)]],
    [cluster.remotes, "23.03.3", []],
    [south.remote, "26.03.1", []],
  ] as const)
    expect(parseJsonOutput(await plan(remotes, target, "--json"))).toMatchObject({
      upgrade: { steps: [{ zone: null }], precautions },
    });
});

test("the commands of IC0907 reveal a server that has formed its own cluster without a listener", async () => {
  await using north = await startStandalone({ schema: icNb });
  await using cluster = await startCluster({ schema: icSb, electionTimer: NO_ELECTIONS });
  await using empty = await startCluster({ schema: icSb, size: 1 });
  const leader = await cluster.leader();
  await cluster.members.find((member) => member !== leader)?.kill("SIGKILL");
  const doctor = ["doctor", "--check=IC0907", `--ic-nb-db=${north.remote}`, `--ic-sb-db=${cluster.tcp}`];
  const { stdout } = await runProgram([...OVN_IC_COMMAND, ...doctor], { PATH: process.env["PATH"] });
  expect(stdout).toContain('if they differ, follow "Replacing a failed server"');
  const readClusterId = async (host: string, socket: string) => {
    const command = stdout.split("\n").find((line) => line.endsWith(`# on ${host}`)) ?? "";
    const status = await runProgram(["sh", "-c", command.replace("<CONTROL_SOCKET>", socket)]);
    return /^Cluster ID: .*/m.exec(status.stdout)?.[0] ?? expect.unreachable(status.stderr);
  };
  expect(await readClusterId("the unreachable server", (await empty.leader()).ctl)).not.toBe(
    await readClusterId("a remaining server", leader.ctl),
  );
});

test("a hung server does not block doctor if another server responds", async () => {
  const cluster = await startCluster({ schema: icSb, electionTimer: NO_ELECTIONS });
  onTestFinished(() => cluster.stop());
  const leader = await cluster.leader();
  const follower = cluster.members.find((member) => member !== leader);
  await follower?.kill("SIGSTOP");
  // The request timeout is longer than the test's timeout, so waiting for the hung server fails the test.
  const options = { selection: {}, timeout: 3_600_000 };
  for (const remotes of [cluster.remotes, cluster.remotes.split(",").reverse().join(",")])
    expect(await dumpDatabase("icSb", remotes, options)).toMatchObject({ tables: {} });
  await follower?.kill("SIGCONT");
});

test("a server that takes over a second to respond counts as reachable", async () => {
  const tls = await makeCertificates(createTempDirectory());
  const server = await startStandalone({ schema: icNb, tls });
  onTestFinished(() => server.stop());
  const remote = await startSlowLink(server.remotes.ssl ?? "", { start: 1200 });
  const own = { privateKey: tls.clientKey, certificate: tls.clientCert, caCert: tls.ca };
  expect(await dumpDatabase("icNb", remote, { tls: own })).toMatchObject({
    remote,
    probe: { servers: [{ remote, reason: null, state: { model: "standalone" } }] },
  });
});

test("doctor reports a server that needs a restart after an online schema conversion", async () => {
  const server = await startStandalone({ schema: { ...icNb, version: "1.3.0" } });
  onTestFinished(() => server.stop());
  const ask = () => listServerFindings("--ic-nb-db", server.remote, "--ic-sb-db", server.remote);
  expect(await ask()).toEqual([]);
  const schema = join(createTempDirectory(), "new.ovsschema");
  writeFileSync(schema, JSON.stringify(icNb));
  await ovsdbClient("convert", server.remote, schema);
  expect(await ask()).toEqual([
    `IC0910 OVN_IC_Northbound: ${server.remote} has schema 1.4.0 but reports 1.3.0 to OVN's programs: they ignore new tables and columns until the server restarts`,
  ]);
  await server.restart();
  expect(await ask()).toEqual([]);

  writeFileSync(schema, JSON.stringify(extendSchema({ ...icNb, version: "1.5.0" })));
  await ovsdbClient("convert", server.remote, schema);
  const doctor = ["doctor", "--check=IC0910", `--ic-nb-db=${server.remote}`, `--ic-sb-db=${server.remote}`];
  expect((await runProgram([...OVN_IC_COMMAND, ...doctor], { PATH: process.env["PATH"] })).stdout).toContain(
    "ovn-ctl --db-ic-nb-schema=<RBAC_SCHEMA_FILE> restart_ic_nb_ovsdb",
  );
});
