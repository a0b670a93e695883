// Parses the arguments that select which checks `doctor` runs. Each argument is a check code, a check name or
// a group name.

import type { DoctorCheck } from "#analysis/doctor/index";
import { CHECK_GROUPS, DOCTOR_CHECKS } from "#analysis/doctor/index";
import { CommandError } from "#commands/shared/index";

/**
 * Parses a comma-separated list of check selectors. `before` holds the checks selected by earlier uses of the
 * option. The result contains those checks and the newly selected checks.
 *
 * @throws CommandError if a selector matches no check
 */
export function parseChecks(text: string, before: readonly DoctorCheck[] = []): readonly DoctorCheck[] {
  const named = text.split(",").flatMap((word) => {
    const found = DOCTOR_CHECKS.filter(
      (check) => check.code === word.toUpperCase() || check.name === word || check.group === word,
    );
    if (found.length > 0) return found;
    throw new CommandError(
      `unknown check "${word}": expected a code (IC0101), a name (gateway-missing) or a group (${CHECK_GROUPS.join(", ")})`,
    );
  });
  return DOCTOR_CHECKS.filter((check) => before.includes(check) || named.includes(check));
}

/**
 * Parses a selector that must identify exactly one check.
 * @throws CommandError if the selector matches no check or several checks
 */
export function parseCheck(text: string): DoctorCheck {
  const [check, ...others] = parseChecks(text);
  if (check !== undefined && others.length === 0) return check;
  throw new CommandError(`"${text}" matches several checks: specify a single code or name`);
}
