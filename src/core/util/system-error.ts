/**
 * Returns the description in a Node.js file system error, without the code, system call and path.
 * @example describeErrno(error); // "no such file or directory"
 */
export function describeErrno(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  // The message has the form "ENOENT: no such file or directory, open 'a.snap'".
  return /^E[A-Z0-9]+: (.+?), [a-z]+(?: '.*)?$/s.exec(error.message)?.[1] ?? error.message;
}
