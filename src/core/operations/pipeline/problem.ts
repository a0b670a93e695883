/** A reason to refuse a change, or a warning about it. */
export interface ChangeProblem {
  /** The affected zone; null for the IC databases or for several zones. */
  readonly zone: string | null;
  readonly text: string;
  /** The code of the doctor check that found the problem, if any. */
  readonly code?: string;
  /** What the operator can do about the problem. */
  readonly hint?: string;
}
