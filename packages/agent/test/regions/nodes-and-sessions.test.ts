import { expect, test } from 'vitest';
import { EU, expectRefusal, inRegionScene, register, SECRET } from './region-scene.js';

const Datacenter = 'eu-1';

test('a caller outside changes no node and ends no session that has data of the region', () =>
  inRegionScene({}, async ({ us, eu1, eu2 }) => {
    await eu1.ok('PUT config', EU);
    await register(eu1, 'payments');
    await register(eu1, 'web', { mark: 'open' });
    const sessionAt = async (Node: string): Promise<string> => {
      await eu1.ok('PUT catalog/register', { Node, Address: '10.9.1.2' });
      return (await eu1.ok<{ ID: string }>('PUT session/create', { Node, NodeChecks: [] })).ID;
    };
    const [holder, other] = [await sessionAt('worker'), await sessionAt('idle')];
    expect(await eu1.ok(`PUT kv/data/eu/${SECRET}?acquire=${holder}`, 'x')).toBe(true);

    const check = { CheckID: 'disk', Name: 'disk', Status: 'critical' };
    const refused: [string, object?][] = [
      ['catalog/deregister', { Datacenter, Node: 'host' }],
      ['catalog/deregister', { Datacenter, Node: 'WORKER' }],
      ['catalog/register', { Datacenter, Node: 'host', Address: '192.0.2.1' }],
      ['catalog/register', { Datacenter, Node: 'host', SkipNodeUpdate: true, Check: check }],
      [`session/destroy/${holder}`],
      ['txn', [{ Session: { Verb: 'delete', Session: { ID: holder } } }]],
    ];
    for (const [path, body] of refused) {
      const answer = await us.ask(`PUT ${path}?dc=eu-1`, body);
      expect(answer.status, `${path} ${JSON.stringify(body)}`).toBe(403);
      expectRefusal(answer);
      expect(answer.text).not.toMatch(new RegExp(`${SECRET}|payments`));
    }
    const deletion = [{ Node: { Verb: 'delete', Node: { Node: 'host' } } }];
    expect((await us.ask('PUT txn?dc=eu-1', deletion)).text).toContain('denied by region');
    expect(await eu1.ok('GET health/service/payments?passing')).toHaveLength(1);
    expect(await eu1.ok(`GET session/info/${holder}`)).toHaveLength(1);

    await us.ok('PUT catalog/deregister', { Datacenter, Node: 'host', ServiceID: 'web-open' });
    await us.ok(`PUT session/destroy/${other}?dc=eu-1`);
    await us.ok('PUT catalog/deregister', { Datacenter, Node: 'idle' });
    await eu2.ok(`PUT session/destroy/${holder}?dc=eu-1`);
    await eu2.ok('PUT catalog/deregister', { Datacenter, Node: 'host' });
  }));
