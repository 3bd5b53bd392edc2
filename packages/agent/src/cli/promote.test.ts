import { describe, expect, test } from 'vitest';
import { federationStatus } from './testing/fake-answers.js';
import { FakeHost } from './testing/fake-host.js';

const PATH = '/v1/operator/federation';
const primary = federationStatus({
  Datacenter: 'dc2',
  Role: 'primary',
  Primary: 'dc2',
  Epoch: 3,
  State: 'open',
});

test.each(['promote', 'switch'])(
  'datacenter %s succeeds and changes nothing if the datacenter is already the primary',
  async (command) => {
    const answers = { [`GET ${PATH}`]: primary, [`GET ${PATH}?dc=dc2`]: primary };
    const reported = await new FakeHost(answers).run('datacenter', command, '-yes', 'dc2');
    expect(reported).toMatchObject({
      code: 0,
      stdout: 'dc2 is the primary already; nothing was changed.\ndc2 is primary, epoch 3, open.\n',
    });
    const json = await new FakeHost(answers).run('datacenter', command, '-format=json', 'dc2');
    expect(JSON.parse(json.stdout)).toMatchObject({ Datacenter: 'dc2', Role: 'primary' });
  },
);

test('datacenter promote of a primary that waits for others names those without which it would continue', async () => {
  const closed = { ...primary, State: 'closed', Members: ['dc1', 'dc2', 'dc3'], Heard: ['dc1'] };
  const host = new FakeHost({
    [`GET ${PATH}`]: closed,
    [`GET ${PATH}/check?epoch=3&without=silent&action=promote`]: { Refusal: '' },
  });
  const { code, stdout } = await host.run('datacenter', 'promote');
  expect(code).toBe(2);
  expect(stdout).toMatch(/^dc2 is the primary already, but blocks global writes/);
  expect(stdout).toContain('There is no answer yet from dc3.');
  expect(stdout).not.toMatch(/in place of/);
});

test('datacenter promote of a primary that all members have answered names none of them', async () => {
  const closed = { ...primary, State: 'closed', Members: ['dc1', 'dc2'], Heard: ['dc1'] };
  const host = new FakeHost({
    [`GET ${PATH}`]: closed,
    [`GET ${PATH}/check?epoch=3&without=silent&action=promote`]: { Refusal: '' },
  });
  const { stdout } = await host.run('datacenter', 'promote');
  expect(stdout).toMatch(/^dc2 is the primary already, but blocks global writes/);
  expect(stdout).not.toContain('no answer yet');
});

const lost = federationStatus({
  Datacenter: 'dc3',
  Role: 'secondary',
  Primary: 'dc1',
  Epoch: 3,
  State: 'level',
});
const planned = {
  [`GET ${PATH}?dc=dc3`]: lost,
  [`GET ${PATH}/check?dc=dc3&epoch=3&without=silent&action=promote`]: { Refusal: '' },
};

test.each([['dc3'], ['-datacenter=dc3']])(
  'datacenter promote %s is sent to that datacenter, whichever datacenter the agent belongs to',
  async (name) => {
    const promoted = { ...lost, Role: 'primary', Primary: 'dc3', Epoch: 4, State: 'open' };
    const put = `PUT ${PATH}/promote?dc=dc3&epoch=3&without=nobody`;
    const host = new FakeHost({ ...planned, [put]: promoted });
    const { code, stdout } = await host.run('datacenter', 'promote', name, '-yes');
    expect(stdout).toMatch(/^dc3 becomes the primary .* in place of dc1\./);
    expect(stdout).toMatch(
      /only dc1 has are lost unless it returns\..*"konsul datacenter set-aside"/,
    );
    expect(stdout).toContain('stay valid until it returns. Repeat recent revocations');
    expect(code).toBe(0);
  },
);

test('a promotion that leaves global writes blocked says so, and names the next command', async () => {
  const closed = { ...lost, Role: 'primary', Primary: 'dc3', State: 'closed' };
  const host = new FakeHost({
    ...planned,
    [`GET ${PATH}/check?dc=dc3&epoch=3&without=nobody&action=promote`]: { Refusal: '' },
    [`PUT ${PATH}/promote?dc=dc3&epoch=3&without=nobody`]: closed,
  });
  const { code, stderr } = await host.run(
    'datacenter',
    'promote',
    '-yes',
    '-without=nobody',
    'dc3',
  );
  expect(code).toBe(1);
  expect(stderr).toMatch(/^dc3 does not accept global writes yet\. Run "konsul datacenter list"/);
});

test('a switch that the primary takes back says so, and names the next command', async () => {
  const own = { ...primary, Members: ['dc2', 'dc3'] };
  const host = new FakeHost({
    [`GET ${PATH}`]: own,
    [`GET ${PATH}/check?name=dc3&epoch=3&action=switch`]: { Refusal: '' },
    [`PUT ${PATH}/switch?name=dc3&epoch=3`]: own,
  });
  const { code, stderr } = await host.run('datacenter', 'switch', '-yes', 'dc3');
  expect(code).toBe(1);
  expect(stderr).toMatch(/^dc3 has not become the primary\. Check in "konsul datacenter list"/);
});

test('no plan is shown if the datacenter would refuse it', async () => {
  const refusals: [unknown, RegExp][] = [
    [{ Refusal: 'it has never held all global data' }, /would be refused: it has never held/],
    [{ status: 403, text: 'Permission denied' }, /would be refused: .*403 \(Permission denied\)/],
  ];
  for (const [answer, reason] of refusals) {
    const check = `GET ${PATH}/check?dc=dc3&epoch=3&without=silent&action=promote`;
    const host = new FakeHost({ ...planned, [check]: answer });
    const { code, stdout, stderr } = await host.run('datacenter', 'promote', 'dc3');
    expect({ code, stdout }).toEqual({ code: 1, stdout: '' });
    expect(stderr).toMatch(reason);
  }
});

test('a misspelled -without is refused before the promotion begins', async () => {
  const words = ['datacenter', 'promote', '-yes', '-without=silnet', 'dc3'];
  const { code, stderr, requests } = await new FakeHost(planned).run(...words);
  expect(code).toBe(1);
  expect(requests.filter((request) => !request.startsWith('GET '))).toEqual([]);
  expect(stderr).toContain('-without must be one of silent, unmerged, nobody, majority');
});

test('with automatic failover, a wrong -without causes only a warning', async () => {
  const host = new FakeHost({
    ...planned,
    [`GET ${PATH}?dc=dc3`]: { ...lost, Election: {} },
    [`PUT ${PATH}/promote?dc=dc3&epoch=3&without=silent`]: primary,
  });
  const { code, stderr } = await host.run('datacenter', 'promote', '-yes', '-without=dc1', 'dc3');
  expect(stderr).toMatch(/^Warning: -without must be one of .*"dc1"\. The default applies\.$/m);
  expect(code).toBe(0);
});

test('a wrong -without does not fail the promotion of a datacenter that is the primary', async () => {
  const host = new FakeHost({ [`GET ${PATH}`]: primary });
  expect((await host.run('datacenter', 'promote', '-without=dc1')).code).toBe(0);
});

test('at a terminal the command asks for confirmation, and only a yes changes anything', async () => {
  const answers = { ...planned, [`PUT ${PATH}/promote?dc=dc3&epoch=3&without=nobody`]: primary };
  for (const [typed, code] of [
    ['yes', 0],
    ['', 2],
  ] as const) {
    const host = Object.assign(new FakeHost(answers), { ask: async () => typed });
    const result = await host.run('datacenter', 'promote', 'dc3');
    expect(result.code).toBe(code);
    expect(result.requests.some((request) => request.startsWith('PUT'))).toBe(code === 0);
  }
});

describe('a plan names the members that would not reach the new primary', () => {
  const own = {
    Datacenter: 'dc3',
    Role: 'secondary',
    Primary: 'hub',
    Epoch: 3,
    State: 'level',
    Members: ['dc1', 'dc2', 'dc3', 'dc4', 'hub'],
  };
  const reachOf = (name: string, ...routes: readonly string[][]): Record<string, unknown> => ({
    [`GET /v1/operator/reach?dc=${name}`]: routes.map((route) => ({
      Datacenter: route.at(-1),
      Route: route,
    })),
  });
  const answers: Record<string, unknown> = {
    [`GET ${PATH}?dc=dc3`]: own,
    [`GET ${PATH}/check?dc=dc3&epoch=3&without=silent&action=promote`]: { Refusal: '' },
    // The new primary dc3 and dc1 reach each other. dc3 reaches dc2 through dc1, but dc2's calls
    // are not relayed back. dc4 is lost.
    ...reachOf('dc3', ['dc1'], ['dc1', 'dc2']),
    ...reachOf('dc1', ['dc3'], ['dc2']),
    ...reachOf('dc2', ['dc1']),
  };

  test('before anything is changed', async () => {
    const { code, stdout, requests } = await new FakeHost(answers).run(
      'datacenter',
      'promote',
      'dc3',
    );
    expect(code).toBe(2);
    expect(stdout).toContain('There is no route from dc2, dc4 to dc3');
    expect(requests.filter((request) => !request.startsWith('GET'))).toEqual([]);
  });

  test('and says nothing if all reach it, or if it does not tell its routes', async () => {
    const few = { ...answers, [`GET ${PATH}?dc=dc3`]: { ...own, Members: ['dc1', 'dc3', 'hub'] } };
    const silent = { ...answers, 'GET /v1/operator/reach?dc=dc3': undefined };
    for (const table of [few, silent]) {
      const { stdout } = await new FakeHost(table).run('datacenter', 'promote', 'dc3');
      expect(stdout).toMatch(/dc3 becomes the primary/);
      expect(stdout).not.toContain('There is no route');
    }
  });
});
