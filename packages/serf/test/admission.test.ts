import { describe, expect, test } from 'vitest';
import { SerfBench } from './support/serf-bench.js';
import { SerfCluster } from './support/serf-cluster.js';

describe('a member that is refused', () => {
  test('is ignored', () => {
    const bench = new SerfBench(
      {},
      {
        validateMember: ({ name, tags }) =>
          tags['dc'] === 'east' ? undefined : `${name} is of another datacenter`,
      },
    );
    bench.arrive('m1', { tags: { dc: 'east' } });
    bench.arrive('m2', { tags: { dc: 'west' } });
    expect([bench.status('m1'), bench.status('m2')]).toEqual(['alive', undefined]);
  });

  test('is ignored because of its name if names are validated', () => {
    const bench = new SerfBench({ isNameValidated: true });
    for (const name of ['m-1', 'm.2', 'm 3', 'm_4', `m${'5'.repeat(128)}`]) bench.arrive(name);
    const names = bench.core.members().map(({ name }) => name);
    expect(names).toEqual(['m0', 'm-1', 'm.2']);
  });

  test('because of its name is logged once', () => {
    const bench = new SerfBench({ isNameValidated: true });
    for (const name of ['m 1', 'm 1', 'm_2']) bench.arrive(name);
    const logs = bench.effects.flatMap((effect) => (effect.type === 'log' ? [effect] : []));
    expect(logs.map(({ level, fields }) => [level, fields['name'], fields['host']])).toEqual([
      ['warn', 'm 1', '10.0.0.1'],
      ['warn', 'm_2', '10.0.0.2'],
    ]);
  });
});

describe('a check function of the host that throws', () => {
  const broken = (): never => {
    throw new Error('check is broken');
  };

  test('counts as a refusal, and does not stop the member', async () => {
    const cluster = new SerfCluster({ seed: 5 });
    await cluster.add('n0', { validateMember: broken });
    await cluster.add('n1');
    // The join succeeds for n1: it gets its answer before n0 refuses it, and never learns of the
    // refusal.
    await cluster.settle(cluster.join('n1', 'n0'));
    await cluster.run(1_000);
    expect([cluster.serf('n0').state, cluster.serf('n0').memberCount]).toEqual(['running', 1]);
    await cluster.add('n2', { validateMerge: broken });
    await expect(cluster.settle(cluster.join('n2', 'n1'))).rejects.toThrow(/JOIN_FAILED/);
    expect(cluster.serf('n2').state).toBe('running');
  });

  test.each<[string, () => unknown, RegExp]>([
    ['throws', broken, /^validateMember threw.*check is broken/],
    ['returns a promise', async () => broken(), /^what validateMember returns must .* a Promise/],
    ['returns false', () => false, /^what validateMember returns must be a string .* it is false/],
  ])('or %s is named in the log', async (_, check, wanted) => {
    const errors: string[] = [];
    const silent = (): void => undefined;
    const error = (message: string, fields: object = {}): void => {
      errors.push([message, ...Object.values(fields)].join(' '));
    };
    const logger = { debug: silent, info: silent, warn: silent, error };
    const cluster = new SerfCluster({ seed: 7 });
    await cluster.add('n0', { validateMember: check as () => undefined, logger });
    await cluster.add('n1');
    await cluster.settle(cluster.join('n1', 'n0'));
    await cluster.run(1_000);
    expect(cluster.serf('n0').memberCount).toBe(1);
    expect(errors[0]).toMatch(wanted);
  });

  test('does not change the configured time', async () => {
    const cluster = new SerfCluster({ seed: 6 });
    const tuning = { reconnectTimeoutMs: 20_000 };
    await cluster.add('n0', { reapTimeoutMs: broken, tuning });
    await cluster.add('n1');
    await cluster.settle(cluster.join('n1', 'n0'));
    cluster.node('n1').kill();
    await cluster.until(() => cluster.statusOf('n0', 'n1') === 'failed', 30_000);
    await cluster.until(() => cluster.statusOf('n0', 'n1') === undefined, 60_000);
    expect(cluster.serf('n0').state).toBe('running');
  });
});

describe('joining a pool', () => {
  test('fails with the reason if one of its members is refused', async () => {
    const cluster = new SerfCluster({ seed: 1 });
    await cluster.add('n0', { tags: { dc: 'west' } });
    await cluster.add('n1', {
      validateMember: ({ tags }) => (tags['dc'] === 'west' ? 'wrong datacenter' : undefined),
    });
    const joining = cluster.settle(cluster.join('n1', 'n0'));
    await expect(joining).rejects.toThrow(/\[JOIN_FAILED\].*wrong datacenter/);
    expect(cluster.serf('n1').memberCount).toBe(1);
  });

  test('fails if the pool as a whole is refused', async () => {
    const cluster = new SerfCluster({ seed: 2 });
    await cluster.grow(3);
    await cluster.add('late', {
      validateMerge: (members) => (members.length > 2 ? 'pool is full' : undefined),
    });
    const joining = cluster.settle(cluster.join('late', 'n0'));
    await expect(joining).rejects.toThrow(/pool is full/);
  });

  test('is decided with the actual states: a member that left or died does not count as alive', async () => {
    const cluster = new SerfCluster({ seed: 4 });
    await cluster.grow(4);
    await cluster.settle(cluster.serf('n1').leave());
    cluster.node('n2').kill();
    await cluster.run(15_000);
    const statuses = new Map<string, string>();
    await cluster.add('late', {
      validateMerge: (members) => {
        for (const { name, status } of members) statuses.set(name, status);
        return undefined;
      },
    });
    await cluster.settle(cluster.join('late', 'n0'));
    expect(Object.fromEntries(statuses)).toMatchObject({ n0: 'alive', n1: 'left', n2: 'failed' });
  });

  test('ignores earlier events if that is requested', async () => {
    const cluster = new SerfCluster({ seed: 3 });
    await cluster.grow(2);
    await cluster.settle(cluster.serf('n0').userEvent('before'));
    await cluster.run(2_000);
    for (const [name, ignoreOldEvents] of [
      ['curious', false],
      ['careless', true],
    ] as const) {
      await cluster.add(name);
      const peer = `n0/${cluster.node('n0').host}:7946`;
      await cluster.settle(cluster.serf(name).join([peer], { ignoreOldEvents }));
    }
    await cluster.run(5_000);
    await cluster.settle(cluster.serf('n1').userEvent('after'));
    await cluster.run(5_000);
    const events = (name: string): string[] =>
      cluster
        .node(name)
        .seen.filter(({ type }) => type === 'user-event')
        .map(({ text }) => text);
    expect(events('curious')).toEqual(['before=', 'after=']);
    expect(events('careless')).toEqual(['after=']);
  });
});

test('an expelled member stays out although it runs, and its next join is shown whole', async () => {
  const cluster = new SerfCluster({ seed: 3 });
  let refusal: string | undefined;
  let shown: string[] = [];
  await cluster.add('n0', {
    validateMember: () => refusal,
    onMergeRefused(members) {
      shown = members.map(({ name }) => name);
    },
  });
  for (const name of ['n1', 'n2']) await cluster.add(name);
  await cluster.settle(cluster.join('n1', 'n0'));
  await cluster.run(1000);
  expect(shown).toEqual([]);
  refusal = 'unwanted';
  await cluster.settle(cluster.serf('n0').forceLeave('n1', { expel: true }));
  await cluster.settle(cluster.join('n2', 'n1'));
  await cluster.settle(cluster.join('n2', 'n0'));
  await cluster.run(10_000);
  expect(cluster.serf('n0').member('n1')?.status).toBe('left');
  expect(shown.sort()).toEqual(['n0', 'n1', 'n2']);
});
