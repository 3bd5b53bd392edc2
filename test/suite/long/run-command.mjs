import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { constants } from 'node:os';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('../../..', import.meta.url));
const SIGNALS = /** @type {const} */ (['SIGINT', 'SIGTERM', 'SIGHUP']);

/**
 * Runs a command of the list as the nightly workflow does. The timeout, or a signal to this
 * process, ends the command's whole process group.
 */
export async function runCommand(command, timeoutMs) {
  const child = spawn(`${root}.ci/without-skips`, ['sh', '-c', command], {
    cwd: root,
    stdio: ['ignore', 'inherit', 'inherit'],
    detached: true,
  });
  let isStopped = false;
  const stop = () => {
    isStopped = true;
    process.kill(-child.pid, 'SIGTERM');
  };
  const exit = (signal) => {
    stop();
    process.exit(128 + constants.signals[signal]);
  };
  const timer = setTimeout(stop, timeoutMs);
  for (const signal of SIGNALS) process.on(signal, exit);
  const [code] = await once(child, 'exit');
  for (const signal of SIGNALS) process.off(signal, exit);
  clearTimeout(timer);
  if (isStopped) return 'stopped';
  return code === 0 ? 'passed' : 'FAILED';
}
