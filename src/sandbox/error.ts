import { ProblemError } from "#core/util/problem";

/** Thrown if a sandbox cannot start or stop. The message is user-facing. */
export class SandboxError extends ProblemError {
  override readonly name = "SandboxError";
}
