import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, expect, test } from 'vitest';
import { eventually } from '../test/support/eventually.js';
import { hasLines, stepsOf } from '../test/support/guide-steps.js';
import { LACK_OF_ADDRESSES } from '../test/support/more-addresses.js';

const root = fileURLToPath(new URL('..', import.meta.url));
/** The packages that the guides use. `npm run e2e -- publish` sets a project that has installed them. */
const modules = join(process.env['GUIDES_PROJECT'] ?? root, 'node_modules');

const children: ChildProcess[] = [];
const folders: string[] = [];

afterEach(async () => {
  for (const child of children.splice(0)) await end(child, 'SIGKILL');
  for (const folder of folders.splice(0)) rmSync(folder, { recursive: true, force: true });
});

async function end(child: ChildProcess, signal: NodeJS.Signals): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return;
  const ended = once(child, 'exit');
  child.kill(signal);
  await ended;
}

/** These take minutes, and in CI `test/published/testing-guides.test.ts` follows them already. */
const TESTING_GUIDES: [string, string][] = [
  ['test-a-protocol', '127.0.91.4'],
  ['test-an-application', '127.0.91.5'],
];

/** Every guide has its own address if the machine has several, since all of them use the usual ports. */
test.each([
  ['embed-gossip', '127.0.91.1'],
  ['build-a-control-plane', '127.0.91.2'],
  ['run-an-agent', '127.0.91.3'],
  ...(process.env['GUIDES_PROJECT'] ? TESTING_GUIDES : []),
  ['write-a-service', '127.0.91.6'],
  ['mirrors', '127.0.91.7'],
  ['services-without-an-agent', '127.0.91.8'],
])('%s does what it says', async (guide, usualHost) => {
  // The publish test may run beside the suite.
  const ownHost = process.env['GUIDES_PROJECT']
    ? usualHost.replace('127.0.91.', '127.0.191.')
    : usualHost;
  const host = LACK_OF_ADDRESSES === undefined ? ownHost : '127.0.0.1';
  const folder = mkdtempSync(join(tmpdir(), `konsul-${guide}-`));
  folders.push(folder);
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
  symlinkSync(modules, join(folder, 'node_modules'));
  const env = {
    ...process.env,
    PATH: `${modules}/.bin:${process.env['PATH']}`,
    NO_COLOR: '1',
    CONSUL_HTTP_ADDR: `${host}:8500`,
  };
  const moved = (text: string): string =>
    text
      .replaceAll('127.0.0.1', host)
      .replaceAll('npx --no-install ', '')
      // A checkout is built without declarations. `npm run typecheck` checks the guides' files there.
      .replace(/^tsc /, process.env['GUIDES_PROJECT'] ? 'tsc ' : 'tsc --noCheck ')
      .replace('konsul agent -dev', `konsul agent -dev -bind=${host} -client=${host}`);

  // Skip the first section: it installs packages, which the test has already.
  const page = readFileSync(`${root}docs/guides/${guide}.md`, 'utf8');
  const steps = stepsOf(page.slice(page.indexOf('\n## ', page.indexOf('\n## ') + 1)));
  expect(steps.length).toBeGreaterThan(3);
  const running: { readonly child: ChildProcess; said: string }[] = [];
  let typed = '';
  /** The output of `typed`, until it has been compared with the guide's. */
  let unread: string | undefined;
  for (const step of steps) {
    if (step.type === 'file') writeFileSync(join(folder, step.name), moved(step.text));
    else if (step.type === 'interrupt') await end(running.at(-1)?.child as ChildProcess, 'SIGINT');
    else if (step.type === 'terminal') {
      const child = spawn('bash', ['-c', `exec ${moved(step.text)}`], { cwd: folder, env });
      const terminal = { child, said: '' };
      for (const stream of [child.stdout, child.stderr])
        stream.on('data', (bytes) => {
          terminal.said += bytes;
        });
      children.push(child);
      running.push(terminal);
      [typed, unread] = ['', ''];
    } else if (step.type === 'type') {
      typed = moved(step.text);
      unread = type(typed);
    } else {
      const wanted = moved(step.text).trimEnd().split('\n');
      await eventually(() => {
        // The guide shows the final output, so the test repeats the commands until that output appears.
        const said = [...running.map((terminal) => terminal.said), unread ?? type(typed)];
        unread = typed === '' ? '' : undefined;
        expect(said).toContainEqual(expect.toSatisfy((text) => hasLines(text, wanted)));
      });
    }
  }

  function type(commands: string): string {
    const { stdout, stderr } = spawnSync('bash', ['-c', commands], {
      cwd: folder,
      env,
      encoding: 'utf8',
    });
    return stdout + stderr;
  }
});
