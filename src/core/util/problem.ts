/** The problem and error types that carry advice for the operator. */
import type { ErrorCode } from "./error-code.ts";
import type { Severity } from "./severity.ts";

/** An option that a hint refers to. Each user interface has its own name for it. */
export interface OptionReference {
  /** The property of the operation's arguments. `configuredZones` stands for the remotes of the zones. */
  readonly option:
    | "addresses"
    | "adopt"
    | "allow"
    | "configuredZones"
    | "dryRun"
    | "except"
    | "force"
    | "gateways"
    | "icNb"
    | "icNbListen"
    | "icSb"
    | "icSbListen"
    | "learn"
    | "learnTags"
    | "prune"
    | "routerPort"
    | "routers"
    | "switches"
    | "timeout"
    | "zones";
  /** The suggested values of an option that is a list. */
  readonly values?: readonly string[];
}

/**
 * Advice for the operator: a sentence, a command with an optional introduction, or the parts of a sentence that
 * refers to options. `formatHint` converts each form to text.
 *
 * @example const hint: Hint = { text: "list the zones", argv: ["ovn-icctl", "status"] };
 */
export type Hint =
  | string
  | {
      readonly text?: string;
      readonly argv: readonly string[];
      readonly placeholders?: readonly string[];
      /** The zone whose databases the command uses. Default: the zone of the problem, if any. */
      readonly zone?: string | null;
    }
  | { readonly parts: readonly (string | OptionReference)[] };

/** One command of a suggested fix. */
export interface Fix {
  /** Zone whose databases the command changes; null for the IC databases. */
  readonly zone: string | null;
  readonly argv: readonly string[];
  /** Upper-case words in `argv` that the administrator must replace. They are printed as `<NAME>`. */
  readonly placeholders?: readonly string[];
  /** Set if the command only shows rows. */
  readonly isInspection?: true;
  /** Set if the command undoes a change since the baseline. */
  readonly isUndo?: true;
  /**
   * Set if the command replaces the other commands of the fix, in the situation that its condition describes. It is
   * printed as a comment, so that a fix does only one thing if it is pasted whole.
   */
  readonly isAlternative?: true;
  /**
   * A precondition that the administrator must confirm before running the command. The text is printed after
   * the word "if".
   */
  readonly condition?: string;
  /**
   * The host where the command must be run, if the command cannot be run remotely. The text is printed after
   * the word "on".
   */
  readonly host?: string;
}

/**
 * A problem that is reported to the operator: a finding of a check, a reason to refuse a change, or a warning about
 * a change.
 *
 * @example
 * const problem: Problem = { zone: "az1", text: "its controller is running", hints: ["stop the controller first"] };
 */
export interface Problem {
  /** The affected zone; null for the IC databases or for several zones. */
  readonly zone: string | null;
  /** One-sentence description of the problem, without advice. */
  readonly text: string;
  /** Omitted if the context implies the severity, as in the errors and warnings of a change. */
  readonly severity?: Severity;
  /** The code of the doctor check that found the problem, if any. */
  readonly code?: string;
  /** The cause of an error of a plan, if it is more specific than `refused`. */
  readonly errorCode?: ErrorCode;
  /** The entry of `ChangeOptions.allow` that waives this error of a plan. Without one, only `force` overrides it. */
  readonly waiver?: string;
  /** @internal Whether this warning is shown before its plan, because the plan would mislead without it. */
  readonly isLeading?: boolean;
  /** The next things to check or to do, in order. */
  readonly hints?: readonly Hint[];
  /** The commands that fix the problem, in order, and their alternatives. */
  readonly fix?: readonly Fix[];
}

/** The code, the hints and the cause of a `ProblemError`. */
export interface ProblemErrorOptions extends ErrorOptions {
  /** The kind of failure. */
  readonly code: ErrorCode;
  /** The next things to check or to do, in order. Default: none. */
  readonly hints?: readonly Hint[];
}

/**
 * An expected failure, as opposed to a bug. The message is meant for the operator and contains no advice. Code
 * that wraps the error in another one must pass `code` and `hints` on.
 *
 * @example throw new ProblemError('unknown zone "az9"', { code: "unknown-zone", hints: ["expected az1 or az2"] });
 */
export class ProblemError extends Error {
  /** The name of the class. */
  override readonly name: string = "ProblemError";
  /** The kind of failure. Programs should test this value instead of the message. */
  readonly code: ErrorCode;
  /** The next things to check or to do, in order. `formatHint` converts each to text. */
  readonly hints: readonly Hint[];

  /** @param message what failed and why, in lower case */
  constructor(message: string, options: ProblemErrorOptions) {
    super(message, options);
    this.code = options.code;
    this.hints = options.hints ?? [];
  }
}

/** Returns the hints of a `ProblemError`, and no hints for any other thrown value. */
export function getErrorHints(error: unknown): readonly Hint[] {
  return error instanceof ProblemError ? error.hints : [];
}
