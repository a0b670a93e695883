import { rmSync } from "node:fs";
import { onTestFinished } from "vitest";
import type { Connection } from "../../src/jsonrpc/connection.ts";
import { stringifyJson } from "../../src/jsonrpc/json.ts";
import { Session } from "../../src/session/session.ts";
import type { SessionOptions, SessionParticipant, SessionState } from "../../src/session/types.ts";
import type { OvsdbError } from "../../src/support/errors.ts";
import { makeTempDirectory, startStandalone } from "../fixtures/index.ts";

export const schema = {
  name: "Test",
  version: "1.0.0",
  tables: { T: { columns: { n: { type: "integer" } }, isRoot: true } },
};

/** The test schema with an additional column. */
export const newSchema = {
  ...schema,
  version: "2.0.0",
  tables: { T: { columns: { n: { type: "integer" }, m: { type: "integer" } }, isRoot: true } },
};

/** A fresh directory, removed at the end of the test. */
export function createTestDirectory(): string {
  const dir = makeTempDirectory();
  onTestFinished(() => rmSync(dir, { recursive: true, force: true }));
  return dir;
}

/** Generous timeout for a busy machine. */
export const TIMEOUT_MS = 25_000;

/** Starts a standalone server for the Test database. The server is stopped at the end of the test. */
export async function startTestServer(options: Partial<Parameters<typeof startStandalone>[0]> = {}) {
  const server = await startStandalone({ schema, ...options });
  onTestFinished(() => server.stop());
  return server;
}

/**
 * Starts a session for the Test database, using a short backoff. The session is closed at the end of the
 * test.
 */
export function startSession(options: Partial<SessionOptions> & { remotes: string }): Session {
  const session = new Session({
    database: "Test",
    backoff: { min: 20, max: 200 },
    attemptDelay: 10_000,
    ...options,
  });
  onTestFinished(() => session.close());
  session.start();
  return session;
}

/** A `SessionParticipant` that records each call from the session. */
export class RecordingParticipant implements SessionParticipant {
  readonly events: string[] = [];
  readonly connections: Connection[] = [];
  readonly errors: OvsdbError[] = [];

  up(connection: Connection): void {
    this.events.push("up");
    this.connections.push(connection);
  }

  down(error: OvsdbError): void {
    this.events.push("down");
    this.errors.push(error);
  }

  notification(method: string, params: readonly unknown[]): void {
    this.events.push(`${method} ${stringifyJson(String(params[0]))}`);
  }
}

/** Attaches a new `RecordingParticipant` to a session and returns the participant. */
export function attachRecorder(session: Session): RecordingParticipant {
  const recorder = new RecordingParticipant();
  session.attach(recorder);
  return recorder;
}

/**
 * Waits until the session is in one of the given states, and returns that state. Rejects after `TIMEOUT_MS`.
 */
export function waitForState(session: Session, ...wanted: SessionState[]): Promise<SessionState> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => {
      stop();
      reject(
        new Error(`session is ${session.state}, not ${wanted.join(" or ")}: ${session.lastError?.message}`),
      );
    }, TIMEOUT_MS);
    const check = () => {
      if (!wanted.includes(session.state)) return;
      clearTimeout(timer);
      stop();
      resolve(session.state);
    };
    const stop = session.onStateChange(check);
    check();
  });
}
