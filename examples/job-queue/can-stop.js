// Asks the worker at HOST and PORT whether the others keep their majority without it, until it says
// yes or the seconds have passed: node can-stop.js [SECONDS]
import { setTimeout as sleep } from 'node:timers/promises';

const { HOST = '127.0.0.1', PORT } = process.env;
const url = `http://${HOST.includes(':') ? `[${HOST}]` : HOST}:${PORT}/can-stop`;
const signal = AbortSignal.timeout(1000 * Number(process.argv[2] ?? 25));

let reason = `no answer from ${url}`;
while (!signal.aborted) {
  const response = await fetch(url, { signal }).catch(() => undefined);
  if (response?.ok) process.exit(0);
  if (response !== undefined) reason = 'the others may have no majority without it';
  await sleep(500);
}
console.error(`this worker should not stop: ${reason}`);
process.exit(1);
