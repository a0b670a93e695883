// Like OVN's ctl programs, the commands resolve a relative socket path against $OVS_RUNDIR.
import { symlinkSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import {
  createTempDirectory,
  OVN_ICCTL_COMMAND,
  runCtlInHost,
  runProgram,
} from "#test/harness/programs/ic-daemon";
import { startTestSandbox } from "#test/harness/zones/zones";

const SUCCESS = { status: 0, stderr: "" };
const VARIABLES = {
  OVN_NB_DB: "unix:nb",
  OVN_SB_DB: "unix:sb",
  OVN_IC_NB_DB: "unix:icNb",
  OVN_IC_SB_DB: "unix:icSb",
};
const IC_OPTIONS = ["--ic-nb-db=unix:icNb", "--ic-sb-db=unix:icSb"];

/** Starts a zone, and returns an environment whose run directory has the sockets nb, sb, icNb and icSb. */
async function startZone(): Promise<NodeJS.ProcessEnv> {
  const { azs, icNb, icSb } = await startTestSandbox({ azs: ["az1"], northd: false });
  const { nb = "", sb = "" } = azs.get("az1") ?? {};
  const directory = createTempDirectory();
  for (const [name, remote] of Object.entries({ nb, sb, icNb, icSb }))
    symlinkSync(remote.slice("unix:".length), join(directory, name));
  return { ...process.env, OVS_RUNDIR: directory, OVN_RUNDIR: "/nonexistent", OVN_IC_CONFIG: "/dev/null" };
}

test.each([
  ["ovn-ic-nbctl", "unix:icNb"],
  ["ovn-ic-sbctl", "unix:icSb"],
] as const)("%s finds a relative socket from --db or from its variable", async (program, remote) => {
  const env = await startZone();
  expect(await runCtlInHost(program, [`--db=unix:missing,${remote}`, "show"], env)).toMatchObject(SUCCESS);
  expect(await runCtlInHost(program, ["show"], { ...env, ...VARIABLES })).toMatchObject(SUCCESS);
});

test("a connection error quotes the relative remote as it was typed", async () => {
  const env = { ...process.env, OVS_RUNDIR: createTempDirectory() };
  expect(await runCtlInHost("ovn-ic-nbctl", ["--db=unix:missing", "show"], env)).toMatchObject({
    status: 1,
    stderr: "ovn-ic-nbctl: unix:missing: database connection failed (No such file or directory)\n",
  });
});

test.each([
  [["nbctl", "show"], VARIABLES],
  [["sync"], VARIABLES],
  [["sync", "--ovnnb-db=unix:nb", "--ovnsb-db=unix:sb", ...IC_OPTIONS], {}],
  [["sync", "--az=az1,nb=unix:nb,sb=unix:sb", ...IC_OPTIONS], { OVN_NB_DB: "unix:nb" }],
])("ovn-icctl %j finds relative sockets with the variables %j", async (args, variables) => {
  const env = { ...(await startZone()), ...variables };
  expect(await runProgram([...OVN_ICCTL_COMMAND, ...args], env)).toMatchObject(SUCCESS);
});
