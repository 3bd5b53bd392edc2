// Programs together with the profiler, the debugger and the garbage collector.
import { execFileSync } from 'node:child_process';
import { Session } from 'node:inspector';
import { isAbsolute } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it, onTestFinished, vi } from 'vitest';
import { emptyWorld, outputOf, writeProgram } from './program-files.js';

function openDebugger(): Session {
  const session = new Session();
  session.connect();
  onTestFinished(() => session.disconnect());
  session.post('Debugger.enable');
  return session;
}

it.each(['main.cjs', 'main.mjs', 'main.ts'])('a breakpoint stops in %s', async (name) => {
  const file = writeProgram({ [name]: 'let step = 1;\n\nstep = 2;\nconsole.log(step);' });
  const session = openDebugger();
  const steps: unknown[] = [];
  session.on('Debugger.paused', ({ params }) => {
    const wanted = { callFrameId: params.callFrames[0]?.callFrameId ?? '', expression: 'step' };
    session.post(
      'Debugger.evaluateOnCallFrame',
      wanted,
      (_, answer: { result?: { value?: unknown } } = {}) => steps.push(answer.result?.value),
    );
  });
  session.post('Debugger.setBreakpointByUrl', { url: file, lineNumber: 2 });
  const world = emptyWorld();
  world.addProgram('a', file);
  await world.runAsync(1);
  expect(steps).toEqual([1]);
});

it.each(['main.cjs', 'main.mjs'])('coverage tools take %s for no file of theirs', async (name) => {
  const urls: string[] = [];
  openDebugger().on('Debugger.scriptParsed', ({ params }) => urls.push(params.url));
  const files = { [name]: "console.log(new Error().stack.includes('simulated:'))" };
  await outputOf(files);
  vi.stubEnv('NODE_V8_COVERAGE', 'coverage');
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(await outputOf(files)).toBe('false\n');
  const [plain = '', underC8 = ''] = urls.filter((url) => url.endsWith(name));
  expect([isAbsolute(plain), underC8.split(':')[0]]).toEqual([true, 'simulated']);
});

it('closed worlds do not keep the globals of their programs', () => {
  const file = writeProgram({
    // The first line does as the package reflect-metadata.
    'main.js': `(Reflect[Symbol.for('registry')] ??= []).push(() => globalThis);
      Math.starts.push(new WeakRef(globalThis));
      require('http').createServer((_, response) => response.end()).listen(80);
      setInterval(() => fetch('http://a'), 10);`,
  });
  // In this process, the sockets of earlier tests hold HTTP parsers that Node lends to the programs.
  const script = fileURLToPath(new URL('count-kept-globals.mjs', import.meta.url));
  const loader = new URL('../../../../tools/register-typescript.mjs', import.meta.url).href;
  const values = ['--expose-gc', '--import', loader, script, file];
  const { startCount, keptCount } = JSON.parse(
    execFileSync(process.execPath, values, { encoding: 'utf8' }),
  );
  expect(startCount).toBe(20);
  // Node's caches may hold the first start and the latest ones.
  expect(keptCount).toBeLessThanOrEqual(3);
});
