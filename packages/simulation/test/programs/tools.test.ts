// Programs together with the compiler, the profiler, the debugger and the garbage collector.
import { Session } from 'node:inspector';
import { isAbsolute } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, it, onTestFinished, vi } from 'vitest';
import { World } from '../../src/index.js';
import { emptyWorld, outputOf, writeProgram } from './program-files.js';

function openDebugger(): Session {
  const session = new Session();
  session.connect();
  onTestFinished(() => session.disconnect());
  session.post('Debugger.enable');
  return session;
}

it.each(['commonjs', 'module'])('emitDecoratorMetadata gives the types in %s', async (type) => {
  const compilerOptions = {
    experimentalDecorators: true,
    emitDecoratorMetadata: true,
    module: 'nodenext',
    lib: ['es5'],
  };
  const output = await outputOf({
    'main.ts': `import { Color, Shape, Store } from './parts.js';
      Object.assign(Reflect, {
        metadata: (key: string, types: Function[]) => () => console.log(key, types.map(({ name }) => name).join()),
      });
      const inject = (_: unknown): void => {};
      @inject class Service { constructor(store: Store, color: Color, shape: Shape) {} }
      console.log(/main.ts:\\d+:\\d+/.exec(new Error().stack!)![0]);`,
    'parts.ts': 'export class Store {} export enum Color { Red } export interface Shape {}',
    'tsconfig.json': JSON.stringify({ compilerOptions }),
    'package.json': JSON.stringify({ type }),
  });
  expect(output).toBe('design:paramtypes Store,Number,Object\nmain.ts:7:42\n');
});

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

it('closed worlds do not keep the globals of their programs', async () => {
  const file = writeProgram({
    // The first line does as the package reflect-metadata.
    'main.js': `(Reflect[Symbol.for('registry')] ??= []).push(() => globalThis);
      Math.starts.push(new WeakRef(globalThis));
      require('http').createServer((_, response) => response.end()).listen(80);
      setInterval(() => fetch('http://a'), 10);`,
  });
  const starts: WeakRef<object>[] = [];
  Object.assign(Math, { starts });
  onTestFinished(() => void Reflect.deleteProperty(Math, 'starts'));
  for (let seed = 1; seed <= 20; seed += 1) {
    const world = new World({ seed, interceptsNodeApis: true, defaults: '0.9' });
    world.addProgram('a', file);
    await world.runAsync(25).finally(() => world.close());
  }
  setFlagsFromString('--expose-gc');
  const collect: () => void = runInNewContext('gc');
  const keptCount = async (): Promise<number> => {
    await setImmediate();
    collect();
    return starts.filter((start) => start.deref() !== undefined).length;
  };
  expect(starts).toHaveLength(20);
  // Node's caches may hold the first start and the latest ones.
  await expect.poll(keptCount, { timeout: 5000 }).toBeLessThanOrEqual(3);
});
