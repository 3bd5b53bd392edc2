import { readdirSync, statSync } from 'node:fs';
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

test('no file of the program is so large that glibc keeps more memory after reading it', () => {
  const dist = new URL('../../packages/agent/dist/', import.meta.url);
  // The pages of the web interface are one module, which only a visit loads.
  const names = readdirSync(dist).filter((name) => /^cli(?!-pages-).*\.cjs$/.test(name));
  expect(names).toContain('cli.cjs');
  expect(names.filter((name) => statSync(new URL(name, dist)).size > CHUNK_BYTES_MAX)).toEqual([]);
});
