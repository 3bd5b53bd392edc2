// Real agents, and the things that happen to a daemon on its machine.
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import { agentPorts, portsBlock } from '../../../../test/support/free-port.js';

const PACKAGE = fileURLToPath(new URL('../../', import.meta.url));

function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'konsul-daemon-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true, maxRetries: 5 }));
  return folder;
}

interface Started {
  readonly child: ChildProcessWithoutNullStreams;
  readonly output: () => string;
  /** The status of a request, or 0 without an answer. */
  readonly status: (path: string, method?: string) => Promise<number>;
}

async function start(flags: readonly string[], { node = [] as string[], from = PACKAGE } = {}) {
  const ports = await agentPorts();
  const common = ['-bind=127.0.0.1', `-hcl=${portsBlock(ports)}`];
  const words = [...node, join(from, 'bin/konsul.cjs'), 'agent', ...common, ...flags];
  const child = spawn(process.execPath, words);
  onTestFinished(() => void child.kill('SIGKILL'));
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (output += text));
  const status: Started['status'] = (path, method = 'GET') =>
    fetch(`http://127.0.0.1:${ports.http}${path}`, { method }).then(
      (response) => response.arrayBuffer().then(() => response.status),
      () => 0,
    );
  await expect.poll(() => output).toContain('Log data will now stream in');
  return { child, output: () => output, status } satisfies Started;
}

test('a client outlives stray signals and the reader of its log, and opens no debugger', async () => {
  const folder = temporaryFolder();
  const file = join(folder, 'services.hcl');
  writeFileSync(file, '');
  const flags = [`-data-dir=${folder}/data`, `-config-file=${file}`];
  const { child, output, status } = await start(flags, { node: ['--inspect-port=0'] });
  const reloadWith = async (name: string): Promise<void> => {
    writeFileSync(file, `services { name = "${name}" }`);
    child.kill('SIGHUP');
    await expect.poll(() => child.exitCode ?? status(`/v1/agent/service/${name}`)).toBe(200);
  };
  for (const signal of ['SIGUSR1', 'SIGUSR2', 'SIGALRM', 'SIGPIPE'] as const) child.kill(signal);
  await reloadWith('first');
  expect(output()).not.toContain('Debugger');
  child.stdout.destroy();
  child.stderr.destroy();
  await reloadWith('second');
  await reloadWith('third');
  child.kill('SIGTERM');
  expect(await once(child, 'exit')).toEqual([0, null]);
});

test('a server catches SIGHUP and replaces its process before it loads the agent', async () => {
  const folder = temporaryFolder();
  const preload = join(folder, 'preload.cjs');
  // A Node whose heap is small for any machine, and that reports a replacement instead of making it.
  writeFileSync(
    preload,
    `const Module = require('node:module');
    const v8 = require('node:v8');
    const { getHeapStatistics } = v8;
    v8.getHeapStatistics = () => ({ ...getHeapStatistics(), heap_size_limit: 2e8 });
    let length = 0;
    const compile = Module.prototype._compile;
    Module.prototype._compile = function (...call) {
      length += call[0].length;
      return compile.apply(this, call);
    };
    process.execve = () => {
      process.kill(process.pid, 'SIGHUP');
      console.log('replaced after ' + length + ' bytes');
    };`,
  );
  const flags = [`-data-dir=${folder}/data`, '-hcl=server = true'];
  const { output } = await start(flags, { node: ['--require', preload] });
  expect(Number(/replaced after (\d+)/.exec(output())?.[1])).toBeLessThan(250_000);
});

test('an agent keeps all its parts after an upgrade has removed its files', async () => {
  const [from, folder] = [temporaryFolder(), temporaryFolder()];
  const isProgram = (path: string): boolean => /[\\/](dist|cli[^\\/]*\.(cjs|chunks))$/.test(path);
  cpSync(join(PACKAGE, 'bin'), join(from, 'bin'), { recursive: true });
  cpSync(join(PACKAGE, 'dist'), join(from, 'dist'), { recursive: true, filter: isProgram });
  symlinkSync(join(PACKAGE, '../../node_modules'), join(from, 'node_modules'));
  const { status } = await start(['-dev', `-config-dir=${folder}`], { from });
  rmSync(from, { recursive: true });
  await expect.poll(() => status('/v1/status/ready')).toBe(200);
  writeFileSync(join(folder, 'web.json'), '{"services": [{"name": "web"}]}');
  expect(await status('/v1/agent/reload', 'PUT')).toBe(200);
  expect([await status('/v1/agent/connect/ca/leaf/web'), await status('/ui/')]).toEqual([200, 200]);
});
