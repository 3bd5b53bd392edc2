import { expect, test } from 'vitest';
import { jsonText } from './json-output.js';
import { FakeHost } from './testing/fake-host.js';

const FLAGS = '12345678901234567000';
const CONFIG = `"Config":{"Flags":${FLAGS}}`;

test.each([
  ['service get -format=json api', 'health/service/api', `[{"Service":{"Proxy":{${CONFIG}}}}]`],
  ['connect ca get-config', 'connect/ca/configuration', `{${CONFIG}}`],
  ['acl auth-method read -name=m', 'acl/auth-method/m', `{"Name":"m",${CONFIG}}`],
  ['acl auth-method read -name=m -format=json', 'acl/auth-method/m', `{${CONFIG}}`],
])('%s prints a long number named Flags in a free-form configuration', async (line, path, text) => {
  const host = new FakeHost({ [`GET /v1/${path}`]: { status: 200, text } });
  const { code, stdout } = await host.run(...line.split(' '));
  expect(code).toBe(0);
  expect(stdout).toContain(`"Flags": "${FLAGS}"`);
});

test('long flags are written also without the object around them', () => {
  expect(jsonText(BigInt(FLAGS))).toBe(`"${FLAGS}"`);
});
