/**
 * The location of the current view. The location is stored in the URL fragment, so that each view has its own
 * URL.
 */

export type ViewLocation =
  | { readonly view: "overview" }
  | { readonly view: "zone"; readonly zone: string }
  | { readonly view: "switch" | "transit-router"; readonly name: string }
  | { readonly view: "router"; readonly zone: string; readonly router: string }
  | { readonly view: "route"; readonly prefix: string; readonly tenant?: string }
  | { readonly view: "paths" }
  | NetworkLocation
  | { readonly view: "findings"; readonly code: string | null };

/** The location of one network of one tenant. */
export interface NetworkLocation {
  readonly view: "network";
  readonly prefix: string;
  readonly tenant: string;
  readonly zone: string;
  /** See `getOwnerName`. */
  readonly owner: string;
  /** The target of the view's `trace` command, without its zone. */
  readonly host?: string;
}

export const OVERVIEW_LOCATION: ViewLocation = { view: "overview" };

/**
 * Formats a location as a URL fragment.
 * @example formatLocationHash({ view: "router", zone: "az1", router: "lr/1" }); // "#/router/az1/lr%2F1"
 */
export function formatLocationHash(target: ViewLocation): string {
  return `#/${toPathSegments(target).map(encodeSegment).join("/")}`;
}

/** Replaces lone surrogates, which `encodeURIComponent` rejects. */
function encodeSegment(segment: string): string {
  return encodeURIComponent(segment.replace(/\p{Cs}/gu, "\ufffd"));
}

function toPathSegments(target: ViewLocation): string[] {
  switch (target.view) {
    case "overview":
      return [];
    case "paths":
      return [target.view];
    case "zone":
      return [target.view, target.zone];
    case "switch":
    case "transit-router":
      return [target.view, target.name];
    case "router":
      return [target.view, target.zone, target.router];
    case "route":
      return [target.view, target.prefix, ...(target.tenant === undefined ? [] : [target.tenant])];
    case "network": {
      const { view, prefix, tenant, zone, owner, host } = target;
      return [view, prefix, tenant, zone, owner, ...(host === undefined ? [] : [host])];
    }
    case "findings":
      return target.code === null ? [target.view] : [target.view, target.code];
  }
}

/**
 * Parses a URL fragment into a view location. Returns the location of the overview if the fragment is
 * invalid.
 */
export function parseLocationHash(hash: string): ViewLocation {
  const [view, first, second, ...rest] = hash.replace(/^#\/?/, "").split("/").map(decodeSegment);
  if (view === "findings") return { view, code: first ?? null };
  if (view === "paths") return { view };
  if (first === undefined) return OVERVIEW_LOCATION;
  if (view === "zone") return { view, zone: first };
  if (view === "switch" || view === "transit-router") return { view, name: first };
  if (view === "route") return { view, prefix: first, ...(second && { tenant: second }) };
  if (view === "network") {
    const [zone = "", owner = "", host] = rest;
    return { view, prefix: first, tenant: second ?? "", zone, owner, ...(host && { host }) };
  }
  return view === "router" && second !== undefined
    ? { view, zone: first, router: second }
    : OVERVIEW_LOCATION;
}

function decodeSegment(segment: string): string {
  try {
    return decodeURIComponent(segment);
  } catch {
    return segment;
  }
}

/** Returns the location of the view that opens when the user presses Escape. */
export function getParentLocation(target: ViewLocation): ViewLocation {
  if (target.view === "route" && target.tenant !== undefined) return { view: "switch", name: target.tenant };
  return target.view === "router" || target.view === "network"
    ? { view: "zone", zone: target.zone }
    : OVERVIEW_LOCATION;
}
