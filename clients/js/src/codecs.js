// How values become what is stored, and are read again. A codec has `encode`, which gives a string or a
// Uint8Array, and `decode`, which is given a string, or a Uint8Array if what is stored is not UTF-8.

import { BadRequestError, UnreadableError } from "./errors.js";

export const text = {
  encode(value) {
    if (typeof value === "string") return value;
    throw new TypeError(`a value must be a string, not ${typeof value}; other codecs are json and bytes`);
  },
  decode(stored) {
    if (typeof stored === "string") return stored;
    throw new UnreadableError("the value is not text: read it with the codec bytes");
  },
};

export const json = {
  encode(value) {
    const encoded = JSON.stringify(value);
    if (encoded === undefined) throw new TypeError(`JSON has nothing for ${typeof value}`);
    return encoded;
  },
  decode(stored) {
    try {
      return JSON.parse(text.decode(stored));
    } catch (error) {
      throw new UnreadableError("the value is not JSON", { cause: error });
    }
  },
};

export const bytes = {
  encode(value) {
    if (value instanceof Uint8Array) return value;
    throw new TypeError("a value must be a Uint8Array here");
  },
  decode: (stored) => (typeof stored === "string" ? new TextEncoder().encode(stored) : stored),
};

/**
 * Returns the string, or throws if UTF-8 cannot encode it.
 * @param {string} string
 * @returns {string}
 */
export function wellFormed(string) {
  if (/\p{Surrogate}/u.test(string)) throw new BadRequestError("text must be valid Unicode, without a lone surrogate");
  return string;
}

const BASE64_OVERHEAD = '"","encoding":"base64"'.length;

// The members "value" and "encoding" of a body. Text goes as base64 if JSON's escapes would make it longer.
export function toBody(encoded) {
  if (typeof encoded === "string") {
    const utf8 = new TextEncoder().encode(wellFormed(encoded));
    const jsonBytes = utf8.length + JSON.stringify(encoded).length - encoded.length;
    return jsonBytes <= 4 * Math.ceil(utf8.length / 3) + BASE64_OVERHEAD ? { value: encoded } : toBody(utf8);
  }
  const characters = Array.from(encoded, (byte) => String.fromCharCode(byte));
  return { value: btoa(characters.join("")), encoding: "base64" };
}

export function fromBody({ value, encoding }) {
  if (encoding === undefined) return value;
  return Uint8Array.from(atob(value), (character) => character.charCodeAt(0));
}

// A key, member or field of an answer.
export function nameFrom(told) {
  if (typeof told === "string") return told;
  throw new UnreadableError(`a name is not text: ${told.value} in base64`);
}
