/** The entry point of the copies that `loadJudges` builds. */
import { DeploymentState } from "#deployment/state/deployment-state";
import type { Judgement } from "./judge-mutation.ts";
import { judgeMutation } from "./judge-mutation.ts";
import type { MutationRecording } from "./record-mutation.ts";

/** Judges a recording with new states, so that it uses no result of another copy of the analysis. */
export function replayRecording(recording: MutationRecording): Judgement {
  const recreate = ({ dumps, rows }: DeploymentState) => new DeploymentState(dumps, rows);
  return judgeMutation({
    ...recording,
    before: recreate(recording.before),
    after: recreate(recording.after),
  });
}
