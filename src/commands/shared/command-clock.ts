import type { Clock } from "#core/util/clock";
import { REAL_CLOCK } from "#core/util/clock";

let current = REAL_CLOCK;

/** Sets the clock of the command that is about to run. */
export function setCommandClock(clock: Clock = REAL_CLOCK): void {
  current = clock;
}

/** Returns the clock for the waits of the running command. */
export function getCommandClock(): Clock {
  return current;
}
