/** Delivers the warning about an invalid key pair. It concerns the process, because all clients share the pair. */

let handler = (text: string): void => process.emitWarning(text, { code: "OVSDB_INVALID_KEY_PAIR" });

/**
 * Sends the warning to a program's own log. By default, it is a process warning.
 * @example setKeyPairWarningHandler((text) => console.error(text));
 */
export function setKeyPairWarningHandler(warn: (text: string) => void): void {
  handler = warn;
}

/** Warns that the last valid key pair stays in use, because its files are now invalid for the given reason. */
export function warnAboutKeyPair(reason: string): void {
  handler(`${reason}; using the last valid key and certificate; fix the files before the next restart`);
}
