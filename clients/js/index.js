// What the package offers; index.d.ts says what each part does.

export { Client } from "./src/client.js";
export { bytes, json, text } from "./src/codecs.js";
export * from "./src/errors.js";
