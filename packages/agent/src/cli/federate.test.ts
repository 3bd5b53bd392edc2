import { expect, test } from 'vitest';
import { federationStatus } from './testing/fake-answers.js';
import { FakeHost } from './testing/fake-host.js';

const own = federationStatus({
  Datacenter: 'dc2',
  Role: 'none',
  Primary: '',
  Epoch: 0,
  State: 'none',
});
const none = { Count: 0, Keys: [] };
const keys = ['acl-token/5\0', ...Array.from({ length: 11 }, (_, at) => `global/${at}`)];
const forecast = {
  Added: { Count: 3, Keys: ['global/x', 'global/y', 'global/z'] },
  Replaced: { Count: 1, Keys: ['global/motd'] },
  Removed: { Count: 12, Keys: keys },
};
const PATH = '/v1/operator/federation';
const preview = `GET ${PATH}/preview?name=dc1`;
const primary = federationStatus({
  Datacenter: 'dc1',
  Role: 'primary',
  Primary: 'dc1',
  Epoch: 1,
  State: 'open',
  Members: ['dc1'],
  Federation: 'f',
});
/**
 * A fake agent that answers for two datacenters, one of them without a federation. It refuses no
 * request.
 */
const places = {
  [`GET ${PATH}`]: own,
  [`GET ${PATH}?dc=dc1`]: primary,
  [`GET ${PATH}/check?name=dc1&epoch=0&action=join`]: { Refusal: '' },
};

test('datacenter federate lists the keys that it would set aside, and changes nothing without -yes', async () => {
  const answers = { ...places, [preview]: forecast };
  const { code, stdout } = await new FakeHost(answers).run(
    'datacenter',
    'federate',
    '-primary=DC1',
  );
  expect(code).toBe(2);
  expect(stdout).toMatch(/ \(keys, queries, tokens, .*\)\. Items that come here: 3\.$/m);
  expect(stdout).toMatch(
    /^Items .* not have them: 12 \(acl-token\/5, global\/0, .*, global\/8, and 2 more\)\.$/m,
  );
  expect(stdout).toMatch(/^Items .* another value .*: 1 \(global\/motd\)\.$/m);
  const json = await new FakeHost(answers).run(
    'datacenter',
    'federate',
    '-primary=dc1',
    '-format=json',
  );
  expect(JSON.parse(json.stdout)).toMatchObject({ IsDone: false });
});

test('datacenter federate says if no key is set aside, or if the work is already done', async () => {
  const nothing = { Added: none, Replaced: none, Removed: none };
  const joining = new FakeHost({ ...places, [preview]: nothing });
  const planned = await joining.run('datacenter', 'federate', '-primary=dc1');
  expect(planned.stdout).toMatch(/^Nothing of dc2 is changed\.$/m);
  const member = { ...own, Role: 'secondary', Primary: 'dc1', Epoch: 1, State: 'level' };
  const joined = new FakeHost({ 'GET /v1/operator/federation': member });
  expect(await joined.run('datacenter', 'federate', '-primary=dc1', '-yes')).toMatchObject({
    code: 0,
    stdout: 'dc2 is secondary, epoch 1, level.\n',
  });
});

test("datacenter federate counts the founder's data as items, because not all of it is keys", async () => {
  const founder = { ...own, Datacenter: 'dc1', OwnGlobalItems: 6 };
  const host = new FakeHost({
    [`GET ${PATH}`]: founder,
    [`GET ${PATH}/check?epoch=0&action=found`]: { Refusal: '' },
  });
  const { stdout } = await host.run('datacenter', 'federate', '-primary=dc1');
  expect(stdout).toMatch(
    /^dc1 bootstraps .* \(keys, queries, tokens, .*\) stays as it is\. Items: 6\.$/m,
  );
});

test.each(['preview', 'join'])(
  'datacenter federate names the missing right if %s is refused',
  async (at) => {
    const text = "Permission denied: token with AccessorID 'a' lacks permission 'x:write'";
    const refusal = { status: 403, text };
    const joining = new FakeHost({
      ...places,
      [preview]: at === 'preview' ? refusal : { Added: none, Replaced: none, Removed: none },
      'PUT /v1/operator/federation/join?name=dc1': refusal,
    });
    const { code, stderr } = await joining.run('datacenter', 'federate', '-primary=dc1', '-yes');
    expect(code).toBe(1);
    expect(stderr).toMatch(/'x:write'\)\. Federating needs acl:write and operator:write\n$/);
  },
);

test('datacenter federate names the fix if the primary does not know the token', async () => {
  const refusal = { status: 403, text: 'rpc error making call: ACL not found' };
  const joining = new FakeHost({ ...places, 'GET /v1/operator/federation?dc=dc1': refusal });
  const { code, stderr } = await joining.run('datacenter', 'federate', '-primary=dc1', '-yes');
  expect(code).toBe(1);
  expect(stderr).toContain('without -primary, run "konsul secure federate" first');
});

test('datacenter federate lists a command for each datacenter if they have no access control', async () => {
  const rebuilt = { ...own, Datacenter: 'dc4' };
  const refusal = { status: 403, text: 'Ask an agent of "dc4": this is decided there alone' };
  const host = new FakeHost({
    [`GET ${PATH}`]: { ...primary, Members: ['dc1', 'dc2'] },
    [`GET ${PATH}?dc=dc4`]: rebuilt,
    [`GET ${PATH}/check?dc=dc4&name=dc1&epoch=0&action=join`]: refusal,
  });
  const { code, stderr } = await host.run('datacenter', 'federate', '-primary=dc4', '-yes');
  expect(code).toBe(1);
  expect(stderr).toContain(
    'Step by step: "datacenter federate -primary=dc1 -yes" at dc4, then "datacenter switch -yes dc4" at dc1',
  );
});

test('datacenter federate says plainly that the primary must found the federation first', async () => {
  const refusal = { status: 403, text: 'Ask an agent of "hub": this is decided there alone' };
  const host = new FakeHost({
    [`GET ${PATH}`]: own,
    [`GET ${PATH}?dc=hub`]: { ...own, Datacenter: 'hub' },
    [`GET ${PATH}/check?dc=hub&epoch=0&action=found`]: refusal,
  });
  const { code, stderr } = await host.run('datacenter', 'federate', '-primary=hub', '-yes');
  expect(code).toBe(1);
  expect(stderr).toBe(
    'hub has not bootstrapped a federation yet. Without access control, only an agent of hub can change hub, so nothing was changed. Step by step: "datacenter federate -primary=hub -yes" at hub, then "datacenter federate -primary=hub -yes" at dc2\n',
  );
});

test('datacenter federate lists the keys that a rebuilt datacenter gives up before it takes over', async () => {
  const rebuilt = { ...own, Datacenter: 'dc4' };
  const host = new FakeHost({
    [`GET ${PATH}`]: { ...primary, Members: ['dc1', 'dc2'] },
    [`GET ${PATH}?dc=dc4`]: rebuilt,
    [`GET ${PATH}/check?dc=dc4&name=dc1&epoch=0&action=join`]: { Refusal: '' },
    [`GET ${PATH}/check?name=dc4&epoch=1&action=found`]: { Refusal: 'already-federated' },
    [`GET ${PATH}/preview?dc=dc4&name=dc1`]: forecast,
  });
  const { code, stdout } = await host.run('datacenter', 'federate', '-primary=dc4');
  expect(code).toBe(2);
  expect(stdout).toMatch(/because dc1 does not have them: 12 \(/);
  expect(stdout).toMatch(/^dc4 becomes the primary datacenter in place of dc1\.$/m);
});

test('datacenter federate warns of test copies if it has to promote', async () => {
  const host = new FakeHost({
    [`GET ${PATH}`]: { ...primary, Datacenter: 'dc2', Role: 'secondary', Members: ['dc1', 'dc2'] },
    [`GET ${PATH}?dc=dc1`]: { status: 500, text: 'No path to datacenter' },
    [`GET ${PATH}?dc=dc4`]: { ...own, Datacenter: 'dc4' },
    [`GET ${PATH}/check?epoch=1&action=promote`]: { Refusal: '' },
    [`GET ${PATH}/check?dc=dc4&name=dc2&epoch=0&action=found`]: { Refusal: '' },
  });
  const flags = ['-primary=dc2', '-secondary=dc4'];
  const { stdout, stderr } = await host.run('datacenter', 'federate', ...flags);
  expect(stdout + stderr).toMatch(/^Do not promote a test copy/m);
});
