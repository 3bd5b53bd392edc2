// Takes CPU profiles of the agents of a cluster, which must have loaded profiler.mjs.
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename } from 'node:path';
import { until } from '../datacenter.mjs';

const PRINTED_COUNT = 15;

/**
 * Runs `work`. Unless `folder` is empty, writes a profile of each agent during that time into it,
 * and prints the functions that took the most time themselves.
 */
export async function withProfiles(cluster, folder, name, work) {
  if (!folder) return await work();
  const pids = cluster.numbers.map((number) => cluster.pid(number));
  for (const pid of pids) process.kill(pid, 'SIGUSR2');
  const result = await work();
  for (const pid of pids) process.kill(pid, 'SIGUSR2');
  mkdirSync(folder, { recursive: true });
  for (const [number, pid] of pids.entries()) {
    const written = `${tmpdir()}/konsul-bench-${pid}.cpuprofile`;
    await until(`the profile of agent ${number}`, async () => existsSync(written));
    const text = readFileSync(written, 'utf8');
    const path = `${folder}/${name.replaceAll(/\W+/g, '-')}-${number}.cpuprofile`;
    writeFileSync(path, text);
    rmSync(written);
    console.error([path, ...largestShares(JSON.parse(text))].join('\n'));
  }
  return result;
}

function largestShares({ nodes }) {
  const hits = new Map();
  for (const { callFrame, hitCount = 0 } of nodes) {
    const { functionName, url, lineNumber } = callFrame;
    if (functionName === '(idle)') continue;
    const name = `${functionName || '(anonymous)'} ${url && `${basename(url)}:${lineNumber + 1}`}`;
    hits.set(name, (hits.get(name) ?? 0) + hitCount);
  }
  const total = [...hits.values()].reduce((sum, count) => sum + count, 0);
  return [...hits]
    .sort(([, one], [, other]) => other - one)
    .slice(0, PRINTED_COUNT)
    .map(([name, count]) => `${((count * 100) / total).toFixed(1).padStart(6)} %  ${name}`);
}
