import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import { freePort } from '../test-support/free-port.js';

const program = fileURLToPath(new URL('rate-limiter/limiter.js', import.meta.url));
const USERS = Array.from({ length: 12 }, (_, at) => `user-${at}`);

async function start(name: string, gossipPort: number, seedPort: number) {
  const httpPort = await freePort();
  const values = [program, name, `${httpPort}`, `${gossipPort}`, `127.0.0.1:${seedPort}`];
  const child = spawn(process.execPath, values, { stdio: ['ignore', 'pipe', 'inherit'] });
  onTestFinished(() => void child.kill('SIGKILL'));
  const exit = once(child, 'exit');
  let said = '';
  child.stdout.on('data', (bytes) => {
    said += bytes;
  });
  return {
    sees: (count: number) =>
      expect.poll(() => said.trimEnd().split('\n').at(-1)).toContain(`is one of ${count},`),
    async ask(user: string) {
      const response = await fetch(`http://127.0.0.1:${httpPort}/hello/${user}`);
      return {
        status: response.status,
        ...((await response.json()) as { used: number; owner: string }),
      };
    },
    end: () => child.kill('SIGTERM') && exit,
  };
}

// Windows ends a process at SIGTERM without running its handlers.
const hasSignals = process.platform !== 'win32';

test.runIf(hasSignals)(
  'three processes share one limit for each user, while one joins and leaves',
  async () => {
    const seed = await freePort();
    const [a, b] = [await start('a', seed, seed), await start('b', await freePort(), seed)];
    let used = 0;
    /** Sends a request of each user to each process. @returns the owners. */
    const round = async (limiters: (typeof a)[]): Promise<string[]> => {
      for (const limiter of limiters) await limiter.sees(limiters.length);
      const owners = new Set<string>();
      for (const limiter of limiters) {
        used += 1;
        for (const answer of await Promise.all(USERS.map(limiter.ask))) {
          expect(answer).toMatchObject({ used, status: used > 5 ? 429 : 200 });
          owners.add(answer.owner);
        }
      }
      return [...owners].sort();
    };
    expect(await round([a, b])).toEqual(['a', 'b']);
    const c = await start('c', await freePort(), seed);
    expect(await round([a, b, c])).toEqual(['a', 'b', 'c']);
    expect(await c.end()).toEqual([0, null]);
    expect(await round([a, b])).toEqual(['a', 'b']);
  },
);

test.runIf(hasSignals)(
  'a process that has found no other one ends in order at SIGTERM',
  async () => {
    const port = await freePort();
    const lone = await start('a', port, port);
    await lone.sees(1);
    await lone.ask('ann');
    expect(await lone.end()).toEqual([0, null]);
  },
);
