// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the values are variables that nobody replaced.
import { createHash } from 'node:crypto';
import { expect, test } from 'vitest';
import { directoryWarning, optionWarnings } from './option-warnings.js';
import { peersOf } from './options.js';

const random = (seed, encoding = 'hex') => createHash('sha256').update(`${seed}`).digest(encoding);
const warningsOf = (options) => optionWarnings({ name: 'shop', secret: random(0), ...options });

test.each([
  ['a'.repeat(32), 'not look random'],
  ['qwertyui'.repeat(4), 'not look random'],
  ['12345678901234567890123456789012', 'not look random'],
  ['please-change-me-before-production', 'not look random'],
  ['${{ secrets.CLUSTER_SECRET_PROD }}', 'variable'],
  ['"${THE_KEY_OF_THE_CLUSTER_IN_PRODUCTION}"', 'variable'],
  ['$(cat /run/secrets/production_cluster)', 'variable'],
  ['/run/secrets/production_cluster_secret', 'path'],
  ['C:\\ProgramData\\shop\\production\\key.txt', 'path'],
  ['op://production/shop/cluster/credential', 'address'],
  [`"${random(1)}"`, 'quotes'],
  [`${random(1)},${random(2)}`, 'two secrets'],
])('the secret %s gets a warning that does not show it', (secret, text) => {
  expect(warningsOf({ secret })).toEqual([expect.stringContaining(text)]);
  expect(warningsOf({ secret })[0]).not.toContain(secret.slice(1, -1));
  expect(warningsOf({ secret: [random(0), Buffer.from(secret)] })[0]).toMatch(
    new RegExp(`^the old secret.*${text}`),
  );
});

test.each(['hex', 'base64', 'base64url'])('random secrets in %s get no warning', (encoding) => {
  const secrets = Array.from({ length: 2000 }, (_, seed) => random(seed, encoding).slice(0, 32));
  expect(secrets.flatMap((secret) => warningsOf({ secret }))).toEqual([]);
});

test.each(['${PEERS}', '$PEERS', 'a,$(PEERS)', '%PEERS%', '{{ .Values.peers }}', 'undefined:7950'])(
  'the peers %s are accepted with a warning',
  (peers) => {
    expect(peersOf({ peers }, 1)).not.toEqual([]);
    expect(warningsOf({ peers })).toEqual([expect.stringMatching(/^peers holds a variable/)]);
  },
);

test.each(['"a,[::1]:2"', "'a', '[::1]:2'", '["a", "[::1]:2"]', '"a [::1]:2"\r\n'])(
  'the peers %j are read without their quotes',
  (peers) => {
    expect(peersOf({ peers }, 1)).toEqual([
      { host: 'a', port: 1 },
      { host: '::1', port: 2 },
    ]);
  },
);

test('an old secret gets a warning until its variable is empty', () => {
  expect(warningsOf({ secret: [random(0), random(1)] })).toEqual([
    expect.stringContaining('still admits'),
  ]);
  expect(warningsOf({ secret: [random(0), ''] })).toEqual([]);
});

test('ordinary peers and directories get no warning', () => {
  expect(warningsOf({ peers: 'jobs_a, null.example, fe80::1%eth0, fe80::2%eth0' })).toEqual([]);
  expect(directoryWarning('/var/lib/shop/data-1')).toBeUndefined();
});

test.each(['"shop"', 'shop-${STAGE}', 'shop-undefined'])(
  '%s is no likely name or directory',
  (text) => {
    expect(warningsOf({ name: text })).toEqual([expect.stringMatching(/^name /)]);
    expect(directoryWarning(text)).toMatch(/^directory /);
  },
);

test('a directory below ~ gets a warning', () => {
  expect(directoryWarning('~/data')).toContain('only a shell');
});
