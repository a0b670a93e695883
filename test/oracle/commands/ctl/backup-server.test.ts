// A backup server (ovsdb(7), "Active-Backup") rejects writes. The error must match OVN's.

import { expect, onTestFinished, test } from "vitest";
import { makeTempDirectory, startStandalone } from "#client/test/fixtures/index";
import { splitCommandLine } from "#test/harness/command-line";
import { INSTALL_TIMEOUT_MS } from "#test/harness/programs/ovn-releases";
import { selectReleases } from "#test/harness/select-releases";
import { databases } from "./fixture.ts";
import { builtProgramRunner, createUpstreamRunner } from "./implementation.ts";
import { findRelease } from "./release.ts";

const LINES = [
  "ts-add a",
  "--dry-run ts-add a",
  "create Transit_Switch name=a",
  "init",
  "show",
  "set-connection ptcp:6645",
  "-vconsole:info ts-add a",
];

test.each(selectReleases("23.03.1", "sid"))(
  "reports a rejected write once, with the message of OVN %s",
  async (release) => {
    const files = await findRelease(release, makeTempDirectory());
    const directory = makeTempDirectory();
    // The active server is never started, because the test needs only a backup that rejects writes.
    const server = await startStandalone({
      schema: files.schema(databases.nb.schema),
      extraArgs: [`--sync-from=unix:${directory}/nobody`],
    });
    onTestFinished(() => server.stop());
    const environment = { PATH: process.env.PATH ?? "", OVN_RUNDIR: directory, OVN_IC_NB_DB: server.remote };
    for (const line of LINES) {
      const [c, actual] = await Promise.all(
        [createUpstreamRunner(files), builtProgramRunner].map(async (run) => {
          const { stdout, stderr, status } = await run("nb", splitCommandLine(line), environment);
          // Messages below WARN are implementation details.
          const lines = stderr.split("\n").filter((text) => !/\|(INFO|DBG)\|/.test(text));
          return { stdout, status, lines: lines.map((text) => text.replace(/^\S+Z\|\d+\|/, "")) };
        }),
      );
      expect(actual, line).toEqual(c);
    }
  },
  INSTALL_TIMEOUT_MS,
);
