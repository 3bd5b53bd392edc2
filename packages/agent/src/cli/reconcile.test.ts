import { expect, test } from 'vitest';
import { FakeHost } from './testing/fake-host.js';

const PATH = '/v1/operator/federation';
const primary = {
  Datacenter: 'dc1',
  Primary: 'dc1',
  Epoch: 2,
  Members: ['dc1', 'dc2'],
  State: 'open',
  ProofAge: null,
  SetAside: 0,
  Removals: 0,
  Federation: 'f',
};
const secondary = { ...primary, Datacenter: 'dc2', State: 'level', ProofAge: '1s', SetAside: 2 };
const answers = {
  'GET /v1/catalog/datacenters': ['dc1', 'dc2'],
  [`GET ${PATH}`]: primary,
  [`GET ${PATH}?dc=dc2`]: secondary,
  [`PUT ${PATH}/compare?dc=dc2`]: secondary,
};

test('cluster reconcile shows its plan, and asks for no change without -yes', async () => {
  const planned = await new FakeHost(answers).run('cluster', 'reconcile');
  expect(planned.code).toBe(2);
  expect(planned.stdout).toMatch(/^dc1 is the primary, in epoch 2;/);
  expect(planned.stdout).toMatch(/Nothing was changed/);
  const done = await new FakeHost(answers).run('cluster', 'reconcile', '-yes');
  expect(done.code).toBe(0);
  expect(done.stdout).toMatch(/^dc2 +dc1 +2 +level +1s ago +2 +-$/m);
  expect(done.stdout).toMatch(/All datacenters that answer are in sync with dc1/);
});

test('cluster reconcile fails if a member does not answer', async () => {
  const { [`GET ${PATH}?dc=dc2`]: _, ...rest } = answers;
  const silent = { ...rest, [`GET ${PATH}?dc=dc2`]: { status: 500, text: 'No path' } };
  const host = new FakeHost(silent);
  const { code, stdout } = await host.run('cluster', 'reconcile', '--force', '-format=json');
  expect(code).toBe(1);
  expect(JSON.parse(stdout)).toMatchObject({
    IsReconciled: true,
    Datacenters: [{ Datacenter: 'dc1' }, { Datacenter: 'dc2', State: 'unreachable' }],
  });
});

test('cluster reconcile fails at a datacenter that lost its data, and names the federation to join', async () => {
  const emptied = { ...primary, Epoch: 1, Members: ['dc1'], Federation: 'g' };
  const whole = { ...primary, Datacenter: 'dc2', Primary: 'dc2' };
  const host = new FakeHost({
    ...answers,
    [`GET ${PATH}`]: emptied,
    [`GET ${PATH}?dc=dc2&overview=true`]: whole,
  });
  const { code, stdout } = await host.run('cluster', 'reconcile', '-yes');
  expect(code).toBe(1);
  expect(stdout).not.toMatch(/All datacenters that answer are in sync/);
  expect(stdout).toMatch(/dc2 belongs to another federation, of dc2/);
  expect(stdout).toMatch(/"datacenter federate -primary=dc2" at dc1\.$/m);
  expect(stdout).not.toMatch(/-primary=dc1/);
});

test('cluster reconcile does not wait for a primary that founded a new federation, and says how to replace it', async () => {
  const emptied = { ...primary, Epoch: 1, Members: ['dc1'], Federation: 'g' };
  const left = { ...secondary, State: 'catching-up' };
  const deserted = {
    ...answers,
    [`GET ${PATH}`]: left,
    [`GET ${PATH}?dc=dc1`]: emptied,
    [`PUT ${PATH}/compare?dc=dc2`]: left,
  };
  const { code, stdout } = await new FakeHost(deserted).run('cluster', 'reconcile', '-yes');
  expect(code).toBe(1);
  expect(stdout).toMatch(/^dc1 was the primary of this federation, and belongs to another one\.$/m);
  expect(stdout).toMatch(/"datacenter promote" at dc2, then "datacenter federate -primary=dc2" at/);
  const json = await new FakeHost(deserted).run('cluster', 'reconcile', '-yes', '-format=json');
  expect(JSON.parse(json.stdout)).toMatchObject({
    IsReconciled: false,
    Advice: [expect.stringContaining('"datacenter promote" at dc2')],
  });
});

test('cluster reconcile without a federation says how to found one', async () => {
  const alone = { ...primary, Primary: '', Epoch: 0, State: 'none' };
  const host = new FakeHost({ ...answers, [`GET ${PATH}`]: alone });
  const { code, stderr } = await host.run('cluster', 'reconcile');
  expect(code).toBe(1);
  expect(stderr).toMatch(/dc1 belongs to no federation\. .* "konsul datacenter federate -primary=/);
});

test('cluster reconcile fails at a lone primary until its links have answered', async () => {
  const lone = { ...primary, Members: ['dc1'], LastError: '' };
  const reconcile = (status: object) => {
    const host = new FakeHost({ 'GET /v1/catalog/datacenters': ['dc1'], [`GET ${PATH}`]: status });
    return host.run('cluster', 'reconcile', '-yes');
  };
  const { code, stdout } = await reconcile({ ...lone, Unanswered: ['dc2'] });
  expect(code).toBe(1);
  expect(stdout).toMatch(/has no answer from dc2\. .* restore the backup of dc1/);
  expect((await reconcile(lone)).code).toBe(0);
});

test('cluster reconcile advises to unlink a lost datacenter only after its removal', async () => {
  const silent = { status: 500, text: 'No path' };
  const { stdout } = await new FakeHost({
    'GET /v1/catalog/datacenters': ['dc1', 'dc2', 'dc3'],
    [`GET ${PATH}`]: { ...primary, Removals: 1 },
    [`GET ${PATH}?dc=dc2`]: silent,
    [`GET ${PATH}?dc=dc3&overview=true`]: silent,
  }).run('cluster', 'reconcile', '-yes');
  expect(stdout.match(/force-leave [^"]+/g)).toEqual(['force-leave -wan -prune SERVER.dc3']);
});
