import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';

const program = fileURLToPath(new URL('counter/counter.mjs', import.meta.url));

test('the counter of the README gives no number twice, while a process is killed and returns', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'konsul-counter-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  const env = { ...process.env, CLUSTER_SECRET: randomBytes(32).toString('hex'), PEERS: undefined };
  const start = (name: string) => {
    const child = spawn(process.execPath, [program, join(folder, name)], { env });
    const closed = once(child, 'close');
    const kill = async () => {
      child.kill('SIGKILL');
      await closed;
    };
    onTestFinished(kill);
    let output = '';
    child.stdout.on('data', (bytes) => {
      output += bytes;
    });
    child.stderr.resume();
    const numbers = () => [...output.matchAll(/: (\d+)\n/g)].map(([, number]) => Number(number));
    return { kill, numbers };
  };
  const countOn = async (members: ReturnType<typeof start>[]) => {
    const before = members.map(({ numbers }) => numbers().length);
    for (const [at, { numbers }] of members.entries())
      await expect.poll(() => numbers().length).toBeGreaterThan(Number(before[at]) + 1);
  };

  const [a, b, c] = [start('a'), start('b'), start('c')];
  await countOn([a, b, c]);
  await a.kill();
  await countOn([b, c]);
  const returned = start('a');
  await countOn([returned, b, c]);

  const all = [a, returned, b, c].flatMap(({ numbers }) => numbers());
  expect(new Set(all).size).toBe(all.length);
});
