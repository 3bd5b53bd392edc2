import { readFileSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { runInNewContext } from 'node:vm';
import { build } from 'rolldown';
import { expect, test } from 'vitest';
import { CHUNK_BYTES_MAX } from '../../tools/bundle-chunks.mjs';
import { COMMAND_LINE_OUTPUT } from '../../tools/bundle-output.mjs';

const use = "export * from 'shared';";
const sources: Record<string, string> = {
  one: use,
  two: use,
  shared: `
    export let count = 0;
    export const steps = [2];
    export class Counter {}
    export function add() { count += steps[0]; }`,
};

test('a shared chunk has getters only for its variables', async () => {
  const { output } = await build({
    input: ['one', 'two'],
    write: false,
    plugins: [{ name: 'sources', resolveId: (id) => id, load: (id) => sources[id] }],
    output: COMMAND_LINE_OUTPUT,
  });
  const chunks = output.filter((file) => file.type === 'chunk');
  const run = (code = '', imported = {}) => {
    const exports = {};
    runInNewContext(code, { exports, require: () => imported });
    return exports;
  };
  const shared = run(chunks.find(({ isEntry }) => !isEntry)?.code);
  const one = run(chunks.find(({ isEntry }) => isEntry)?.code, shared);
  expect(runInNewContext('one.add(), one.count', { one })).toBe(2);
  const properties = Object.values(Object.getOwnPropertyDescriptors(shared));
  expect(properties).toHaveLength(4);
  expect(properties.filter(({ get }) => get !== undefined)).toHaveLength(1);
});

const packed = (): string =>
  readFileSync(new URL('../../packages/agent/dist/cli.chunks', import.meta.url), 'latin1');

test('no chunk of the program is so large that glibc keeps more memory after reading it', () => {
  const text = packed();
  const index: Record<string, [offset: number, length: number]> = JSON.parse(
    text.slice(8, 8 + Number(text.slice(0, 8))),
  );
  expect(Object.keys(index)).toContain('cli-main.cjs');
  // The pages of the web interface are one module, which only a visit loads.
  const chunks = Object.entries(index).filter(([name]) => !name.startsWith('cli-pages-'));
  expect(chunks.filter(([, [, length]]) => length > CHUNK_BYTES_MAX)).toEqual([]);
});

test('the program loads no installed package but OpenTelemetry, which an agent loads at its start', () => {
  const names = Array.from(
    packed().matchAll(/\brequire\("([^."][^"]*)"\)/g),
    ([, name = '']) => name,
  );
  const installed = names.filter((name) => !isBuiltin(name)).map((name) => name.split('/')[0]);
  expect([...new Set(installed)]).toEqual(['@opentelemetry']);
});
