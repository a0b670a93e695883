// Every kind of input file, as editors save it, and as a wrong path supplies it. The smoke tests repeat this file.
import { X509Certificate } from "node:crypto";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { OVN_DATA_DIR } from "#client/test/fixtures/ovn-files";
import { INPUT_LIMITS } from "#core/util/input-limits";
import type { Sandbox } from "#sandbox/index";
import { startSandbox } from "#sandbox/index";
import { startMonitor } from "#test/harness/icctl/monitor";
import { programCommand, programShellCommand } from "#test/harness/programs/built-programs";
import { createTempDirectory, OVN_ICCTL_COMMAND, ROOT, runProgram } from "#test/harness/programs/ic-daemon";
import { runOnTerminal } from "#test/harness/programs/terminal";

const MANIFEST = "version: 1\ntransit_switches:\n  ts2: {external_ids: {site: Zürich}}\n";
const NBCTL = programCommand("ovn-ic-nbctl");

let sandbox: Sandbox;
let env: NodeJS.ProcessEnv;
beforeAll(async () => {
  sandbox = await startSandbox({ azs: ["az1"], rbac: true, northd: false });
  env = { ...process.env, ...sandbox.env };
});
afterAll(() => sandbox?.stop());

const icctl = (...args: string[]) => runProgram([...OVN_ICCTL_COMMAND, ...args], env);
const read = (file = "") => readFileSync(file, "utf8");

/** Runs a pipeline, in which `icctl` and `nbctl` are the programs. */
function runShell(script: string) {
  const functions = `icctl() { ${OVN_ICCTL_COMMAND.join(" ")} "$@"; }; nbctl() { ${NBCTL.join(" ")} "$@"; }`;
  return runProgram(["bash", "-c", `${functions}; ${script}`], env);
}

function createFile(name: string, content: string | Buffer, directory = createTempDirectory()): string {
  const file = join(directory, name);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, content);
  return file;
}

const applyPlan = (file: string) =>
  icctl("apply", createFile("m.yaml", MANIFEST), "--dry-run", `--plan=${file}`);

async function createPlan(): Promise<string> {
  const plan = join(createTempDirectory(), "plan.json");
  await icctl("apply", createFile("m.yaml", MANIFEST), "--dry-run", `--out=${plan}`);
  return read(plan);
}

function connectWithTls(option: string, file: string) {
  const {
    OVN_IC_NB_DB_RESTRICTED: db,
    OVN_IC_PRIVATE_KEY_az1: key,
    OVN_IC_CERTIFICATE_az1: certificate,
  } = env;
  const files = { "private-key": key, certificate, "ca-cert": env.OVN_IC_CA_CERT, [option]: file };
  const options = Object.entries(files).map(([name, path]) => `--${name}=${path}`);
  return runProgram([...NBCTL, `--db=${db}`, ...options, "get", "IC_NB_Global", ".", "_uuid"], env);
}

/** Each kind has a valid text, a command that reads it, and the exit status of that command. */
const KINDS = {
  "config.toml": {
    create: () => `[ic]\nnb = "${env.OVN_IC_NB_DB}"\nsb = "${env.OVN_IC_SB_DB}"\n`,
    run: (file: string) =>
      runProgram([...OVN_ICCTL_COMMAND, "export", `--config=${file}`], { PATH: env.PATH }),
  },
  "ovn/ovn-ic-db-params.conf": {
    create: () => `--ic-nb-db=${env.OVN_IC_NB_DB}\n--ic-sb-db=${env.OVN_IC_SB_DB}\n`,
    run: (file: string) => {
      const directory = dirname(dirname(file));
      const host = {
        PATH: env.PATH,
        OVN_SYSCONFDIR: directory,
        OVN_RUNDIR: directory,
        XDG_CONFIG_HOME: directory,
      };
      return runProgram([...OVN_ICCTL_COMMAND, "nbctl", "get", "IC_NB_Global", ".", "_uuid"], host);
    },
  },
  "manifest.yaml": {
    create: () => MANIFEST,
    run: (file: string) => icctl("apply", file, "--dry-run"),
    status: 2,
  },
  "plan.json": { create: createPlan, run: applyPlan, status: 2 },
  "mutes.json": {
    create: () => "[\n]\n",
    run: (file: string) => icctl("topology", `--config=${createFile("config.toml", "", dirname(file))}`),
  },
  batch: {
    create: () => "# Zürich\nlist Transit_Switch\nget IC_NB_Global . _uuid\n",
    run: (file: string) => runProgram([...NBCTL, `--batch=${file}`], env),
  },
  "ic.ovsschema": {
    create: () => read(`${OVN_DATA_DIR}/ovn-ic-nb.ovsschema`),
    run: (file: string) => icctl("rbac", "schema", file),
  },
  "key.pem": {
    create: () => read(env.OVN_IC_PRIVATE_KEY_az1),
    run: (file: string) => connectWithTls("private-key", file),
  },
  "cert.pem": {
    create: () => read(env.OVN_IC_CERTIFICATE_az1),
    run: (file: string) => connectWithTls("certificate", file),
  },
  "ca.pem": {
    create: () => read(env.OVN_IC_CA_CERT),
    run: (file: string) => connectWithTls("ca-cert", file),
  },
};

const addEditorMarks = (text: string) => `\ufeff${text.replaceAll("\n", "  \r\n")}`;

describe.each(Object.entries(KINDS))("%s", (name, kind) => {
  test("gives the clean result with a BOM, CRLF and trailing spaces", async () => {
    const text = await kind.create();
    const file = createFile(name, text);
    const clean = await kind.run(file);
    expect(clean).toMatchObject({ status: "status" in kind ? kind.status : 0 });
    writeFileSync(file, addEditorMarks(text));
    expect(await kind.run(file)).toEqual(clean);
  });

  test("is refused if it is endless", async () => {
    const file = createFile(name, "");
    await runShell(`ln -sf /dev/zero ${file}`);
    const { status, stderr } = await kind.run(file);
    expect(status).toBe(1);
    expect(stderr).toContain(file);
    expect(stderr).toMatch(/limit of \d+ MiB/);
  });

  test(
    name.endsWith(".pem") ? "can have a comment in Latin-1" : "is refused in UTF-16 and in Latin-1",
    async () => {
      const text = await kind.create();
      const latin1 = Buffer.from(`# Zürich\n${text}`, "latin1");
      if (name.endsWith(".pem"))
        return void expect(await kind.run(createFile(name, latin1))).toMatchObject({ status: 0 });
      for (const bytes of [Buffer.from(`\ufeff${text}`, "utf16le"), latin1]) {
        const file = createFile(name, bytes);
        const { status, stderr } = await kind.run(file);
        expect(status).toBe(1);
        expect(stderr).toMatch(new RegExp(`${file}.*UTF-8`));
      }
    },
  );
});

test("a token file can have a BOM, CRLF and trailing spaces, and is refused if it is endless", async () => {
  const token = "0123456789abcdef0123";
  const { address } = await startMonitor(
    env,
    `--http-token-file=${createFile("token", addEditorMarks(`${token}\n`))}`,
  );
  const headers = { authorization: `Bearer ${token}` };
  expect((await fetch(`http://${address}/api/v1/topology`, { headers })).status).toBe(200);
  await expect(startMonitor(env, "--http-token-file=/dev/zero")).rejects.toThrow(/\/dev\/zero.*limit/);
});

test("a params file in UTF-16 without a BOM is refused, instead of naming no database", async () => {
  const { create, run } = KINDS["ovn/ovn-ic-db-params.conf"];
  const result = await run(createFile("ovn/ovn-ic-db-params.conf", Buffer.from(create(), "utf16le")));
  expect(result).toMatchObject({ status: 1, stderr: expect.stringContaining("UTF-8") });
});

test.each([
  ["yes | icctl apply - --dry-run", "standard input.*limit"],
  ["yes ts-list | nbctl --batch=- --single-transaction", "^[^:]*: <stdin>: [^<]*limit"],
  ["printf 'ts-list\\n\\xfc\\n' | nbctl --batch=- --single-transaction", "^[^:]*: <stdin>:2: [^<]*UTF-8"],
  ["yes | icctl status --from -", "standard input.*not a snapshot"],
  ["gzip -1 </dev/urandom | icctl snapshot show -", "standard input.*not a snapshot"],
  ["icctl status --from /dev/zero", "/dev/zero.*not a snapshot"],
  ["icctl snapshot save - | icctl snapshot diff - -", "only once"],
])("`%s` is refused", async (script, pattern) => {
  expect(await runShell(script)).toMatchObject({
    status: 1,
    stderr: expect.stringMatching(new RegExp(pattern)),
  });
});

test("--keep-going continues after a line that is not UTF-8", async () => {
  const result = await runShell(
    "printf '# Z\\xfcrich\\nget IC_NB_Global . _uuid\\n' | nbctl --batch=- --keep-going",
  );
  expect(result).toMatchObject({ status: 1, stdout: expect.stringMatching(/^[0-9a-f-]{36}\n$/) });
});

test("a CA bundle can have a BOM before each certificate, and a DER file is refused as such", async () => {
  const bundle = [env.OVN_IC_CERTIFICATE_az1, env.OVN_IC_CA_CERT].map((file) => `\ufeff${read(file)}`);
  expect(await connectWithTls("ca-cert", createFile("ca.pem", bundle.join("")))).toMatchObject({ status: 0 });
  const der = createFile("ca.der", new X509Certificate(read(env.OVN_IC_CA_CERT)).raw);
  expect((await connectWithTls("ca-cert", der)).stderr).toContain(`${der} contains no certificate`);
});

test("a batch line can be longer than any command line", async () => {
  const file = createFile("batch", `find Transit_Switch name=${"x".repeat(7 * 2 ** 20)}\n`);
  expect(await runProgram([...NBCTL, `--batch=${file}`], env)).toEqual({ status: 0, stdout: "", stderr: "" });
});

test("a snapshot passes through a pipe, and creates no file", async () => {
  const directory = createTempDirectory();
  const { status, stdout } = await runShell(
    `cd ${directory}; icctl snapshot save - | icctl export --from -; ls -A`,
  );
  expect({ status, stdout }).toEqual({ status: 0, stdout: (await icctl("export")).stdout });
  const other = createFile("other.gz", gzipSync("{}\n"));
  expect(await runShell(`icctl export --from - <${other}`)).toMatchObject({ status: 1 });
});

test("a snapshot is not written to a terminal, unless the output is redirected", async () => {
  const save = (redirection: string) =>
    runOnTerminal(`${programShellCommand("ovn-icctl")} snapshot save - ${redirection}; echo status=$?`, env);
  const refused = await save("");
  expect(refused).toMatch(/terminal.*status=1\n$/s);
  // The gzip format starts with this byte.
  expect(refused).not.toContain("\x1f");
  expect(await save(">/dev/null")).toMatch(/status=0\n$/);
});

test("a snapshot is not read from a terminal, where a pasted hint would wait for it", async () => {
  const output = await runOnTerminal(
    `${programShellCommand("ovn-icctl")} doctor --from=-; echo status=$?`,
    env,
  );
  expect(output).toMatch(/terminal.*status=1\n$/s);
});

test("a plan passes through a pipe, and --out creates no file named -", async () => {
  const manifest = createFile("m.yaml", MANIFEST);
  const dryRun = `icctl apply ${manifest} --dry-run`;
  expect(await runShell(`${dryRun} --json | ${dryRun} --plan -`)).toMatchObject({ status: 2 });
  expect(await runShell(`echo {} | ${dryRun} --plan -`)).toMatchObject({ status: 1 });
  const { stdout } = await runShell(`cd ${dirname(manifest)}; ${dryRun} --out -; echo $?; ls`);
  expect(stdout).toBe("1\nm.yaml\n");
});

test("the hint for an invalid token does not overwrite the file", async () => {
  const { status, stderr } = await icctl(
    "monitor",
    `--http-token-file=${createFile("wrong.toml", "[ic]\n")}`,
  );
  expect(status).toBe(1);
  expect(stderr).not.toMatch(/hint: .*wrong.toml/);
});

test("a plan of an unknown version is refused", async () => {
  const plan = JSON.stringify({ ...JSON.parse(await createPlan()), version: 2, digest: undefined });
  expect(await applyPlan(createFile("plan.json", plan))).toMatchObject({
    status: 1,
    stderr: expect.stringContaining("version 2"),
  });
});

test("the manual lists each limit", () => {
  const listed = read(join(ROOT, "man/ovn-ic-config.5")).match(/(?<= Ta )\d+(?= MiB)/g);
  expect(listed?.map((size) => Number(size) * 2 ** 20).sort()).toEqual(Object.values(INPUT_LIMITS).sort());
});
