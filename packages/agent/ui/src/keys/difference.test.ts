import { expect, test } from 'vitest';
import { differenceOf } from './difference';
import { textOf, withLineEndsOf } from './key-value';

test('a difference shows the changed lines with some around them', () => {
  expect(differenceOf('a\nb\nc\nd\ne\nf', 'a\nb\nc\nD\ne\nf')).toEqual([
    { kind: 'same', text: 'b' },
    { kind: 'same', text: 'c' },
    { kind: 'removed', text: 'd' },
    { kind: 'added', text: 'D' },
    { kind: 'same', text: 'e' },
    { kind: 'same', text: 'f' },
  ]);
  expect(differenceOf('a', 'a')).toEqual([]);
  expect(differenceOf('a\na', 'a\na\na')).toContainEqual({ kind: 'added', text: 'a' });
});

test('the unchanged lines between two changes are left out', () => {
  const lines = Array.from({ length: 30 }, (_, at) => `line ${at + 1}`);
  const changed = lines.map((line, at) => (at === 1 || at === 28 ? `${line}!` : line));
  const found = differenceOf(lines.join('\n'), changed.join('\n'));
  expect(found.filter(({ kind }) => kind !== 'same')).toEqual([
    { kind: 'removed', text: 'line 2' },
    { kind: 'added', text: 'line 2!' },
    { kind: 'gap', text: '…' },
    { kind: 'removed', text: 'line 29' },
    { kind: 'added', text: 'line 29!' },
  ]);
});

test('empty values, line ends and very different values are compared, too', () => {
  expect(differenceOf('', 'a')).toEqual([{ kind: 'added', text: 'a' }]);
  expect(differenceOf('a', 'a\n')).toContainEqual({ kind: 'added', text: '' });
  expect(differenceOf('a\r\nb', 'a\nb')).toContainEqual({ kind: 'removed', text: 'a\r' });
  const many = (letter: string): string => Array(5000).fill(letter).join('\n');
  const kinds = differenceOf(many('a'), many('b')).map(({ kind }) => kind);
  expect(kinds).toEqual(['gap', ...Array(5000).fill('removed'), ...Array(5000).fill('added')]);
});

test('editing keeps the line ends of a value', () => {
  expect(withLineEndsOf('a\r\nb', 'a\nc')).toBe('a\r\nc');
  expect(withLineEndsOf('a\nb', 'a\nc')).toBe('a\nc');
});

test('values that are no text are not offered for editing', () => {
  expect(textOf({ Value: btoa('hello') })).toBe('hello');
  expect(textOf({ Value: null })).toBe('');
  expect(textOf({ Value: btoa('\xff\xfe') })).toBeUndefined();
});
