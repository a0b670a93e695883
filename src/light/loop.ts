/** The event loop: timers, descriptors and signals, one task a turn, with all promises settled in between. */
import { release } from "./hand-over.ts";
import { system } from "./system.ts";

type Task = () => void;

export interface Timer {
  readonly due: number;
  readonly task: Task;
}

interface Watched {
  /** What is waited for; errors and the end of a connection are told in any case. */
  readonly events: number;
  readonly ready: Task;
}

const tasks: Task[] = [];
const immediates: Task[] = [];
const timers = new Set<Timer>();
const descriptors = new Map<number, Watched>();
const signals = new Map<number, Task>();
const rejections = new Map<Promise<unknown>, unknown>();
let uncaught: (error: unknown) => void = (error) => {
  throw error;
};

/** What becomes of exceptions that nobody catches. */
export function catchAll(listener: (error: unknown) => void): void {
  uncaught = listener;
}

export function after(milliseconds: number, task: Task): Timer {
  const timer = { due: system.clock() + milliseconds, task };
  timers.add(timer);
  return timer;
}

export function cancel(timer: Timer | undefined): void {
  if (timer !== undefined) timers.delete(timer);
}

export function soon(task: Task): void {
  immediates.push(task);
}

/** Calls `ready` whenever one of the events has happened to a descriptor. */
export function watch(descriptor: number, events: number, ready: Task): void {
  descriptors.set(descriptor, { events, ready });
}

export function unwatch(descriptor: number): void {
  descriptors.delete(descriptor);
}

/** Calls a task when a signal arrives; null: from now on it ends the process. */
export function onSignal(signal: number, task: Task | null): void {
  system.handle(signal, task !== null);
  if (task === null) signals.delete(signal);
  else signals.set(signal, task);
}

system.onRejection = (promise, reason, isHandled) => {
  if (isHandled) rejections.delete(promise);
  else rejections.set(promise, reason);
};

system.turn = () => {
  const [rejected] = rejections;
  if (rejected !== undefined) {
    rejections.delete(rejected[0]);
    uncaught(rejected[1]);
    return;
  }
  const task = tasks.shift();
  if (task === undefined) {
    collect();
    return;
  }
  try {
    task();
  } catch (error) {
    uncaught(error);
  }
};

/** Waits until there is something to do. */
function collect(): void {
  release();
  // As with Node.js, a program with nothing left to wait for is over.
  if (descriptors.size + timers.size + immediates.length === 0) system.exit(0);
  const watched = [...descriptors];
  const entries = new Int32Array(watched.flatMap(([descriptor, { events }]) => [descriptor, events]));
  const arrived = system.poll(entries, patience());
  for (const [signal, task] of signals) if (arrived & (1 << signal)) tasks.push(task);
  for (const [index, [descriptor, entry]] of watched.entries()) {
    const happened = (entries[2 * index + 1] ?? 0) >> 16;
    // What comes first may end what would come next.
    if (happened !== 0) tasks.push(() => descriptors.get(descriptor) === entry && entry.ready());
  }
  const now = system.clock();
  const due = [...timers].filter((timer) => timer.due <= now).sort((a, b) => a.due - b.due);
  for (const timer of due) tasks.push(() => timers.delete(timer) && timer.task());
  for (const task of immediates.splice(0)) tasks.push(task);
}

/** Milliseconds until the next timer is due; negative: there is none. */
function patience(): number {
  if (immediates.length > 0) return 0;
  let first = Number.POSITIVE_INFINITY;
  for (const { due } of timers) first = Math.min(first, due);
  return first === Number.POSITIVE_INFINITY ? -1 : Math.max(0, first - system.clock());
}
