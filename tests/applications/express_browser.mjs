// Stays connected to socket.io at one instance of express_app.mjs, and notes its news in a file.
//
//     node express_browser.mjs PORT
import { appendFileSync } from "node:fs";

import { io } from "socket.io-client";

const socket = io(`http://127.0.0.1:${process.argv[2]}`, { transports: ["websocket"] });
socket.on("news", (text) => appendFileSync(`${process.env.REGION}.news`, `${text}\n`));
