import { expect, test } from 'vitest';
import { FakeHost } from './testing/fake-host.js';

const items = [
  {
    Key: 'global/a',
    Reason: 'missing',
    IsDeletion: false,
    Flags: 0,
    Value: 'bWluZQ==',
    Index: 7,
    SetAsideAt: '2026-01-02T03:04:05Z',
  },
  { Key: 'global/b', Reason: 'replaced', IsDeletion: true, Value: null, Index: 9 },
];

const path = '/v1/operator/federation/set-aside';

test('datacenter set-aside lists the items with their times, sorted', async () => {
  const host = new FakeHost({ [`GET ${path}`]: [...items].reverse() });
  const listed = await host.run('datacenter', 'set-aside');
  expect(listed.stdout).toMatch(
    /^7 +global\/a +"mine" +missing +2026-01-02T03:04:05Z\n9 +global\/b +\(deleted\) +replaced +-$/m,
  );
  const json = await new FakeHost({ [`GET ${path}`]: [...items].reverse() }).run(
    'datacenter',
    'set-aside',
    '-format=json',
  );
  expect(JSON.parse(json.stdout)).toEqual(items);
});

test('the list is cleared only after a confirmation, and only up to the last item that was shown', async () => {
  const answers = {
    [`GET ${path}`]: items,
    [`PUT ${path}?plan=true`]: ['written', 'same'],
    [`DELETE ${path}?up-to=9`]: true,
  };
  const planned = await new FakeHost(answers).run('datacenter', 'set-aside', '-forget');
  expect(planned.code).toBe(2);
  expect(planned.stdout).toMatch(/these values are lost: 1 \(global\/a\)/);
  expect(planned.requests).not.toContain(`DELETE ${path}?up-to=9`);
  const done = await new FakeHost(answers).run('datacenter', 'set-aside', '-forget', '-yes');
  expect([done.code, done.requests.at(-1)]).toEqual([0, `DELETE ${path}?up-to=9`]);
});

test('datacenter set-aside -write-back skips keys that were written since, and names them', async () => {
  const older = { ...items[0], Index: 3, Value: 'b2xk' };
  const host = new FakeHost({
    [`GET ${path}`]: [older, ...items],
    [`PUT ${path}?plan=true`]: ['written', 'changed'],
    [`PUT ${path}`]: ['written', 'changed'],
  });
  const { code, stdout, sent } = await host.run('datacenter', 'set-aside', '-write-back', '-yes');
  expect(code).toBe(1);
  expect(stdout).toMatch(/left alone without -overwrite: 1 \(global\/b\)/);
  // `global/a` was set aside twice. Only the newer of its two values, at index 7, is written back.
  expect(JSON.parse(String(sent.at(-1)?.body))).toEqual([
    { Index: 7, Key: 'global/a' },
    { Index: 9, Key: 'global/b' },
  ]);
});
