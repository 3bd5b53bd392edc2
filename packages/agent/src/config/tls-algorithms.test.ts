import { expect, test } from 'vitest';
import { algorithmOptions } from './tls-algorithms.js';

function tls12SuitesOf(...names: string[]): readonly string[] | undefined {
  const { ciphers } = algorithmOptions({ cipherSuites: names.join(',') });
  return ciphers?.split(':').filter((suite) => suite.startsWith('ECDHE-'));
}

test.each([
  ['RSA', 'ECDSA'],
  ['ECDSA', 'RSA'],
])('a list of only %s suites allows the same ciphers with an %s certificate', (listed, other) => {
  expect(tls12SuitesOf(`TLS_ECDHE_${listed}_WITH_AES_256_GCM_SHA384`)).toEqual([
    `ECDHE-${listed}-AES256-GCM-SHA384`,
    `ECDHE-${other}-AES256-GCM-SHA384`,
  ]);
});

test('a list for both kinds of keys gets no additions, and may use older names', () => {
  expect(
    tls12SuitesOf(
      'TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305',
      'TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA256',
    ),
  ).toEqual(['ECDHE-ECDSA-CHACHA20-POLY1305', 'ECDHE-RSA-AES128-SHA256']);
});
