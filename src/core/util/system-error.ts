/** What the system says of files, for people. */

/**
 * Why something could not be done with a file: the words of Node's error, without its code, its call and the
 * file's name, which whoever tells it has said already.
 *
 * @example describeErrno(error); // "no such file or directory"
 */
export function describeErrno(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  // "ENOENT: no such file or directory, open 'a.snap'"
  return /^E[A-Z0-9]+: (.+?), [a-z]+(?: '.*)?$/s.exec(error.message)?.[1] ?? error.message;
}
