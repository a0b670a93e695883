import type { ProblemErrorOptions } from "#core/util/problem";
import { ProblemError } from "#core/util/problem";

/** Thrown if a sandbox cannot start or stop. The message is user-facing. */
export class SandboxError extends ProblemError {
  override readonly name = "SandboxError";

  constructor(message: string, options: Omit<ProblemErrorOptions, "code"> = {}) {
    super(message, { ...options, code: "failed" });
  }
}
