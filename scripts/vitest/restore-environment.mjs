// Test files share worker processes, so the variables that a file stubs must not reach the next file.
import { afterAll, vi } from "vitest";

afterAll(() => void vi.unstubAllEnvs());
