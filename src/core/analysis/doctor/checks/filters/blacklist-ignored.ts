import type { ZoneCheck } from "#core/analysis/doctor/framework/check";
import { isOptionSet } from "#core/analysis/doctor/shared/prefix-filters";
import { removeOptionFix, setOptionFix } from "#core/analysis/fixes/fixes";
import { nbGlobalRef } from "#core/model/index";

export const blacklistIgnored: ZoneCheck = {
  code: "IC0505",
  name: "blacklist-ignored",
  severity: "warning",
  title: "ic-route-blacklist is ignored because ic-route-denylist is also set",
  *findIn({ name, view }) {
    if (!isOptionSet(view, "ic-route-denylist") || !isOptionSet(view, "ic-route-blacklist")) return;
    const [current = "", old = ""] = ["ic-route-denylist", "ic-route-blacklist"].map((key) =>
      view.options.get(key),
    );
    const both = [...new Set([...current.split(","), ...old.split(",")].map((entry) => entry.trim()))];
    const subject = nbGlobalRef(view);
    yield {
      zone: name,
      text: `ic-route-blacklist (${old}) is ignored because ic-route-denylist (${current}) is also set`,
      rows: [subject],
      fix: [
        {
          ...setOptionFix({ name, view }, subject, "ic-route-denylist", both.join(",")),
          condition: `all routers of the zone should filter ${old}`,
        },
        removeOptionFix({ name, view }, subject, "ic-route-blacklist"),
      ],
    };
  },
};
