import { vi } from "vitest";
import { defineSequenceTests } from "./suite.ts";

vi.mock("#daemon/stdio", async (importOriginal) => ({
  ...(await importOriginal<object>()),
  writeStdio: (await import("./captured-output.ts")).captureOutput,
}));

defineSequenceTests("23.03.1", process.env.OVSDB_TEST_SEQUENCES);
