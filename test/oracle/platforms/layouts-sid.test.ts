import { vi } from "vitest";
import { defineLayoutTests } from "./suite.ts";

vi.mock("#daemon/stdio", async (importOriginal) => ({
  ...(await importOriginal<object>()),
  writeStdio: (await import("../change/captured-output.ts")).captureOutput,
}));

defineLayoutTests("sid");
