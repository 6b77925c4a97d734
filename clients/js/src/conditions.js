// The conditions of a put or delete.

import { BadRequestError } from "./errors.js";

/**
 * Returns what a condition adds to a request, or undefined if there is none. A conditional write is never
 * repeated, because the second attempt would fail on the first one's value and report that nothing was written.
 * @param {{ ifAbsent?: boolean, ifPresent?: boolean, ifMatch?: string }} options
 * @returns {object | undefined}
 */
export function conditionOf(options) {
  const count = [options.ifAbsent, options.ifPresent, "ifMatch" in options].filter(Boolean).length;
  if (count === 0) return undefined;
  if (count > 1) throw new BadRequestError("a write takes only one condition");
  // A read of a key that was never written gives no context. "Unchanged" then means "still absent".
  const match = options.ifPresent ? "*" : options.ifMatch ?? undefined;
  if (match !== undefined && !(typeof match === "string" && /^[ -~]+$/.test(match))) {
    throw new BadRequestError("ifMatch must be the context of an earlier read or write");
  }
  const headers = match === undefined ? { "If-None-Match": "*" } : { "If-Match": match };
  return { headers, mayRepeat: false, needsRegion: true, accepts404: false };
}
