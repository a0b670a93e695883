import type { ProblemErrorOptions } from "#core/util/problem";
import { ProblemError } from "#core/util/problem";

/** Thrown if a daemon cannot start. The message is user-facing. */
export class DaemonError extends ProblemError {
  override readonly name = "DaemonError";

  constructor(message: string, options: Omit<ProblemErrorOptions, "code"> = {}) {
    super(message, { ...options, code: "failed" });
  }
}
