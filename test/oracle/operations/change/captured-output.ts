/** Collects the output of the command that runs in the test process. */
let output = { stdout: "", stderr: "" };

/** Replaces `writeStdio`. */
export function captureOutput(descriptor: 1 | 2, text: string): boolean {
  output[descriptor === 1 ? "stdout" : "stderr"] += text;
  return true;
}

/** Returns the output since the previous call. */
export function takeOutput(): typeof output {
  const taken = output;
  output = { stdout: "", stderr: "" };
  return taken;
}
