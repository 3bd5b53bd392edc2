import { execFileSync, spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { silentLogger } from '@konsul/runtime';
import { expect, test } from 'vitest';
import { createServiceManager, ReloadAnswers } from './service-manager.js';

test('nothing is reported if no service manager has asked for reports', () => {
  expect(createServiceManager({ env: {}, logger: silentLogger })).toBeUndefined();
});

test('the phases are reported in order, and a failure is logged once', async () => {
  const ran: string[] = [];
  const warnings: string[] = [];
  let isMissing = false;
  const notify = createServiceManager({
    env: { NOTIFY_SOCKET: '/run/systemd/notify' },
    logger: { ...silentLogger, warn: (message) => void warnings.push(message) },
    monotonicUs: () => 17n,
    run: async (program, args) => {
      if (isMissing) throw new Error('ENOENT');
      await Promise.resolve();
      ran.push([program, ...args].join(' '));
    },
  });
  await Promise.all([notify?.('ready'), notify?.('reloading'), notify?.('ready')]);
  expect(ran).toEqual([
    'systemd-notify READY=1',
    'systemd-notify RELOADING=1 MONOTONIC_USEC=17',
    'systemd-notify READY=1',
  ]);
  isMissing = true;
  await notify?.('stopping');
  await notify?.('stopping');
  expect(warnings).toEqual([
    'systemd cannot be notified that the agent is ready; use Type=simple in the unit',
  ]);
});

test('a refused reload is reported, but an agent that is not ready is not called ready', async () => {
  const reported: string[] = [];
  const answers = new ReloadAnswers((phase) => reported.push(phase));
  const refuse = (): Promise<void> => Promise.reject(new Error('refused'));
  await expect(answers.answer(refuse)).rejects.toThrow('refused');
  expect(reported).toEqual([]);
  answers.onPhase('ready');
  await expect(answers.answer(refuse)).rejects.toThrow('refused');
  expect(reported.splice(0)).toEqual(['ready', 'reloading', 'ready']);
  await answers.answer(async () => {
    answers.onPhase('reloading');
    answers.onPhase('ready');
  });
  expect(reported).toEqual(['reloading', 'ready']);
});

/**
 * A program that stands in for systemd at the notify socket. It prints the time, and then each
 * message that arrives.
 */
const LISTENER = `
import socket, sys, time
s = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
s.bind(sys.argv[1])
print(int(time.clock_gettime(time.CLOCK_MONOTONIC) * 1e6), flush=True)
while True: print(s.recv(4096).decode(), flush=True)
`;

function hasPrograms(): boolean {
  try {
    execFileSync('python3', ['--version'], { stdio: 'ignore' });
    execFileSync('systemd-notify', ['--version'], { stdio: 'ignore' });
    return true;
  } catch {
    return false;
  }
}

test.runIf(hasPrograms())('reports arrive at the socket', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'konsul-notify-'));
  const path = join(directory, 'notify');
  const systemd = spawn('python3', ['-c', LISTENER, path], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const heard = createInterface(systemd.stdout)[Symbol.asyncIterator]();
  try {
    const startedAtUs = Number((await heard.next()).value);
    const before = process.env['NOTIFY_SOCKET'];
    process.env['NOTIFY_SOCKET'] = path;
    const notify = createServiceManager({ env: process.env, logger: silentLogger });
    await notify?.('reloading');
    if (before === undefined) delete process.env['NOTIFY_SOCKET'];
    else process.env['NOTIFY_SOCKET'] = before;
    expect((await heard.next()).value).toBe('RELOADING=1');
    const reported = /^MONOTONIC_USEC=(\d+)$/.exec(String((await heard.next()).value))?.[1];
    expect(Number(reported)).toBeGreaterThan(startedAtUs);
    expect(Number(reported)).toBeLessThan(startedAtUs + 3_600_000_000);
  } finally {
    systemd.kill();
    rmSync(directory, { recursive: true });
  }
});
