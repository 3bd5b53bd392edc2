// HTTP load from wrk. A load generator in Node would need several times its CPU, and take that from
// the side that can use all cores.
import { execFile, spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { CALLER_COUNT } from '../speed/sides.mjs';
import { SECRET_PREFIX } from './access-control.mjs';

const SCRIPT = fileURLToPath(new URL('load.lua', import.meta.url));
/** The numbers that one run of wrk may use for `{new}`. They lie above all ports. */
const NUMBERS_PER_RUN = 10_000_000;
/** With a larger share of a core, wrk itself could limit the rate. */
const BUSY_SHARE_MAX = 0.8;

let runCount = 0;

/**
 * A load of requests. In `path` and `body`, `{choice}` stands for the numbers below `choices` in
 * turn, and `{new}` for a number that no other run of this process uses. Each request is sent `asks`
 * times. A response is right if its status is 200 and it contains `mark` exactly `markCount` times.
 * With an empty `mark`, only a status from 400 on is wrong. `names` replace the numbers of `{choice}`.
 * With a `tokenCount`, each request has one of the first tokens of `secretOf`, at random.
 *
 * @returns a function that runs the load for whole seconds, and resolves with the number of
 * responses. It rejects if one of them is wrong.
 */
export function wrkLoad({ host, port }, request) {
  if (spawnSync('wrk', ['--version']).error !== undefined) {
    throw new Error('this row needs wrk: apt-get install wrk');
  }
  const { method = 'GET', path, body = '', mark, markCount = 1, choices, asks = 1 } = request;
  const { tokenCount = 0, names = [] } = request;
  return async (secs) => {
    runCount += 1;
    const flags = ['-t1', `-c${CALLER_COUNT}`, `-d${Math.ceil(secs)}s`, '--timeout=30s'];
    const words = [method, path, body, mark, markCount, runCount * NUMBERS_PER_RUN, choices, asks];
    words.push(SECRET_PREFIX, tokenCount, names.join());
    const args = [...flags, '-s', SCRIPT, `http://${host}:${port}`, '--', ...words.map(String)];
    const { stdout, stderr } = await promisify(execFile)('wrk', args);
    const [, right, failed, busy, example] = /^result (\d+) (\d+) (\S+) (.*)/ms.exec(stdout) ?? [];
    if (right === undefined) throw new Error(`wrk gave no result: ${stderr}`);
    if (failed !== '0') throw new Error(`${failed} requests to port ${port} failed: ${example}`);
    if (Number(busy) > BUSY_SHARE_MAX) throw new Error(`wrk needed ${busy} of a core`);
    return Number(right);
  };
}
