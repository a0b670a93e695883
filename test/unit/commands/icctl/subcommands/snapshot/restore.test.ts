// The hint of `snapshot restore` for servers without listeners.
import { expect, test } from "vitest";
import { suggestLocalSockets } from "#commands/icctl/subcommands/snapshot/restore";
import { DatabaseReadError } from "#core/util/connection-failures";
import { getErrorHints, ProblemError } from "#core/util/problem";

test.each([
  ["an unreachable database", new DatabaseReadError("any wording", "unreachable"), 1],
  ["a timeout", new DatabaseReadError("any wording", "unreachable", { code: "timeout" }), 1],
  ["a rejected read", new DatabaseReadError("cannot read IC-NB", "unreachable", { code: "failed" }), 0],
  ["a denied socket", new DatabaseReadError("cannot read IC-NB", "socket-denied"), 0],
  ["a split cluster", new ProblemError("cannot read IC-NB", { code: "unreachable" }), 0],
])("counts the hints for %s", async (_, error, count) => {
  expect(await Promise.reject(error).catch(suggestLocalSockets).catch(getErrorHints)).toHaveLength(count);
});
