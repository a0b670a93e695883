/** Relates errors to the entries of manifests, so that the caller can name the file and line. */
import type { Refusal } from "#analysis/doctor/index";
import { ConflictError, PreconditionError } from "#core/model/tables/database-edit";
import type { Hint, ProblemErrorOptions } from "#core/util/problem";
import { ProblemError } from "#core/util/problem";

/** The name of a manifest, followed by the keys that lead to one of its entries. */
export type ManifestLocation = readonly [manifest: string, ...path: string[]];

export type LocatedProblem = Refusal & { readonly location: ManifestLocation };

export class ManifestError extends PreconditionError {
  override readonly name: string = "ManifestError";
  readonly location: ManifestLocation;

  constructor(location: ManifestLocation, message: string, options: ProblemErrorOptions) {
    super(message, options);
    this.location = location;
  }
}

/** Thrown if a manifest lists an object of another owner, which may be its own previous name. */
export class ForeignObjectError extends ManifestError {
  override readonly name = "ForeignObjectError";
  /** The owner of the object. */
  readonly holder: string;

  constructor(location: ManifestLocation, holder: string, message: string, hints: readonly Hint[]) {
    super(location, message, { code: "failed-precondition", hints });
    this.holder = holder;
  }
}

/** Attributes the errors of `work` to an entry. A conflict is left unchanged, because it is retried. */
export function withLocation<T>(location: ManifestLocation, work: () => T): T {
  try {
    return work();
  } catch (error) {
    if (!(error instanceof ProblemError) || error instanceof ConflictError) throw error;
    throw new ManifestError(location, error.message, { code: error.code, cause: error, hints: error.hints });
  }
}
