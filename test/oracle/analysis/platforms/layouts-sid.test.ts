import { vi } from "vitest";
import { RUNS_ALL_COMBINATIONS } from "#test/harness/combinations";
import { defineLayoutTests } from "./suite.ts";

vi.mock("#daemon/stdio", async (importOriginal) => ({
  ...(await importOriginal<object>()),
  writeStdio: (await import("#test/oracle/operations/change/captured-output")).captureOutput,
}));

defineLayoutTests("sid", RUNS_ALL_COMBINATIONS);
