import { describe, expect, test } from "vitest";
import type { ReconnectOptions } from "../../src/session/reconnect.ts";
import { Reconnect } from "../../src/session/reconnect.ts";
import { RemoteQueue } from "../../src/session/remote-queue.ts";

type ScriptOptions = Omit<ReconnectOptions, "queue"> & { remotes?: number };

/**
 * Runs the `Reconnect` state machine with a fake clock. `log` records the state machine's actions with
 * timestamps.
 */
class Script {
  now = 0;
  readonly log: string[] = [];
  readonly machine: Reconnect;
  readonly #queue = new RemoteQueue();
  #remote = "";

  constructor(options: ScriptOptions = {}) {
    this.#queue.reset(Array.from({ length: options.remotes ?? 1 }, (_, i) => `unix:${i}`));
    this.machine = new Reconnect({ ...options, queue: this.#queue });
  }

  do(
    event:
      | "enable"
      | "disable"
      | "forceReconnect"
      | "connecting"
      | "listening"
      | "connected"
      | "approve"
      | "inUse"
      | "activity",
  ): this {
    if (event === "connecting" || event === "listening") this.#remote = this.#queue.take(() => true) ?? "";
    if (event === "connected") this.#queue.select(this.#remote, []);
    this.machine[event](this.now);
    return this;
  }

  fail(): this {
    this.machine.disconnected(this.now);
    return this;
  }

  /**
   * Advances the clock by the given time and logs each action that the state machine requests. Stops early at
   * the first action that is not an inactivity probe.
   */
  pass(milliseconds: number): this {
    const end = this.now + milliseconds;
    for (let deadline = this.machine.deadline(); deadline !== null && deadline <= end; ) {
      if (deadline > this.now) expect(this.machine.run(deadline - 1)).toBeNull();
      this.now = Math.max(this.now, deadline);
      const action = this.machine.run(this.now);
      if (action !== null) this.log.push(`${this.now} ${action}`);
      if (action !== null && action !== "probe") return this;
      deadline = this.machine.deadline();
    }
    this.now = end;
    return this;
  }

  /**
   * Makes `count` connection attempts that each fail after `milliseconds`. Returns the start time of each
   * attempt.
   */
  failing(count: number, milliseconds = 0): number[] {
    const tries: number[] = [];
    for (let i = 0; i < count; i++) {
      this.pass(100_000);
      expect(this.log.at(-1)).toBe(`${this.now} connect`);
      tries.push(this.now);
      this.do("connecting");
      this.now += milliseconds;
      this.fail();
    }
    return tries;
  }
}

test("does nothing until enabled, then connects immediately", () => {
  const script = new Script().pass(10_000);
  expect(script.log).toEqual([]);
  expect(script.do("enable").pass(0).log).toEqual(["10000 connect"]);
});

describe("backoff", () => {
  test("doubles from 1 s to 8 s and stays there", () => {
    const tries = new Script().do("enable").failing(7);
    expect(tries).toEqual([0, 1000, 3000, 7000, 15_000, 23_000, 31_000]);
  });

  test("starts when the failed attempt ends", () => {
    expect(new Script().do("enable").failing(3, 500)).toEqual([0, 1500, 4000]);
  });

  test("honors custom limits", () => {
    expect(new Script({ backoff: { min: 100, max: 250 } }).do("enable").failing(5)).toEqual([
      0, 100, 300, 550, 800,
    ]);
  });

  test("jitter of 0.25 shortens each pause by a varying amount of up to a quarter", () => {
    const tries = new Script({ backoff: { min: 1000, max: 1000, jitter: 0.25 } }).do("enable").failing(50);
    const pauses = tries.slice(1).map((time, index) => time - (tries[index] ?? 0));
    expect(pauses.filter((pause) => pause < 750 || pause > 1000)).toEqual([]);
    expect(new Set(pauses).size).toBeGreaterThan(1);
  });

  test("is reset only by a connection that stays active for as long as the backoff", () => {
    const script = new Script({ probeInterval: 0 }).do("enable");
    script.failing(4);
    script.pass(100_000).do("connecting").do("connected").do("approve");
    const short = script.now + 1000;
    script.pass(1000).do("activity").fail();
    expect(script.now).toBe(short);
    expect(script.machine.backoffMs).toBe(8000);
    script.pass(8000).do("connecting").do("connected").do("approve").pass(9000).do("activity").fail();
    expect(script.machine.backoffMs).toBe(1000);
  });

  test("is not reset by a long connection without activity", () => {
    const script = new Script({ probeInterval: 0 }).do("enable");
    script.failing(2);
    script.pass(100_000).do("connecting").do("connected").do("approve").pass(60_000).fail();
    expect(script.machine.backoffMs).toBe(4000);
  });

  test("is not reset by a long connection to an unsuitable server", () => {
    const script = new Script({ probeInterval: 0 }).do("enable");
    script.failing(2);
    script.pass(100_000).do("connecting").do("connected").pass(9000).do("activity").fail();
    expect(script.machine.backoffMs).toBe(4000);
  });

  test("starts only after each of three remotes has been tried", () => {
    const tries = new Script({ remotes: 3 }).do("enable").failing(8);
    expect(tries).toEqual([0, 0, 0, 1000, 1000, 1000, 3000, 3000]);
  });

  test("is skipped for the other two remotes after a healthy connection", () => {
    const script = new Script({ remotes: 3 })
      .do("enable")
      .pass(0)
      .do("connecting")
      .do("connected")
      .do("approve");
    script.pass(4000).do("activity").fail();
    expect(script.failing(4)).toEqual([4000, 4000, 5000, 5000]);
  });
});

test.each([
  [undefined, [0, 250, 500, 2500]],
  [0, [0, 0, 0, 2000]],
])("with attemptDelay %s, attempts that hang start at %j", (attemptDelay, times) => {
  const script = new Script({ remotes: 3, attemptDelay }).do("enable");
  for (const _ of times) script.pass(60_000).do("connecting");
  expect(script.log).toEqual(times.map((time) => `${time} connect`));
});

describe("probes", () => {
  const connected = (options: ScriptOptions = {}) =>
    new Script(options).do("enable").pass(0).do("connecting").do("connected");

  test("are sent after 5 s of inactivity and time out after another 5 s", () => {
    expect(connected().pass(60_000).log).toEqual(["0 connect", "5000 probe", "10000 disconnect"]);
  });

  test("are postponed or answered by any received data", () => {
    const script = connected().pass(4000).do("activity").pass(4000).do("activity").pass(5000);
    expect(script.log).toEqual(["0 connect", "13000 probe"]);
    script.now += 4999;
    expect(script.machine.run(script.now)).toBeNull();
    expect(script.do("activity").machine.state).toBe("active");
    expect(script.pass(5000).log.at(-1)).toBe("22999 probe");
  });

  test("are disabled by an interval of 0", () => {
    const script = connected({ probeInterval: 0 }).pass(1_000_000);
    expect(script.log).toEqual(["0 connect"]);
    expect(script.machine.deadline()).toBeNull();
  });

  test("use an interval of at least 1 s", () => {
    expect(connected({ probeInterval: 10 }).pass(60_000).log).toEqual([
      "0 connect",
      "1000 probe",
      "2000 disconnect",
    ]);
  });

  test("count a new interval from the last activity", () => {
    const script = connected().pass(3000);
    script.machine.setProbeInterval(2000);
    expect(script.machine.run(script.now)).toBe("probe");
    script.machine.setProbeInterval(0);
    expect(script.machine.deadline()).toBeNull();
  });
});

describe("forceReconnect", () => {
  test("disconnects at once while connected, connecting or probing", () => {
    for (const prepare of [
      (script: Script) => script,
      (script: Script) => script.do("connected"),
      (script: Script) => script.do("connected").pass(5000),
    ]) {
      const script = prepare(new Script().do("enable").pass(0).do("connecting")).do("forceReconnect");
      expect(script.machine.run(script.now)).toBe("disconnect");
    }
  });

  test("does nothing while there is no connection", () => {
    const script = new Script().do("enable");
    script.failing(1);
    expect(script.do("forceReconnect").machine.state).toBe("backoff");
  });
});

describe("deliberately dropping a connection", () => {
  const inUse = (script: Script) =>
    script.pass(100_000).do("connecting").do("connected").do("inUse").do("forceReconnect");

  test("in use skips and resets the backoff", () => {
    const script = new Script({ remotes: 2 }).do("enable");
    script.failing(9);
    inUse(script).fail();
    const end = script.now;
    expect(script.machine.backoffMs).toBe(0);
    expect(script.failing(4).map((time) => time - end)).toEqual([0, 0, 1000, 1000]);
  });

  test("that was not in use backs off", () => {
    const script = new Script().do("enable");
    script.failing(3);
    script.pass(100_000).do("connecting").do("connected").do("forceReconnect").fail();
    expect(script.machine.backoffMs).toBe(8000);
  });

  test("repeatedly backs off", () => {
    const script = new Script().do("enable");
    const pauses: number[] = [];
    for (let i = 0; i < 5; i++) {
      inUse(script).fail();
      pauses.push(script.machine.backoffMs);
    }
    expect(pauses).toEqual([0, 0, 0, 1000, 2000]);
    script
      .pass(100_000)
      .do("connecting")
      .do("connected")
      .do("inUse")
      .pass(60_000)
      .do("forceReconnect")
      .fail();
    expect(script.machine.backoffMs).toBe(0);
  });
});

describe("isAtMaxBackoff", () => {
  test("is true from the maximum backoff until a healthy connection", () => {
    const script = new Script({ probeInterval: 0 }).do("enable");
    const weary = [1, 2, 3, 4, 5].map(() => {
      script.failing(1);
      return script.machine.isAtMaxBackoff;
    });
    expect(weary).toEqual([false, false, false, true, true]);
    script.pass(8000).do("connecting").do("connected").do("approve");
    expect(script.machine.isAtMaxBackoff).toBe(true);
    script.pass(9000).do("activity").fail();
    expect(script.machine.isAtMaxBackoff).toBe(false);
  });
});

describe("passive", () => {
  test("listens without a timeout, and without backoff after a disconnect", () => {
    const script = new Script({ passive: true }).do("enable").pass(0).do("listening").pass(1_000_000);
    expect(script.log).toEqual(["0 connect"]);
    script.do("connected").fail();
    expect(script.machine.backoffMs).toBe(0);
    expect(script.pass(0).log.at(-1)).toBe("1000000 connect");
  });

  test("backs off if listening fails", () => {
    const script = new Script({ passive: true }).do("enable").pass(0).do("listening").fail();
    expect(script.machine.backoffMs).toBe(1000);
  });
});

test("disable stops all activity, and enable restarts it", () => {
  const script = new Script()
    .do("enable")
    .pass(0)
    .do("connecting")
    .do("connected")
    .do("disable")
    .pass(60_000);
  expect(script.machine.state).toBe("void");
  expect(script.do("enable").pass(0).log.at(-1)).toBe("60000 connect");
});
