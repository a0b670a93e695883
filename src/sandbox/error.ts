/** Thrown if a sandbox cannot start or stop. The message is user-facing. */
export class SandboxError extends Error {
  override readonly name = "SandboxError";
}
