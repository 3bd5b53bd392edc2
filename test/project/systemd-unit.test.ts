import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';

const unit = readFileSync(new URL('../../deploy/systemd/konsul.service', import.meta.url), 'utf8');

function settingsOf(key: string): string[] {
  return unit.match(new RegExp(`(?<=^${key}=).*$`, 'gm')) ?? [];
}

test('the exit code of a failed start or validation is no success', () => {
  expect(settingsOf('SuccessExitStatus').join(' ').split(' ')).toEqual(['130', '143']);
});

test.runIf(process.platform === 'linux')('a reload waits until SIGHUP is caught', async () => {
  const catchLate = "process.on('SIGHUP', () => process.exit(7))";
  const program = `setTimeout(() => ${catchLate}, 300); setInterval(() => {}, 1000)`;
  const agent = spawn(process.execPath, ['-e', program]);
  onTestFinished(() => void agent.kill());
  const ended = once(agent, 'exit');
  const command = settingsOf('ExecReload').at(-1)?.replaceAll('$$', '$') ?? '';
  const env = { ...process.env, MAINPID: String(agent.pid) };
  expect(spawnSync('sh', ['-c', command], { env }).status).toBe(0);
  expect(await ended).toEqual([7, null]);
});
