// Puts load on each of the compared programs ("sides") in turn, and measures the CPU time of each.
import { randomBelow, seededRng } from '@konsul/runtime/internal';
import { median } from '../../../test/support/load/statistics.mjs';
import { range } from './data.mjs';
import { openLean, requestText } from './lean-connection.mjs';

export const CALLER_COUNT = 64;
/**
 * The warm-up of each compared program: Node needs some tens of thousands of requests to compile
 * its code.
 */
const WARM_UP_COUNT = 30_000;
const WARM_UP_S_MAX = 4;

/**
 * A load of HTTP requests: each caller sends its next request when it has a response. Paths are chosen
 * at random. Every `writeEvery`th request is the write that `change` makes.
 *
 * @returns a function that runs the load for some seconds, and resolves with the number of responses.
 */
export function httpLoad(endpoint, { paths, change, writeEvery = Infinity, token = '' }) {
  const reads = paths.map((path) => requestText({ path, token }));
  const rng = seededRng(1);
  let sentCount = 0;
  const next = () => {
    const number = randomBelow(rng, reads.length);
    sentCount += 1;
    return sentCount % writeEvery === 0 ? requestText({ ...change(number), token }) : reads[number];
  };
  return async (secs) => {
    const endAtMs = performance.now() + secs * 1000;
    const before = sentCount;
    const call = () =>
      new Promise((resolve, onFailure) => {
        const onResponse = () => {
          if (performance.now() < endAtMs) socket.write(next(), 'latin1');
          else resolve(socket.destroy());
        };
        const socket = openLean(endpoint, { onResponse, onFailure });
        socket.write(next(), 'latin1');
      });
    await Promise.all(range(CALLER_COUNT).map(call));
    return sentCount - before;
  };
}

/**
 * Warms up each side for at most `warm` seconds, and then runs their loads `rounds` times in turns.
 * `around` gets the function that runs these rounds, and must call it.
 *
 * @param {Record<string, { load: (secs: number) => Promise<number>, cpuS: () => number }>} sides
 * @returns a function that gives the medians of a side: its CPU microseconds per request and its requests per second.
 */
export async function inTurns(sides, options) {
  const { warm = WARM_UP_S_MAX, around = (run) => run() } = options;
  for (const { load } of Object.values(sides)) {
    let count = 0;
    for (let left = warm; left > 0 && count < WARM_UP_COUNT; left -= 1) count += await load(1);
  }
  const samples = await around(() => takeSamples(sides, options));
  const medianOf = (name, figure) =>
    median(samples.filter((sample) => sample.name === name).map((sample) => sample[figure]));
  return (name) => ({ cpuUs: medianOf(name, 'cpuUs'), rate: medianOf(name, 'rate') });
}

async function takeSamples(sides, { rounds, secs }) {
  const samples = [];
  for (const round of range(rounds)) {
    const order = Object.entries(sides);
    for (const [name, { load, cpuS }] of round % 2 === 0 ? order : order.reverse()) {
      const [beforeS, startedAtMs] = [cpuS(), performance.now()];
      const count = await load(secs);
      const rate = (count * 1000) / (performance.now() - startedAtMs);
      samples.push({ name, rate, cpuUs: ((cpuS() - beforeS) * 1e6) / count });
    }
  }
  return samples;
}
