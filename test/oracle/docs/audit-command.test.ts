// Runs the audit command of docs/operations.md on both kinds of database files.

import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import {
  makeTempDirectory,
  NO_ELECTIONS,
  runProgram,
  startCluster,
  startStandalone,
  transact,
} from "#client/test/fixtures/index";
import { SCHEMAS } from "#core/model/index";
import { findInstallation, linkPrograms } from "#sandbox/installation";
import { ensureOvnRoot, INSTALL_TIMEOUT_MS } from "#test/harness/programs/ovn-releases";
import { selectReleases } from "#test/harness/select-releases";

const GUIDE = readFileSync(new URL("../../../docs/operations.md", import.meta.url), "utf8");
const [, OPTIONS, FILTER] = /^ovsdb-tool show-log (\S+) \S+ (\| awk '[^']+')/m.exec(GUIDE) ?? [];

const schema = SCHEMAS.nb;
const STARTERS = {
  standalone: () => startStandalone({ schema }),
  clustered: async () => (await startCluster({ schema, size: 1, electionTimer: NO_ELECTIONS })).leader(),
};

describe.each(selectReleases("23.03.1", "sid"))("the ovsdb-tool of OVN %s", (release) => {
  beforeAll(() => {
    const directory = makeTempDirectory();
    linkPrograms(findInstallation(ensureOvnRoot(release)), directory);
    vi.stubEnv("PATH", `${join(directory, "bin")}:${process.env.PATH}`);
    return () => {
      vi.unstubAllEnvs();
      rmSync(directory, { recursive: true });
    };
  }, INSTALL_TIMEOUT_MS);

  test.each(Object.entries(STARTERS))("shows the date, comment and change in a %s file", async (_, start) => {
    const server = await start();
    onTestFinished(() => server.stop());
    const commit = (comment: string, ...operations: object[]) =>
      transact(server.remote, schema.name, ...operations, { op: "comment", comment });
    const table = "Logical_Router_Port";
    await commit(
      "first",
      { op: "insert", table, "uuid-name": "port", row: { name: "lrp-lr1-ts1" } },
      { op: "insert", table: "Logical_Router", row: { name: "lr1", ports: ["named-uuid", "port"] } },
    );
    await commit('other "lrp-lr1-ts1"', { op: "insert", table: "Logical_Router", row: { name: "lr2" } });
    await commit("second", { op: "update", table, where: [], row: { mac: "0a:00:00:00:00:01" } });

    const file = server.ctl.replace(/\.ctl$/, ".db");
    const output = await runProgram("sh", ["-c", `ovsdb-tool show-log ${OPTIONS} "$0" ${FILTER}`, file]);
    expect(output.trimEnd().split("\n")).toEqual(
      [
        /^\d{4}-\d\d-\d\d [\d:.]+ "first"$/,
        /^ {2}table Logical_Router_Port insert row "lrp-lr1-ts1"/,
        /^ {4}name=lrp-lr1-ts1$/,
        /^\d{4}-\d\d-\d\d [\d:.]+ "second"$/,
        /^ {2}table Logical_Router_Port row "lrp-lr1-ts1"/,
        /^ {4}mac="0a:00:00:00:00:01"$/,
      ].map((line) => expect.stringMatching(line)),
    );
  });
});
