import { generateKeyPairSync } from 'node:crypto';
import { beforeAll, describe, expect, test } from 'vitest';
import { createAgentAuthority } from '../certificates/agent-certificates.js';
import { createKey } from '../certificates/keys.js';
import { loadConfig } from './load-config.js';
import type { SecurityFile } from './security-file-fields.js';
import { FakeConfigHost } from './testing/fake-config-host.js';

const PATH = '/etc/k/security.json';
const NAME = `security_file "${PATH}"`;
const ed25519 = generateKeyPairSync('ed25519')
  .privateKey.export({ type: 'pkcs8', format: 'pem' })
  .toString();
let whole: SecurityFile;

beforeAll(async () => {
  const form = { commonName: 'x', domain: 'consul', permittedDomains: [], nowMs: Date.now() };
  const { certificatePem, privateKeyPem } = await createAgentAuthority({ ...form, days: 1 });
  whole = {
    ...{ format: 1, role: 'server', gossip_key: Buffer.alloc(32).toString('base64') },
    ...{ roots: [certificatePem], bridges: [], certificate: certificatePem, key: privateKeyPem },
    ...{ join_token: 'join-secret', management_token: 'first-secret' },
  };
});

/** The warnings that an agent gives for a file with this text, or the reason why it does not start. */
async function reported(text: string, isOpen = false): Promise<readonly string[]> {
  const host = new FakeConfigHost({ [PATH]: text });
  if (isOpen) host.open.add(PATH);
  const hcl = [`security_file = "${PATH}" data_dir = "/d" server = true`];
  return await loadConfig({ hcl }, { host }).then(
    ({ warnings }) => warnings,
    (error: Error & { detail: string }) => ['refused', ...error.detail.split('\n')],
  );
}

const certificateProblem = 'must be a whole certificate in PEM';
const keyProblem =
  'must be a whole private key in PEM without a password, RSA or EC P-256 to P-521';

describe('a damaged field is reported in one line, with the reason', () => {
  const cut = (pem: string): string => pem.replace(/\n[^\n]+\n(?=-----END)/, '\n');
  test.each<[string, (file: SecurityFile) => object, string]>([
    ['format', () => ({ format: 3 }), 'format must be 1 or 2, the formats that this version reads'],
    ['role', () => ({ role: 'agent' }), 'role must be "server" or "client"'],
    [
      'gossip key',
      () => ({ gossip_key: 'abcd' }),
      'gossip_key must be base64 of 16, 24 or 32 bytes, the same as in the files of all agents',
    ],
    ['key', ({ key }) => ({ key: cut(key) }), `key ${keyProblem}`],
    ['key to sign nothing with', () => ({ key: ed25519 }), `key ${keyProblem}`],
    ['certificate', () => ({ certificate: 'x' }), `certificate ${certificateProblem}`],
    [
      'root',
      ({ roots }) => ({ roots: [...roots, cut(roots[0] ?? '')] }),
      `roots[1] ${certificateProblem}`,
    ],
    ['roots', () => ({ roots: [] }), 'roots must have at least one certificate'],
    ['bridges', () => ({ bridges: 'x' }), 'bridges must be a list of certificates in PEM'],
    ['join token', () => ({ join_token: '' }), 'join_token must be a non-empty string'],
    ['first token', () => ({ management_token: 5 }), 'management_token must be a non-empty string'],
    [
      'quota',
      () => ({ tenant_max_bytes: -1 }),
      'tenant_max_bytes must be a whole number of bytes, or 0 for no quota',
    ],
    ['missing field', () => ({ join_token: undefined }), 'join_token is missing'],
  ])('%s', async (_field, damage, problem) => {
    const text = JSON.stringify({ ...whole, ...damage(whole) });
    expect(await reported(text)).toEqual(['refused', `${NAME}: ${problem}`]);
  });

  test('a key that does not belong to the certificate is refused', async () => {
    const text = JSON.stringify({ ...whole, key: await createKey() });
    const problem = 'key does not match certificate; replace both together';
    expect(await reported(text)).toEqual(['refused', `${NAME}: ${problem}`]);
  });
});

test('an unknown field leads to a warning, and the agent still starts', async () => {
  expect(await reported(JSON.stringify({ ...whole, later: 1 }))).toEqual([
    `${NAME}: unknown field "later" has no effect`,
  ]);
  const { join_token, ...rest } = whole;
  expect(await reported(JSON.stringify({ ...rest, join_tokn: join_token }))).toEqual([
    'refused',
    `${NAME}: join_token is missing`,
    `${NAME}: unknown field "join_tokn" has no effect; did you mean "join_token"?`,
  ]);
});

test('a missing comma is reported with its line, without any content of the file', async () => {
  const text = JSON.stringify(whole, undefined, 2).replace('"server",', '"server"');
  const [, problem = ''] = await reported(text);
  expect(problem).toMatch(/^security_file ".*" is not JSON: .*\(line 4 column 3\)$/);
  expect(problem).not.toContain('secret');
  expect(problem).not.toContain('secure init');
});

test('a file that everybody can read leads to a warning with the command that corrects it', async () => {
  const text = JSON.stringify(whole);
  expect(await reported(text)).toEqual([]);
  const held = "the CA's key and the bootstrap token";
  expect(await reported(text, true)).toEqual([
    `${NAME}: every user of this machine can read it, and with it ${held}; run: chmod o= "${PATH}"`,
  ]);
});
