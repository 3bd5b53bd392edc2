import { fc, test as property } from '@fast-check/vitest';
import { expect, test } from 'vitest';
import { isJoinQuery, parseJoinQuery, storedQueryProblem, withoutSecrets } from './join-query.js';

test.each([
  'provider=k8s label_selector="app=konsul,role in (a, b)" namespace=prod',
  `  Provider = K8S\n  label_selector='app=konsul,role in (a, b)'\tfield_selector= namespace = prod `,
  'namespace="prod" kubeconfig="" label_selector = "app=konsul,role in (a, b)" provider=k8s',
])('%j is read as the same query', (text) => {
  const parameters = { label_selector: 'app=konsul,role in (a, b)', namespace: 'prod' };
  expect(parseJoinQuery(text)).toEqual({ provider: 'k8s', parameters });
});

test('a value keeps its equals signs, and backslashes that protect nothing', () => {
  const text = String.raw`provider=gce tag_value=a=b== zone_pattern="us-\w+" project_name="a\"\\"`;
  expect(parseJoinQuery(text)).toMatchObject({
    parameters: { tag_value: 'a=b==', zone_pattern: 'us-\\w+', project_name: 'a"\\' },
  });
});

test.each([
  ['tag_key=a', 'needs provider= with one of aws, azure, dns, file, gce, k8s, srv'],
  ['provider=constructor', 'got "constructor"'],
  ['provider=aws', 'provider=aws needs tag_key and tag_value'],
  ['provider=aws tag_key=a tag_value=', 'needs both tag_key and tag_value'],
  [
    'provider=aws tag_key=a tag_value=b access_key_id=c',
    'both access_key_id and secret_access_key',
  ],
  ['provider=aws tag_key=a tag_value=b c', 'needs key=value after character 34'],
  ['provider=aws tag_key="a tag_value=b', 'needs key=value after character 12'],
  ['provider=aws tag_key=a tag_key=b', 'has tag_key twice'],
  ['provider=aws tag_key=a tag_value=b addr_type=v4', 'private_v4, public_v4 or public_v6'],
  ['provider=aws tag_key=a tag_value=b region=a.example/', 'as its region'],
  ['provider=aws tag_key=a tag_value=b ecs_family=c', 'needs service=ecs for ecs_family'],
  ['provider=aws tag_key=a tag_value=b session_token=c', 'secret_access_key for session_token'],
  ['provider=azure tag_name=a tag_value=b resource_group=c vm_scale_set=d', 'needs either'],
  ['provider=gce tag_value=a zone_pattern=(', 'a regular expression'],
  ['provider=k8s labels=a', 'has no parameter labels; there are field_selector'],
  ['provider=dns name=a port=70000', '1 to 65535'],
])('%j is refused: %s', (text, problem) => {
  expect(parseJoinQuery(text)).toContain(problem);
});

test('addresses and templates are no queries', () => {
  const texts = ['10.0.0.1:8301', '[::1]', '{{ GetAllInterfaces | include "name" "a=b" }}'];
  expect(texts.filter(isJoinQuery)).toEqual([]);
});

test('a query is shown without its keys, and one with keys, files or endpoints cannot be stored', () => {
  const open = 'provider=aws tag_key="a b" tag_value=c';
  const text = `${open} access_key_id=AKIA secret_access_key="s/+="`;
  expect(withoutSecrets(text)).toBe(`${open} access_key_id=hidden secret_access_key=hidden`);
  expect(storedQueryProblem(open)).toBeUndefined();
  for (const one of [
    text,
    `${open} endpoint=a`,
    'provider=file path=a',
    'provider=k8s kubeconfig=a',
  ]) {
    expect(storedQueryProblem(one)).toContain('cannot store');
  }
});

const noise = fc.string({ unit: fc.constantFrom(' ', '"', "'", '=', '\\', 'x'), maxLength: 4 });

property.prop([noise, noise])(
  'no slip around a secret brings it into a message',
  (before, after) => {
    const text = `provider=aws tag_key=a tag_value=b access_key_id=c secret_access_key=${before}TOP/SECRET${after}`;
    const query = parseJoinQuery(text);
    expect(`${withoutSecrets(text)} ${typeof query === 'string' && query}`).not.toMatch(
      /top|secret\b/i,
    );
  },
);
