/** What a place in the page shows. */

import type { Diagram } from "../draw/diagram.ts";
import { h } from "../util/dom.ts";

export interface WebView {
  /** What kind of thing it is about. */
  readonly kind: string;
  readonly title: string;
  /** Facts under the title. */
  readonly facts: readonly (Node | string)[];
  readonly diagram: Diagram | null;
  readonly sections: readonly (Node | null)[];
}

/** Of something that isn't there: an old link, or one from elsewhere. */
export function buildNotFoundView(what: string): WebView {
  const text = `There is no ${what} in what was read. It may have been there when the link was made.`;
  return { kind: "Nothing here", title: what, facts: [], diagram: null, sections: [h("p", {}, text)] };
}
