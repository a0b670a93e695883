import { vi } from "vitest";
import { defineSequenceTests } from "./suite.ts";

vi.mock("#daemon/stdio", async (importOriginal) => ({
  ...(await importOriginal<object>()),
  writeStdio: (await import("./captured-output.ts")).captureOutput,
}));

defineSequenceTests("sid", process.env.OVSDB_TEST_SEQUENCES);
