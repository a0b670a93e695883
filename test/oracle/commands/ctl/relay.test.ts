// --leader-only, the default, rejects a relay (ovsdb(7), "Relay Service Model").

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { makeTempDirectory, startRelay, startStandalone } from "#client/test/fixtures/index";
import { splitCommandLine } from "#test/harness/command-line";
import type { OvnRelease } from "#test/harness/programs/ovn-releases";
import { INSTALL_TIMEOUT_MS } from "#test/harness/programs/ovn-releases";
import type { IcDatabaseKind } from "./fixture.ts";
import { databases } from "./fixture.ts";
import { hostedRunner } from "./hosted-runner.ts";
import { createUpstreamRunner } from "./implementation.ts";
import type { ReleaseFiles } from "./release.ts";
import { findRelease } from "./release.ts";

const LINES = {
  nb: ["ts-add a", "show", "--no-leader-only ts-add b", "--no-leader-only ts-list", "--leader-only ts-list"],
  sb: ["show", "--no-leader-only create Availability_Zone name=az", "--no-leader-only show", "init"],
} as const;

async function start(which: IcDatabaseKind, release: OvnRelease) {
  const { database, schema, variable } = databases[which];
  const directory = makeTempDirectory();
  const files = await findRelease(release, directory);
  const server = await startStandalone({ schema: files.schema(schema) });
  onTestFinished(() => server.stop());
  const relay = await startRelay({ of: { remote: server.remote, database } });
  onTestFinished(() => relay.stop());
  const environment = (remote: string) => ({
    PATH: process.env.PATH ?? "",
    OVN_RUNDIR: directory,
    [variable]: remote,
  });
  return { files, server, relay, environment, directory };
}

/** Starts a server that lacks the database. */
async function startUnrelatedServer(which: IcDatabaseKind, files: ReleaseFiles) {
  const server = await startStandalone({
    schema: files.schema(databases[which === "nb" ? "sb" : "nb"].schema),
  });
  onTestFinished(() => server.stop());
  return server;
}

test.each([
  ["nb", "23.03.1"],
  ["nb", "sid"],
  ["sb", "23.03.1"],
  ["sb", "sid"],
] as const)(
  "%s: rejects a relay with the message of OVN %s unless --no-leader-only is given",
  async (which, release) => {
    const [c, actual] = await Promise.all(
      [true, false].map(async (isOracle) => {
        const { files, server, relay, environment } = await start(which, release);
        const run = isOracle ? createUpstreamRunner(files) : hostedRunner;
        const answers: [line: string, answer: object][] = [];
        const uuid = /[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/g;
        for (const line of LINES[which]) {
          const { stdout, stderr, status } = await run(
            which,
            splitCommandLine(line),
            environment(relay.remote),
          );
          answers.push([
            line,
            { stdout: stdout.replace(uuid, "UUID"), stderr: stderr.replace(relay.remote, "RELAY"), status },
          ]);
        }
        // The relay is skipped if the list of remotes also contains the main server.
        const both = environment(`${relay.remote},${server.remote}`);
        const { stdout, stderr, status } = await run(which, ["--timeout=20", "show"], both);
        const others = environment(`${relay.remote},${(await startUnrelatedServer(which, files)).remote}`);
        const unfit = await run(which, ["--timeout=20", "show"], others);
        expect(unfit).toMatchObject({ stdout: "", status: 1 });
        expect(unfit.stderr).toMatch(/database connection failed \(\)\n$/);
        return [...answers, ["relay and server", { stdout, stderr, status }]];
      }),
    );
    expect(actual).toEqual(c);
  },
  INSTALL_TIMEOUT_MS,
);

test("batch mode also rejects a relay", async () => {
  const { relay, environment, directory } = await start("nb", "23.03.1");
  const there = environment(relay.remote);
  const refused = `${relay.remote}: database connection failed ()\n`;
  const file = join(directory, "lines");
  writeFileSync(file, "ts-add a\n");
  const error = (stderr: string) => ({ stdout: "", stderr, status: 1 });
  expect(await hostedRunner("nb", ["--batch", file], there)).toEqual(
    error(`ovn-ic-nbctl: ${file}:1: ${refused}`),
  );
});
