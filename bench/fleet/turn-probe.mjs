// Loaded into an agent by `--import`. One SIGUSR2 begins to watch the event loop, and the next one
// writes the longest turn into the temporary directory; see turns.mjs.
import { openSync, readSync, renameSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';

/** Short turns between two looks count as one. A look in every turn would keep a core busy. */
const LOOK_INTERVAL_MS = 2;

const useFile = openSync(`/proc/self/task/${process.pid}/schedstat`, 'r');
const buffer = Buffer.alloc(64);
const usedMs = () =>
  Number.parseInt(buffer.toString('latin1', 0, readSync(useFile, buffer, 0, 64, 0)), 10) / 1e6;

let timer;
let lastMs = 0;
let longestMs = 0;

function look() {
  const nowMs = usedMs();
  longestMs = Math.max(longestMs, nowMs - lastMs);
  lastMs = nowMs;
}

process.on('SIGUSR2', () => {
  look();
  const path = `${tmpdir()}/konsul-bench-${process.pid}.turn`;
  writeFileSync(`${path}.part`, String(longestMs));
  renameSync(`${path}.part`, path);
  longestMs = 0;
  clearInterval(timer);
  timer = timer === undefined ? setInterval(look, LOOK_INTERVAL_MS).unref() : undefined;
});
