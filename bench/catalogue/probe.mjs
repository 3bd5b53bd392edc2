// This module is loaded into a server before the server's own code. On a socket in the server's
// directory, it reports the turns of the event loop since the start, and the live heap.
import { openSync, readSync } from 'node:fs';
import { createServer } from 'node:http';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { isMainThread } from 'node:worker_threads';

const TICK_MS = 5;
const LONG_MS = 20;

function start(socketPath) {
  const file = openSync(`/proc/self/task/${process.pid}/schedstat`, 'r');
  const text = Buffer.alloc(64);
  const usedMs = () =>
    Number.parseInt(text.toString('latin1', 0, readSync(file, text, 0, text.length, 0)), 10) / 1e6;
  const turns = [];
  let lastMs = usedMs();
  const tick = () => {
    const nowMs = usedMs();
    if (nowMs - lastMs > LONG_MS) turns.push({ endedAtMs: Date.now(), ms: nowMs - lastMs });
    lastMs = nowMs;
  };
  const timer = setInterval(tick, TICK_MS).unref();
  const routes = {
    // The ticks end here, since they would add to every later figure.
    '/turns': () => {
      tick();
      clearInterval(timer);
      return turns;
    },
    '/live': () => {
      setFlagsFromString('--expose-gc');
      const collect = runInNewContext('gc');
      // Buffers are freed one collection after their owners.
      collect();
      collect();
      const { heapUsed, arrayBuffers } = process.memoryUsage();
      return heapUsed + arrayBuffers;
    },
  };
  createServer(({ url = '' }, response) => response.end(JSON.stringify(routes[url]())))
    .listen(socketPath)
    .unref();
}

if (isMainThread) start(new URL(import.meta.url).searchParams.get('socket'));
