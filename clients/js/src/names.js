// Keys, members and fields, which are text or bytes.

import { fromBody, toBody, wellFormed } from "./codecs.js";
import { BadRequestError } from "./errors.js";

/** @typedef {string | Uint8Array} Name */
/** @typedef {string | { value: string, encoding?: string }} JsonName */

const UTF8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

/**
 * Bytes that are valid UTF-8 become text, so that the cache sees one spelling of each name.
 * @param {Name} name
 * @returns {Name}
 */
function normalize(name) {
  if (!(typeof name === "string" || name instanceof Uint8Array) || name.length === 0) {
    throw new BadRequestError("a name must be a string or Uint8Array that is not empty");
  }
  try {
    return typeof name === "string" ? name : UTF8.decode(name);
  } catch {
    return name;
  }
}

/**
 * Encodes a name as a path segment.
 * @param {Name} given
 * @returns {string}
 */
export function encodeName(given) {
  const name = normalize(given);
  if (typeof name !== "string") return Array.from(name, (byte) => `%${byte.toString(16).padStart(2, "0")}`).join("");
  if (name !== "." && name !== "..") return encodeURIComponent(wellFormed(name));
  throw new BadRequestError(`a name cannot be "${name}": URLs have another meaning for it`);
}

/** @type {(name: Name) => JsonName} */
export const nameToJson = (name) => toBody(normalize(name));

/** @type {(name: JsonName | undefined) => Name | undefined} */
export const nameFromJson = (name) => (typeof name === "object" ? fromBody({ encoding: "base64", ...name }) : name);
