import { vi } from "vitest";
import { defineDifferentialTests } from "./differential.ts";
import { createSamplingRunner } from "./in-process.ts";

vi.mock("#daemon/stdio", () => import("./captured-output.ts"));

defineDifferentialTests("sid", createSamplingRunner(25));
