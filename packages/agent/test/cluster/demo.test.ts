import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ApiClient, fetchTransport } from '@konsul/client/fetch';
import { afterEach, beforeEach, expect, test } from 'vitest';

const PROGRAM = fileURLToPath(new URL('../../bin/konsul.mjs', import.meta.url));
/** The model with the fewest agents. */
const SMALL = ['--model', 'areas'];
const SMALL_AGENT_COUNT = 3;
const POLL_INTERVAL_MS = 50;
/** The number of the status "alive" in the API. */
const ALIVE = 1;

interface Run {
  readonly demo: ChildProcess;
  /** Resolves with the demo's exit code, or with undefined if a signal ended the demo. */
  readonly exitCode: Promise<number | undefined>;
  text(): string;
}

let directory = '';
const demos: ChildProcess[] = [];

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'konsul-demo-test-'));
});

afterEach(async () => {
  for (const demo of demos.splice(0)) demo.kill('SIGKILL');
  await rm(directory, { recursive: true, force: true });
});

function runDemo(...flags: string[]): Run {
  const demo = spawn(process.execPath, [PROGRAM, 'demo', ...flags], {
    env: { ...process.env, TMPDIR: directory },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  demos.push(demo);
  let text = '';
  for (const stream of [demo.stdout, demo.stderr]) {
    stream.setEncoding('utf8').on('data', (chunk: string) => {
      text += chunk;
    });
  }
  const exitCode = once(demo, 'close').then(([code]) => code ?? undefined);
  return { demo, exitCode, text: () => text };
}

function pidsIn(text: string): number[] {
  return [...new Set([...text.matchAll(/\bpid (\d+)/g)].map(([, pid]) => Number(pid)))];
}

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}

/** Waits until all agents have started. Fails if the demo ends before that. */
async function untilStarted({ demo, text }: Run): Promise<void> {
  await until(() => pidsIn(text()).length === SMALL_AGENT_COUNT || demo.exitCode !== null);
  expect(pidsIn(text()), text()).toHaveLength(SMALL_AGENT_COUNT);
}

async function until(condition: () => boolean): Promise<void> {
  while (!condition()) await new Promise((resolve) => setTimeout(resolve, POLL_INTERVAL_MS));
}

/** Runs a demo to its end. @returns its output, after checking that all steps succeeded. */
async function untilDone(
  flags: readonly string[],
  count: { readonly steps: number; readonly agents: number },
): Promise<string> {
  const { exitCode, text } = runDemo('--once', ...flags);
  expect(await exitCode, text()).toBe(0);
  expect(text().match(/^\d+\. .+$/gm)).toHaveLength(count.steps);
  expect(text().match(/^✔ .+$/gm)).toHaveLength(count.steps);
  const pids = pidsIn(text());
  expect(pids.length).toBeGreaterThanOrEqual(count.agents);
  expect(pids.filter(isRunning)).toEqual([]);
  expect(await readdir(directory)).toEqual([]);
  return text();
}

test('the demo tells its story in at most 120 lines, and ends with everything green', async () => {
  const { demo, exitCode, text } = runDemo();
  await until(() => text().includes('Ctrl-C') || demo.exitCode !== null);
  expect(text(), text().slice(text().indexOf('✘'))).toContain('All 9 steps passed');
  for (const [, datacenter, address] of text().matchAll(/(dc\d) client-1 +pid \d+ +(http\S+)/g)) {
    const client = new ApiClient(fetchTransport({ address: address ?? '' }));
    const checks = await client.call('GET /v1/health/state/*state', { params: { state: 'any' } });
    expect(checks.map(({ CheckID }) => CheckID)).toContain('service:shop');
    expect(checks.filter(({ Status }) => Status !== 'passing')).toEqual([]);
    const members = await client.call('GET /v1/agent/members');
    expect(
      members?.map(({ Status }) => Status),
      datacenter,
    ).toEqual([ALIVE, ALIVE, ALIVE, ALIVE]);
    const { Rollouts, DownServices } = await client.call('GET /v1/internal/ui/now');
    expect([Rollouts.Value, DownServices]).toEqual([[], []]);
    for (const name of ['dc1', 'dc2', 'shop']) {
      const { Causes } = await client.call('GET /v1/internal/explain/*name', { params: { name } });
      expect(Causes, `${name} in ${datacenter}`).toEqual([]);
    }
  }
  demo.kill('SIGINT');
  expect(await exitCode).toBe(0);

  expect(text().match(/client-1 +pid/g)).toHaveLength(2);
  expect(text().split('\n').length).toBeLessThanOrEqual(120);
  expect(text()).toMatch(/Global keys were written again \d+\.\d s after the loss/);
  expect(text()).toMatch(/\d+ writes acknowledged, 0 of them lost/);
  const [, whileDead = ''] = /# every server of dc1\n(.*?)Started again: dc1/s.exec(text()) ?? [];
  expect(whileDead).toContain('(dc2) $');
  expect(whileDead).not.toContain('(dc1) $');
  expect(pidsIn(text()).filter(isRunning)).toEqual([]);
  expect(await readdir(directory)).toEqual([]);
});

// `npm run e2e -- demo` runs the demos of the other network models.
test('a model of network areas shows that datacenters are connected in pairs', async () => {
  const text = await untilDone(SMALL, { steps: 6, agents: SMALL_AGENT_COUNT });
  expect(text).toContain('No path to datacenter "singapore"');
});

test('the agents end if their demo is killed', async () => {
  const run = runDemo(...SMALL);
  await untilStarted(run);
  const { demo, exitCode, text } = run;
  demo.kill('SIGKILL');
  expect(await exitCode).toBeUndefined();
  const pids = pidsIn(text());
  await until(() => !pids.some(isRunning));
});

test('an interrupt ends the demo at any time, and nothing is left behind', async () => {
  const run = runDemo(...SMALL);
  await untilStarted(run);
  const { demo, exitCode, text } = run;
  demo.kill('SIGINT');
  expect(await exitCode).toBe(130);
  expect(pidsIn(text()).filter(isRunning)).toEqual([]);
  expect(await readdir(directory)).toEqual([]);
});
