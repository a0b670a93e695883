// Timers do not fire during a synchronous analysis, so its long loops give the command a chance to show progress.

/** A process has one terminal, so this is a property of the process. It stays null in a program that uses the library. */
let listener: (() => void) | null = null;

/** Sets the function that `reportProgress` calls. The function must be fast and must not throw. */
export function setProgressListener(onProgress: (() => void) | null): void {
  listener = onProgress;
}

/** Reports that a long computation has completed a step. */
export function reportProgress(): void {
  listener?.();
}
