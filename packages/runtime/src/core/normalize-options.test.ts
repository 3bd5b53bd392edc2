import { expect, test } from 'vitest';
import { normalizeOptions, type OptionNames } from './normalize-options.js';

const NAMES: OptionNames = {
  call: 'remove',
  known: ['datacenter', 'timeoutMs'],
  aliases: { dc: 'datacenter', timeout: 'timeoutMs' },
  refused: { recurse: 'use removeTree' },
};

function read(options: unknown, unknown: OptionNames['unknown'] = 'warn'): [object, string[]] {
  const warnings: string[] = [];
  const fail = (problem: string): never => {
    throw new Error(problem);
  };
  const report = { fail, warn: (message: string) => void warnings.push(message) };
  return [normalizeOptions(options as object, { ...NAMES, unknown }, report), warnings];
}

test('options with known names are not copied', () => {
  const options = { datacenter: 'dc2' };
  expect(read(options)[0]).toBe(options);
});

test.each(['dc', 'DC', 'Datacenter', 'dataCenter', 'data_center'])('%s is honoured', (key) => {
  expect(read({ [key]: 'dc2', other: undefined })).toEqual([{ datacenter: 'dc2' }, []]);
});

test('two spellings of one option must agree', () => {
  expect(read({ dc: 'a', datacenter: 'a' })[0]).toEqual({ datacenter: 'a' });
  expect(read({ dc: 'a', datacenter: undefined })[0]).toEqual({ datacenter: 'a' });
  expect(() => read({ dc: 'a', datacenter: 'b' })).toThrow(
    'dc and datacenter are the same option of remove; give only one',
  );
});

test('a refused name gets its advice', () => {
  expect(() => read({ Recurse: true })).toThrow('remove has no option Recurse; use removeTree');
});

test('another name is dropped with a warning, kept, or refused if it resembles a known one', () => {
  expect(read({ datacentre: 'dc2', constructor: 1 })).toEqual([
    {},
    [
      'remove has no option datacentre, and ignores it; did you mean datacenter?',
      'remove has no option constructor, and ignores it; there are datacenter, timeoutMs',
    ],
  ]);
  expect(read({ label: 1, dc: 'a' }, 'keep')).toEqual([{ label: 1, datacenter: 'a' }, []]);
  expect(() => read({ datacentre: 'dc2' }, 'refuse-similar')).toThrow('did you mean datacenter?');
  expect(read({ label: 1 }, 'refuse-similar')[1]).toHaveLength(1);
});

test('a text in place of the options is reported', () => {
  expect(read(null)).toEqual([{}, []]);
  expect(read('dc2')[1]).toEqual([expect.stringContaining('they are a string')]);
  expect(() => read('dc2', 'refuse-similar')).toThrow('must be an object');
});
