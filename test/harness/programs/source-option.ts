/** Removes `--from` from the suggested commands in text or JSON output, so that it can be compared with a live run. */
export function omitSourceOption(output: string): string {
  return output.replace(/,\s*"--from=[^"]*"| --from=[\w./-]*\w/g, "");
}

/** Applies `omitSourceOption` to the output of a program. */
export function asLiveResult<R extends { readonly stdout: string; readonly stderr: string }>(result: R): R {
  return { ...result, stdout: omitSourceOption(result.stdout), stderr: omitSourceOption(result.stderr) };
}

/** Replaces the remotes in suggested ctl commands with the placeholder that a run on files prints. */
export function maskRemotes<R extends { readonly stdout: string }>(result: R): R {
  return { ...result, stdout: result.stdout.replace(/(?<=bctl --db=)\S+/g, "<REMOTE>") };
}
