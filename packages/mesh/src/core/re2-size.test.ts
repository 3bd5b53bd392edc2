import { expect, test } from 'vitest';
import { re2SizeOf } from './re2-size.js';

const listed = (patterns: string): string[] => patterns.trim().split(/\s+/);

test.each(
  listed(String.raw`
    a|b| (?i)a*? (?U:a)+ (?P<n>a)(?<m>b) a{01} a{,2} { ] ^* (a{40}){25} a{1000,} \Qa(\E+ \Q(
    \pL+ \p{^Greek} [\PN\d-] []a] [^]] [a-] [[:^alpha:]] [[:a] \C \0 \12 \x41 \x{ff} \_ é😀 \pL{1,255}
    [\p{L}\p{N}_-]{1,255} \p{Greek}{1,500} \pN{1,400}
  `),
)('RE2 compiles %s', (pattern) => {
  expect(re2SizeOf(pattern)).toBeLessThan(Number.POSITIVE_INFINITY);
});

test.each(
  listed(String.raw`
    ( ) [a [] * (|*) {2} a** a{2}{2} a{3,2} a{1001} (a{40}){26} ((){1000}){2} (?=a) (?<!a) (?i-) (?P<>a)
    \1 \8 \E \Z \« \x4 \x{100} \777 [a-é-z] [ü-é] \pX \p{Nope} \p{Grek} \p{L [z-a] [a-\d] [\b] [[:no:]] \pL{1000} \
  `),
)('RE2 refuses %s, in UTF-8 or in Latin-1', (pattern) => {
  expect(re2SizeOf(pattern)).toBe(Number.POSITIVE_INFINITY);
});

test('deep groups need no deep stack', () => {
  expect(re2SizeOf(`${'('.repeat(20_000)}a${')'.repeat(20_000)}`)).toBeLessThan(100_000);
});
