// Runs every subcommand with every config file of the guides. Only the addresses are replaced by those of real servers.

import { spawn } from "node:child_process";
import { copyFileSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import type { Certificates } from "#client/test/fixtures/index";
import { makeCertificates, startStandalone } from "#client/test/fixtures/index";
import { OVN_DATA_DIR } from "#client/test/fixtures/ovn-files";
import { SUBCOMMANDS } from "#commands/icctl/subcommands";
import { sampleCases } from "#test/harness/combinations";
import { programCommand, ROOT } from "#test/harness/programs/built-programs";
import {
  createTempDirectory,
  OVN_ICCTL_COMMAND,
  runProgram,
  runSuccessfully,
} from "#test/harness/programs/ic-daemon";
import { waitUntil } from "#test/harness/wait";

const GUIDES = readdirSync(join(ROOT, "docs"))
  .filter((name) => name.endsWith(".md"))
  .map((name) => `docs/${name}`);
const CONFIG_FILES = ["README.md", ...GUIDES].flatMap((guide) => {
  const blocks = readFileSync(join(ROOT, guide), "utf8").matchAll(
    /(?:^```toml|\.toml <<END)\n(.*?)^(?:```|END)/gms,
  );
  return Array.from(blocks, ([, text = ""], index) => ({ guide, number: index + 1, text }));
});

/** A command line for each subcommand, and output that it prints only after it has read the databases. */
const COMMANDS: readonly (readonly [line: string, output: RegExp])[] = [
  ["nbctl ts-add ts1 -- ts-list", /ts1/],
  ["sync --zone ZONE", /inserted/],
  ["sbctl show", /availability-zone/],
  ["status", /switch ts1/],
  ["doctor", /IC0\d+/],
  ["reachability", /path/],
  ["topology", /ts1/],
  ["route list", /No routes/],
  ["trace ZONE/lr9 10.0.0.1", /unknown port or router/],
  ["gateway list", /controller of zone/],
  ["ipam list ts9", /unknown transit switch/],
  ["attach --dry-run ZONE/lr9 ts1", /unknown router/],
  ["detach --dry-run ZONE/lr9 ts1", /No changes/],
  ["az safe-to-remove ZONE", /Nothing depends/],
  ["export", /ts1/],
  ["apply --dry-run DIR/manifest.yaml", /No changes/],
  ["snapshot save DIR/saved", /databases/],
  ["gather DIR/bundle", /databases/],
  ["rbac status", /RBAC/],
  ["wait --gone former", /former/],
];
/** The commands that run until they are stopped. */
const SERVICES: typeof COMMANDS = [
  ["watch", /following \d databases/],
  ["monitor --metrics-listen 127.0.0.1:0", /127\.0\.0\.1/],
];

async function startServer(tls: Certificates, ...schemas: [string, string]) {
  const [schema = "", ...extraSchemas] = schemas.map((name) => `${OVN_DATA_DIR}/${name}.ovsschema`);
  const server = await startStandalone({ schema, extraSchemas, tls, tcp: true });
  onTestFinished(() => server.stop());
  return server;
}

/** Starts the servers of a config file, and writes the file with their addresses. */
async function deploy(text: string, directory: string) {
  // The IC databases and the zones have different CAs, so each connection needs its own settings.
  const [icPki, zonePki] = await Promise.all([
    makeCertificates(createTempDirectory()),
    makeCertificates(createTempDirectory()),
  ]);
  const files = {
    "ic-privkey": icPki.clientKey,
    "ic-cert": icPki.clientCert,
    "servers-ca": icPki.ca,
    "all-ca": zonePki.ca,
  };
  mkdirSync(join(directory, "pki"));
  for (const [name, source] of Object.entries(files))
    copyFileSync(source, join(directory, `pki/${name}.pem`));
  const ic = await startServer(icPki, "ovn-ic-nb", "ovn-ic-sb");
  let config = text
    .replace(/"(ssl|tcp):[^"]+:664[56]"/g, (_, method: "ssl" | "tcp") => `"${ic.remotes[method]}"`)
    .replace(/"ssh", .*(?="socat")/g, "");
  const zones = [...new Set(text.match(/\baz\d\b/g))];
  for (const zone of zones) {
    const server = await startServer({ ...zonePki, ca: icPki.ca }, "ovn-nb", "ovn-sb");
    await runSuccessfully(["ovn-nbctl", `--db=${server.remote}`, "set", "NB_Global", ".", `name=${zone}`]);
    config = config
      .replace(new RegExp(`ssl:192.0.2.${zone.at(-1)}:664[12]`, "g"), server.remotes.ssl ?? "")
      .replace(/(\/var)?\/run\/ovn\/\w+\.sock/g, server.remote.replace("unix:", ""));
  }
  const file = join(directory, "ovn-ic.toml");
  writeFileSync(file, config);
  writeFileSync(join(directory, "manifest.yaml"), "version: 1\n");
  const variables = text.includes("[ic]") ? {} : { OVN_IC_NB_DB: ic.remote, OVN_IC_SB_DB: ic.remote };
  return { zone: zones[0] ?? "", env: { ...process.env, ...variables, OVN_IC_CONFIG: file } };
}

test("the guides have config files, and the lists have every subcommand that reads one", () => {
  expect(CONFIG_FILES.length).toBeGreaterThan(2);
  const tested = [...COMMANDS, ...SERVICES].map(([line]) => line.split(" ")[0]);
  expect(Object.keys(SUBCOMMANDS).filter((name) => !tested.includes(name))).toEqual(["sandbox"]);
});

test.for(sampleCases(CONFIG_FILES))(
  "every subcommand accepts config file $number of $guide",
  { timeout: 300_000 },
  async ({ text }) => {
    const directory = createTempDirectory();
    const { zone, env } = await deploy(text, directory);
    const toArguments = (line: string) => line.replace("ZONE", zone).replace("DIR", directory).split(" ");
    for (const [line, output] of COMMANDS) {
      const { stdout, stderr } = await runProgram([...OVN_ICCTL_COMMAND, ...toArguments(line)], env);
      expect.soft(stdout + stderr, line).toMatch(output);
      expect.soft(stderr, line).not.toMatch(/cannot read|(?<!--)certificate|for usage/);
    }
    for (const [line, output] of SERVICES) {
      const [file, ...words] = programCommand("ovn-icctl");
      const child = spawn(file, [...words, ...toArguments(line)], { env });
      onTestFinished(() => void child.kill("SIGKILL"));
      let printed = "";
      for (const stream of [child.stdout, child.stderr]) stream.on("data", (chunk) => (printed += chunk));
      await waitUntil(() => printed.includes("\n"), `${line} prints a line`);
      expect(printed).toMatch(output);
    }
  },
);
