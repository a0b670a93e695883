// Replaces the stdio module when programs run in the test process.

import { AsyncLocalStorage } from "node:async_hooks";

/** A command's output, by file descriptor. */
export const outputCapture = new AsyncLocalStorage<Record<1 | 2, string>>();

export function writeStdio(descriptor: 1 | 2, text: string): void {
  const texts = outputCapture.getStore();
  if (texts === undefined) throw new Error(`output outside a captured command: ${text}`);
  texts[descriptor] += text;
}
