// A pool of server pairs. The pool lets test cases run concurrently, and each case starts with the fixture
// data.

import { makeTempDirectory } from "#client/test/fixtures/index";
import type { OvnRelease } from "#test/harness/programs/ovn-releases";
import type { IcDatabaseKind } from "./fixture.ts";
import type { CtlRunner } from "./implementation.ts";
import { CtlImplementation, createUpstreamRunner } from "./implementation.ts";
import { findRelease } from "./release.ts";
import type { CtlResult } from "./result.ts";

export interface ResultPair {
  readonly expected: CtlResult;
  readonly actual: CtlResult;
}

interface ImplementationPair {
  readonly oracle: CtlImplementation;
  readonly toolkit: CtlImplementation;
}

export class ComparisonPool {
  readonly #all: readonly ImplementationPair[];
  readonly #free: ImplementationPair[];
  readonly #waiting: ((pair: ImplementationPair) => void)[] = [];

  private constructor(pool: readonly ImplementationPair[]) {
    this.#all = pool;
    this.#free = [...pool];
  }

  /** Starts `count` server pairs for an OVN release. */
  static async start(release: OvnRelease, toolkitRunner: CtlRunner, count: number): Promise<ComparisonPool> {
    const files = await findRelease(release, makeTempDirectory());
    const pool = Array.from({ length: count }, () => ({
      oracle: new CtlImplementation(release, files, createUpstreamRunner(files)),
      toolkit: new CtlImplementation(release, files, toolkitRunner),
    }));
    await Promise.all(pool.flatMap(({ oracle, toolkit }) => [oracle.start(files), toolkit.start(files)]));
    return new ComparisonPool(pool);
  }

  /** Runs a command line with both implementations. */
  async answers(
    which: IcDatabaseKind,
    args: readonly string[],
    environment: Readonly<Record<string, string>> = {},
  ): Promise<ResultPair> {
    const pair = await this.#acquire();
    try {
      const [expected, actual] = await Promise.all([
        pair.oracle.answer(which, args, environment),
        pair.toolkit.answer(which, args, environment),
      ]);
      return { expected, actual };
    } finally {
      this.#release(pair);
    }
  }

  async stop(): Promise<void> {
    await Promise.all(this.#all.flatMap(({ oracle, toolkit }) => [oracle.stop(), toolkit.stop()]));
  }

  #acquire(): Promise<ImplementationPair> {
    const pair = this.#free.pop();
    if (pair !== undefined) return Promise.resolve(pair);
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  #release(pair: ImplementationPair): void {
    const next = this.#waiting.shift();
    if (next === undefined) this.#free.push(pair);
    else next(pair);
  }
}
