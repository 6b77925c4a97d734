// What can go wrong, a class each. `code` is the word that the HTTP API has for it.

export class MeridianError extends Error {
  constructor(message, options) {
    super(message, options);
    this.name = this.constructor.name;
  }
  get code() {
    return this.constructor.code ?? "error";
  }
}

// The request is wrong; the message says what.
export class BadRequestError extends MeridianError {
  static code = "bad_request";
}
// A feed cursor or increment id is too old.
export class GoneError extends BadRequestError {
  static code = "gone";
}
// The condition was false, and nothing was written.
export class PreconditionFailedError extends MeridianError {
  static code = "precondition_failed";
}
// No access token, or one that is not good.
export class UnauthorizedError extends MeridianError {
  static code = "unauthorized";
}
// The access token does not grant this.
export class ForbiddenError extends MeridianError {
  static code = "forbidden";
}
// The key has too many siblings: read it, and write one value with the context.
export class ConflictError extends MeridianError {
  static code = "conflict";
}
// The region that answered may lack what the session has seen in another one.
export class NotYetError extends MeridianError {
  static code = "not_yet";
}
export class TooLargeError extends MeridianError {
  static code = "too_large";
}
// Too much is under way, here or there.
export class OverloadedError extends MeridianError {
  static code = "overloaded";
}
// No region could do it in time.
export class UnavailableError extends MeridianError {
  static code = "unavailable";
}
// Nobody answered in time.
export class TimedOutError extends MeridianError {
  static code = "timeout";
}
// A write that may have happened, and may still surface. `cause` says what went wrong.
export class MaybeError extends MeridianError {
  static code = "maybe";
}
// One value was asked for where several were written concurrently.
export class SiblingsError extends MeridianError {
  static code = "siblings";
}
// What is stored is not what the codec reads.
export class UnreadableError extends MeridianError {
  static code = "unreadable";
}

const TOLD_BY_NODES = [
  BadRequestError,
  GoneError,
  PreconditionFailedError,
  UnauthorizedError,
  ForbiddenError,
  ConflictError,
  NotYetError,
  TooLargeError,
  OverloadedError,
  UnavailableError,
  TimedOutError,
];

// Whether a write that got this failure may have taken effect. A 5xx that is not a node's refusal, such as a
// proxy's, says nothing about the write.
export function isPerhapsDone({ status, body }) {
  return body.maybe === true || (status >= 500 && !TOLD_BY_NODES.some((type) => type.code === body.error));
}

// The error of a write that failed with `cause` after an attempt, or a part of it, may have taken effect. Advice
// after a semicolon, such as "try again", is about the last attempt only and is left out.
export function perhapsDone(cause) {
  if (cause instanceof MaybeError) return cause;
  const [reason] = String(cause?.message ?? cause).replace(/^perhaps done: /, "").split("; ");
  return new MaybeError(`this may have been done, or may still be: ${reason}`, { cause });
}

// The error that a node's answer tells of.
export function errorOf({ status, body }) {
  const told = TOLD_BY_NODES.find((type) => type.code === body.error);
  const type = told ?? (status < 500 ? BadRequestError : UnavailableError);
  return new type(body.message ?? `the node answered with status ${status}`);
}
