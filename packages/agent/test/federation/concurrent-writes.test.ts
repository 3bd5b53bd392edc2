import { beforeAll, describe, expect, test } from 'vitest';
import { kvOperation, type Scenario, startScenario, WRITE_PATHS } from './simulated-calls.js';

const CALLERS = [1, 2, 3, 4, 5, 6];

describe.each(WRITE_PATHS)('on the %s path', (path) => {
  let scenario: Scenario;
  beforeAll(async () => {
    scenario = await startScenario({ path });
  });
  const simulated = (name: string, play: () => Promise<void>): void =>
    test(name, () => scenario.federation.run(play));

  describe.each(['dc1', 'dc2'] as const)('callers in %s', (name) => {
    const set = (key: string) => scenario.dc1.ok(`PUT kv/${key}`, 'x');

    simulated('all store their intentions for one destination', async () => {
      const deny = (caller: number) =>
        scenario[name].ok(`PUT connect/intentions/exact?source=s${caller}&destination=${name}`, {
          Action: 'deny',
        });
      await Promise.all(CALLERS.map(deny));
      expect(Object.keys(await scenario[name].intentions(name))).toHaveLength(CALLERS.length);
    });

    simulated('all create their intentions for one destination', async () => {
      const DestinationName = `new-${name}`;
      const create = (_: unknown, caller: number) =>
        scenario[name].ok('POST connect/intentions', {
          SourceName: `s${caller}`,
          DestinationName,
          Action: 'allow',
        });
      await Promise.all(Array.from({ length: 32 }, create));
      expect(Object.keys(await scenario[name].intentions(DestinationName))).toHaveLength(32);
    });

    simulated('cannot take one name or secret twice', async () => {
      for (const [kind, body] of [
        ['policy', { Name: name }],
        ['role', { Name: name }],
        ['token', { SecretID: `${name}99999-1111-4111-8111-111111111111` }],
      ] as const) {
        const answers = await Promise.all(
          CALLERS.map(() => scenario[name].ask(`PUT acl/${kind}`, body)),
        );
        const errors = answers.filter(({ status }) => status !== 200).map(({ text }) => text);
        expect(errors).toEqual(CALLERS.slice(1).map(() => expect.stringMatching(/already/)));
      }
    });

    simulated(
      'that take all keys of a queue get each key once, and destroy none unread',
      async () => {
        const operations = ['get-tree', 'delete-tree'].map((verb) =>
          kvOperation(verb, 'global/queue/'),
        );
        const take = async (): Promise<string[]> => {
          type Taken = { Results: { KV: { Key: string } }[] | null };
          const { Results } = await scenario[name].ok<Taken>('PUT txn', operations);
          return (Results ?? []).map(({ KV }) => KV.Key);
        };
        const keys = ['a', 'b', 'c'].map((key) => `global/queue/${key}`);
        await set(keys[0] as string);
        await scenario.inSync();
        const adding = Promise.all(keys.slice(1).map(set));
        const taken = await Promise.all(CALLERS.map(take));
        await adding;
        await scenario.inSync();
        expect([...taken.flat(), ...(await take())].sort()).toEqual(keys);
      },
    );

    simulated('are not told that a key was deleted, if it was created just before', async () => {
      await scenario.inSync();
      await set(`global/${name}`);
      expect(await scenario[name].ok(`DELETE kv/global/${name}?cas=1`)).toBe(false);
      expect(await scenario.dc1.key(`global/${name}`)).toBeDefined();
    });
  });
});
