// Refuses a condition or TTL that a write would drop. Other extra options are harmless and are ignored.

import { BadRequestError } from "./errors.js";

const CONDITIONS = ["ifAbsent", "ifPresent", "ifMatch"];

const CONDITION_NAME = /^if([A-Z_-]|absent|present|match|none|not|exists)/;
const TTL_NAME = /^(ttl|expir(e|es|y|ation))[_-]?(in|at|after|ttl)?[_-]?(ms|seconds)?$/i;

/**
 * @param {string} call The call's name, for the message.
 * @param {Record<string, unknown> | undefined} options
 * @param {{ takesCondition?: boolean, takesTtl?: boolean, removes?: boolean }} abilities
 */
export function checkWriteOptions(call, options, { takesCondition, takesTtl, removes } = {}) {
  // A removal leaves nothing to expire, and expiresIn overrides any other spelling.
  const isTtlSettled = removes || (takesTtl && options?.expiresIn);
  for (const [name, value] of Object.entries(options ?? {})) {
    // An undefined ifMatch is a condition too: it means "still absent".
    const isCondition = CONDITION_NAME.test(name) && (value || /^if.?match$/i.test(name));
    if (isCondition && !(takesCondition && CONDITIONS.includes(name))) {
      const advice = takesCondition ? `the conditions are ${CONDITIONS.join(", ")}` : "only put and delete take conditions";
      throw new BadRequestError(`${call} takes no ${name}: ${advice}`);
    }
    if (TTL_NAME.test(name) && value && !isTtlSettled) {
      throw new BadRequestError(`${call} takes no ${name}: give expiresIn, in seconds, to each put, update or set add`);
    }
  }
}
