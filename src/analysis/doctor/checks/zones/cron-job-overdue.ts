import { listZoneRows } from "#analysis/doctor/facts/zones/zone-liveness";
import { defineCheck } from "#analysis/doctor/model/check";
import { describeCronJob } from "#core/model/liveness/cron-job";

export const cronJobOverdue = defineCheck({
  code: "IC0221",
  leadsTo: "IC0206",
  name: "cron-job-overdue",
  subject: "interconnection",
  severity: "warning",
  degrades: "sync-overdue",
  title: "the cron job of a zone has not completed a run in time",
  inChange: { validation: "skip" },
  skipReasonIn: ({ liveness: { cronJob } }) =>
    cronJob?.state === "unknown" ? `sync runs from cron ${describeCronJob(cronJob)}` : null,
  *findIn(zone) {
    const { name } = zone;
    const { cronJob } = zone.liveness;
    if (cronJob?.state !== "overdue") return;
    const location = { zone: name, host: "the host of the cron job" };
    yield {
      zone: name,
      // Give the time of the last run instead of its age. The monitor keeps a finding until its inputs
      // change, so an age would become outdated.
      text: `the sync from cron in zone ${name} is overdue: its last recorded success was at ${cronJob.lastRun}, and it should run every ${cronJob.intervalSeconds} s`,
      rows: listZoneRows(zone),
      fix: [
        { ...location, argv: ["crontab", "-l"], condition: "cron starts the job" },
        {
          ...location,
          argv: ["systemctl", "status", "ovn-ic-sync.timer", "ovn-ic-sync.service"],
          condition: "systemd starts the job",
        },
      ],
    };
  },
});
