// A process that runs the built programs many times, one run after another. See hosted-programs.ts.
//
//   node program-host.mjs MARKER
//
// Each run evaluates the program's entry module again, with its own arguments and environment. The other
// modules stay loaded. A run ends as a process would: when its event loop is empty, or when it calls
// `process.exit`. The host then writes MARKER to standard output and standard error. When the host is ready
// for the next run, it writes MARKER again and sends the exit status. If a run exits and its connections stay
// open, the host exits too.
import { writeSync } from "node:fs";
import { pathToFileURL } from "node:url";

/** The time that the connections of a run have to close after `process.exit`. */
const CLOSE_TIMEOUT_MS = 100;

const [marker] = process.argv.slice(2);
const exitHost = process.exit.bind(process);
const emitters = [process, process.stdout, process.stderr];

/** The timers of the current run. Timers that do not keep a process alive must not fire during a later run. */
const timers = new Set();
for (const name of ["setTimeout", "setInterval"]) {
  const start = globalThis[name];
  globalThis[name] = (...args) => {
    const timer = start(...args);
    timers.add(timer);
    return timer;
  };
}
AbortSignal.timeout = (milliseconds) => {
  const controller = new AbortController();
  const reason = () => new DOMException("The operation was aborted due to timeout", "TimeoutError");
  setTimeout(() => controller.abort(reason()), milliseconds).unref();
  return controller.signal;
};

function writeMarker() {
  for (const descriptor of [1, 2]) {
    for (;;) {
      try {
        writeSync(descriptor, marker);
        break;
      } catch (error) {
        if (error.code !== "EAGAIN") throw error;
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1);
      }
    }
  }
}

/** Returns a function that removes the listeners that have been added since this call. */
function trackListeners() {
  const list = () =>
    emitters.flatMap((emitter) =>
      emitter.eventNames().flatMap((name) => emitter.rawListeners(name).map((one) => [emitter, name, one])),
    );
  const known = new Set(list().map(([, , listener]) => listener));
  return () => {
    for (const [emitter, name, listener] of list()) if (!known.has(listener)) emitter.off(name, listener);
  };
}

function replaceEnvironment(env) {
  for (const name of Object.keys(process.env)) if (env[name] === undefined) delete process.env[name];
  Object.assign(process.env, env);
}

function clearTimers() {
  for (const timer of timers) clearTimeout(timer);
  timers.clear();
}

let runCount = 0;

async function run({ entry, argv, env }) {
  process.channel.unref();
  replaceEnvironment(env);
  process.argv = argv;
  process.exitCode = undefined;
  let status;
  const end = () => {
    status = Number(process.exitCode ?? 0);
    writeMarker();
  };
  process.once("beforeExit", () => {
    if (status === undefined) end();
    clearTimers();
    removeListeners();
    writeMarker();
    process.channel.ref();
    process.send(status);
  });
  const removeListeners = trackListeners();
  process.exit = (code) => {
    if (status === undefined) {
      process.exitCode = code ?? process.exitCode;
      end();
      clearTimers();
      removeListeners();
      process.on("uncaughtException", () => {});
      setTimeout(() => exitHost(status), CLOSE_TIMEOUT_MS).unref();
    }
    // The caller of `process.exit` must not continue.
    throw new Error("the program has exited");
  };
  await import(`${pathToFileURL(entry)}?run=${runCount++}`);
}

process.execArgv = [];
process.on("message", run);
process.on("disconnect", () => exitHost(1));
