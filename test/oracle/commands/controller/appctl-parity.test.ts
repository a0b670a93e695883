// Uses `ovn-appctl` from each OVN release to send the same commands to this daemon and to OVN's ovn-ic. The
// replies, files and file modes must be equal. These commands need no databases.

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { makeTempDirectory, startStandalone, transact } from "#client/test/fixtures/index";
import type { OvnProgram, OvnSchemaFile } from "#sandbox/installation";
import { findInstallation, linkPrograms } from "#sandbox/installation";
import type { ProgramResult } from "#test/harness/programs/ic-daemon";
import {
  buildDaemonEnv,
  createTempDirectory,
  DetachedDaemon,
  OVN_IC_COMMAND,
  runProgram,
} from "#test/harness/programs/ic-daemon";
import type { OvnRelease } from "#test/harness/programs/ovn-releases";
import { ensureOvnRoot, INSTALL_TIMEOUT_MS, isAtLeast } from "#test/harness/programs/ovn-releases";
import { waitForProcessExit } from "#test/harness/programs/process";
import { selectReleases } from "#test/harness/select-releases";
import { expectEventually } from "#test/harness/wait";

const RELEASES = selectReleases("23.03.1", "sid");

const programs = new Map<OvnRelease, ReadonlyMap<OvnProgram, string>>();

beforeAll(() => {
  for (const release of RELEASES)
    programs.set(release, linkPrograms(findInstallation(ensureOvnRoot(release)), makeTempDirectory()));
}, INSTALL_TIMEOUT_MS);

const schema = (release: OvnRelease, name: OvnSchemaFile) =>
  findInstallation(ensureOvnRoot(release)).schemas.get(name) ?? "";
const program = (release: OvnRelease, name: OvnProgram) => programs.get(release)?.get(name) ?? "";

/** Starts both daemons. */
async function startBoth(
  release: OvnRelease,
): Promise<readonly [c: DetachedDaemon, toolkit: DetachedDaemon]> {
  const options = { args: ["-vconsole:off"], appctl: program(release, "ovn-appctl") };
  const c = await DetachedDaemon.start([program(release, "ovn-ic")], options);
  const toolkit = await DetachedDaemon.start(OVN_IC_COMMAND, options);
  for (const { startResult: started } of [c, toolkit])
    expect(started).toEqual({ stdout: "", stderr: "", status: 0 });
  return [c, toolkit];
}

/** The order matters, because later commands show the effects of earlier commands. */
const PARITY_COMMANDS: readonly string[] = [
  "status",
  "is-paused",
  "resume",
  "is-paused",
  "status",
  "pause x",
  "is-paused x",
  "exit x",
  "nix",
  "version x",
  "list-commands x",
  "vlog/list-pattern",
  "vlog/set foo",
  "vlog/set dbg foo",
  "vlog/set file:console",
  "vlog/set ovn_ic:vlog",
  "vlog/set err:off",
  "vlog/set any:any:any",
  "vlog/set facility:nix",
  "vlog/set facility:local1",
  "vlog/set pattern:nix:%m",
  "vlog/set pattern:console:%m|%p",
  "vlog/list-pattern",
  "vlog/close",
  "vlog/reopen",
  "vlog/reopen",
  "vlog/disable-rate-limit",
  "vlog/enable-rate-limit ovn_ic",
  "vlog/disable-rate-limit nix",
  "vlog/reopen x",
  "coverage/read-counter nix",
  "coverage/read-counter",
];

const PARITY_COMMANDS_26: readonly string[] = [
  "nb-connection-status",
  "sb-connection-status",
  "ic-nb-connection-status",
  "ic-sb-connection-status",
  "stopwatch/show nix",
  "stopwatch/reset nix",
  "stopwatch/reset",
  "stopwatch/reset a b",
  "inc-engine/show-stats nix",
  "inc-engine/show-stats a b c",
  "inc-engine/recompute x",
  "inc-engine/clear-stats",
  "inc-engine/list-stopwatches a b",
  "inc-engine/compute-log-timeout x",
  "inc-engine/compute-log-timeout 500",
  "inc-engine/recompute",
  "set-options",
  "set-options --format",
  "set-options --format xml",
  "set-options --nix json",
  "set-options --format=text",
  "set-options --form json",
  "set-options --format json x",
  "set-options nix",
  "set-options nix nix",
  "set-options nix --format json",
  "set-options nix --nix",
];

const PARITY_COMMANDS_26_09: readonly string[] = [
  ...["enable", "disable"].flatMap((action) =>
    ["", " nix", " a b"].map((args) => `inc-engine/${action}-stopwatch${args}`),
  ),
  ...["-t", "-t x", "-t 1 ms", "--threshold 100000 msec", "nix 1"].map((args) => `-- stopwatch/show ${args}`),
];

describe.each(RELEASES)("as OVN %s", (release) => {
  const [is2603, is2609] = [isAtLeast(release, "26.03"), isAtLeast(release, "26.09")];
  const commands = [
    ...PARITY_COMMANDS,
    ...(is2603 ? PARITY_COMMANDS_26 : []),
    ...(is2609 ? PARITY_COMMANDS_26_09 : []),
  ];

  test("returns the same replies and errors", async () => {
    const [c, toolkit] = await startBoth(release);
    const ask = async (daemon: DetachedDaemon) => {
      const answers: [string, ProgramResult][] = [];
      for (const command of commands) answers.push([command, await daemon.appctl(...command.split(" "))]);
      return answers;
    };
    const [expected, received] = await Promise.all([ask(c), ask(toolkit)]);
    // Without an SB, this daemon cannot detect whether the zone's release reports the IC-SB lock.
    const omitLock = (result: ProgramResult) => ({
      ...result,
      stdout: result.stdout.replace("IC-SB lock: not held\n", ""),
    });
    expect(received).toEqual(expected.map(([command, result]) => [command, omitLock(result)]));
  });

  test("list-commands includes all of OVN's commands with the same arguments", async () => {
    const [c, toolkit] = await startBoth(release);
    const lines = async (daemon: DetachedDaemon) => (await daemon.appctl("list-commands")).stdout.split("\n");
    const expected = await lines(c);
    // No release has this command yet.
    const received = (await lines(toolkit)).filter((line) => !line.includes("inc-engine/list-engines"));
    const without2609 = received
      .filter((line) => !/(enable|disable)-stopwatch/.test(line))
      .map((line) => line.replace("[ NAME | -t|--threshold N [unit] ]", "[NAME]"));
    if (!is2603) expect(without2609).toEqual(expect.arrayContaining(expected));
    else expect(is2609 ? received : without2609).toEqual(expected);
  });

  test("sets the same log levels by module and destination", async () => {
    const [c, toolkit] = await startBoth(release);
    const specs = ["syslog:emer", "file:ovn_ic:dbg", "reconnect:err"];
    const levels = async (daemon: DetachedDaemon) => {
      expect(await daemon.appctl("vlog/set", ...specs)).toMatchObject({ status: 0 });
      return (await daemon.appctl("vlog/list")).stdout.split("\n");
    };
    // OVN has a log module for every linked library.
    const [expected, received] = [await levels(c), await levels(toolkit)];
    expect(expected).toEqual(
      expect.arrayContaining(received.filter((line) => !/^(stopwatch|inc_proc_eng|txn) /.test(line))),
    );
    expect(received.find((line) => line.startsWith("ovn_ic "))).toMatch(/ OFF +EMER +DBG$/);
  });

  test("creates the same files and modes, and leaves the same files on exit", async () => {
    const daemons = await startBoth(release);
    const listing = (daemon: DetachedDaemon) =>
      readdirSync(daemon.directory)
        .map((name) => `${name.replace(String(daemon.pid), "PID")} ${daemon.mode(name)}`)
        .sort();
    const [c, toolkit] = daemons.map(listing);
    expect(toolkit).toEqual(c);
    for (const daemon of daemons) {
      const { pid } = daemon;
      expect(await daemon.appctl("exit")).toEqual({ stdout: "", stderr: "", status: 0 });
      await waitForProcessExit(pid);
      expect(readdirSync(daemon.directory)).toEqual(["ovn-ic.log"]);
    }
  });

  test("reports the same startup errors", async () => {
    const env = buildDaemonEnv(createTempDirectory());
    const lines: readonly (readonly string[])[] = [
      ["--pidfile=/nix/x.pid"],
      ["--log-file=/nix/x"],
      ["-vfoo"],
      ["-vfile:console"],
      ["--syslog-method=nix"],
    ];
    for (const args of lines) {
      const [c, toolkit] = await Promise.all(
        [[program(release, "ovn-ic")], OVN_IC_COMMAND].map((command) =>
          runProgram([...command, ...args], env),
        ),
      );
      const text = (ended: ProgramResult | undefined) => ({
        ...ended,
        stderr: ended?.stderr.replace(/^\S+Z\|/gm, ""),
      });
      expect(text(toolkit), args.join(" ")).toEqual(text(c));
    }
  });

  test("runs and reports once if the default log file cannot be opened", async () => {
    const [c, toolkit] = [[program(release, "ovn-ic")], OVN_IC_COMMAND].map(async (command) => {
      const directory = createTempDirectory();
      const env = { ...buildDaemonEnv(directory), OVS_LOGDIR: "/nonexistent" };
      const started = await runProgram([...command, "--pidfile", "--detach", "--log-file", "-Cnone"], env);
      const pid = readFileSync(join(directory, "ovn-ic.pid"), "utf8").trim();
      const ask = (...words: string[]) =>
        runProgram(
          [program(release, "ovn-appctl"), "-t", join(directory, `ovn-ic.${pid}.ctl`), ...words],
          env,
        );
      const reopened = (await ask("vlog/reopen")).stderr.split("\n")[0];
      await ask("exit");
      return { ...started, stderr: started.stderr.replace(/^\S+Z\|/gm, ""), reopened };
    });
    expect(await toolkit).toEqual(await c);
  });

  test("lists OVN's options and prints help", async () => {
    const say = async (command: readonly string[], option: string) =>
      (await runProgram([...command, option], buildDaemonEnv("/run/x"))).stdout;
    const c = [program(release, "ovn-ic")];
    // OVN prints non-letter bytes for options that have no short form.
    const names = (text: string) => text.match(/^(--[a-z-]+(=\[?ARG\]?)?|-[a-zA-Z]\b)/gm) ?? [];
    const [expected, received] = [
      names(await say(c, "--options")),
      names(await say(OVN_IC_COMMAND, "--options")),
    ];
    expect(received).toEqual(expect.arrayContaining(expected));
    const help = await say(OVN_IC_COMMAND, "--help");
    for (const option of names((await say(c, "--help")).replace(/^ +/gm, ""))) expect(help).toContain(option);
  });

  test("reports the lock status right after --detach, and warns once that certificates are not verified", async () => {
    const schemas = (["nb", "sb", "ic-nb", "ic-sb"] as const).map((name) =>
      schema(release, `ovn-${name}.ovsschema`),
    );
    const [first = "", ...extraSchemas] = schemas;
    const server = await startStandalone({ schema: first, extraSchemas });
    onTestFinished(() => server.stop());
    await transact(server.remote, "OVN_Northbound", {
      op: "insert",
      table: "NB_Global",
      row: { name: "az1" },
    });
    await transact(server.remote, "OVN_Southbound", { op: "insert", table: "SB_Global", row: {} });
    const names = ["OVN_NB_DB", "OVN_SB_DB", "OVN_IC_NB_DB", "OVN_IC_SB_DB"];
    const databases = Object.fromEntries(names.map((name) => [name, server.remote]));
    const options = {
      args: ["-vconsole:off", "-C", "none"],
      appctl: program(release, "ovn-appctl"),
      databases,
    };
    for (const command of [[program(release, "ovn-ic")], OVN_IC_COMMAND]) {
      for (let round = 0; round < 5; round++) {
        const daemon = await DetachedDaemon.start(command, options);
        expect(daemon.startResult).toEqual({ stdout: "", stderr: "", status: 0 });
        const formatStatus = (state: string, lock: string) =>
          `Status: ${state}\n${is2609 ? `IC-SB lock: ${lock}\n` : ""}`;
        const active = { stdout: formatStatus("active", "held"), stderr: "", status: 0 };
        // OVN's ovn-ic replies immediately. On a busy machine, the reply can arrive before the lock is
        // granted.
        if (command !== OVN_IC_COMMAND) await expectEventually(() => daemon.appctl("status"), active);
        expect(await daemon.appctl("status")).toEqual(active);
        const warnings = daemon.log.filter((line) => /\|WARN\|/.test(line));
        const disabled = "Peer certificate validation disabled (this is a security risk)";
        expect(warnings).toEqual([`stream_ssl|WARN|${disabled}`]);
        if (round === 0) {
          const standby = await DetachedDaemon.start(command, options);
          await expectEventually(
            async () => (await standby.appctl("status")).stdout,
            formatStatus("standby", "not held"),
          );
          await standby.stop();
        }
        await daemon.stop();
      }
    }
  });

  test("neither daemon starts while the other's pidfile is locked", async () => {
    const [c, toolkit] = await startBoth(release);
    const refused = async (command: readonly string[], { env }: DetachedDaemon) =>
      runProgram([...command, "--pidfile", "--detach", "-vconsole:off"], env);
    expect(await refused(OVN_IC_COMMAND, c)).toEqual(await refused([program(release, "ovn-ic")], c));
    expect(await refused([program(release, "ovn-ic")], toolkit)).toMatchObject({
      status: 1,
      stderr: `ovn-ic: ${toolkit.pidfile}: already running as pid ${toolkit.pid}, aborting\n`,
    });
  });
});
