// Prepares a checkout: installs missing packages and builds. Running Konsul needs only some
// packages; tests, type checks and releases also need the tools.
import { spawn } from 'node:child_process';
import { existsSync, readdirSync, statSync } from 'node:fs';
import { constants } from 'node:os';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('..', import.meta.url));
const SIGNALS = /** @type {const} */ (['SIGINT', 'SIGTERM', 'SIGHUP']);
const isWindows = process.platform === 'win32';

/** @param {{ withTools: boolean }} needs */
export async function prepare({ withTools }) {
  await import('./check-node.mjs');
  // Keep tools that are installed: with --omit=dev npm would remove them.
  const hasTools = existsSync(`${root}node_modules/vitest`);
  if (!isInstalled() || (withTools && !hasTools)) {
    const extent = withTools || hasTools ? [] : ['--omit=dev'];
    const options = ['--no-audit', '--no-fund', '--ignore-scripts', ...extent];
    await run('Installing packages', 'npm', ['install', ...options]);
  }
  await run('Building', process.execPath, [`${root}tools/build-programs.mjs`]);
}

function isInstalled() {
  const installed = `${root}node_modules/.package-lock.json`;
  if (!existsSync(installed) || !hasNativeBundler()) return false;
  return statSync(installed).mtimeMs >= statSync(`${root}package-lock.json`).mtimeMs;
}

/** npm leaves this optional package out without an error when its Node is too old. */
function hasNativeBundler() {
  const scope = `${root}node_modules/@rolldown`;
  const name = `binding-${process.platform}-${process.arch}`;
  return existsSync(scope) && readdirSync(scope).some((entry) => entry.startsWith(name));
}

/** Runs a command. Ends this process when the command fails. A signal ends both. */
async function run(title, command, args) {
  const stopClock = showTime(title);
  // On Windows `npm` is a script, which only a shell can start. A shell takes one line.
  const shell = isWindows && command === 'npm';
  const child = spawn(shell ? [command, ...args].join(' ') : command, shell ? [] : args, {
    cwd: root,
    stdio: ['ignore', 'pipe', 'pipe'],
    // Start the command in its own process group, so that all its processes can be ended together.
    // Not on Windows, where `detached` would open a window.
    detached: !isWindows,
    shell,
  });
  const end = (signal) => {
    if (isWindows) child.kill(signal);
    else process.kill(-child.pid, signal);
    process.exit(128 + constants.signals[signal]);
  };
  for (const signal of SIGNALS) process.on(signal, end);
  let text = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8').on('data', (chunk) => {
      text += chunk;
    });
  }
  const exitCode = await new Promise((resolve) => {
    child.once('error', (error) => {
      text += `${error.message}\n`;
      resolve(1);
    });
    child.once('close', (code) => resolve(code ?? 1));
  });
  for (const signal of SIGNALS) process.off(signal, end);
  stopClock(exitCode === 0);
  if (exitCode === 0) return;
  process.stderr.write(text);
  process.exit(exitCode);
}

/**
 * Shows the present step and its duration: every second in a terminal, otherwise every ten seconds.
 */
function showTime(title) {
  const { isTTY } = process.stderr;
  const startedAtMs = performance.now();
  const seconds = (digits) => ((performance.now() - startedAtMs) / 1000).toFixed(digits);
  const show = (state) =>
    process.stderr.write(isTTY ? `\r${title}: ${state}` : `${title}: ${state}\n`);
  show('...');
  const timer = setInterval(() => show(`${seconds(0)} s ...`), isTTY ? 1000 : 10_000);
  return (isDone) => {
    clearInterval(timer);
    show(isDone ? `done in ${seconds(1)} s` : `failed after ${seconds(1)} s`);
    if (isTTY) process.stderr.write('\n');
  };
}
