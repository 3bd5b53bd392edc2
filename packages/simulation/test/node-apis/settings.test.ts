import crypto from 'node:crypto';
import dns from 'node:dns';
import { once } from 'node:events';
import http from 'node:http';
import net from 'node:net';
import { expect, it } from 'vitest';
import { lookupOf } from './conformance/support.js';
import { inNode, openWorld } from './open-world.js';

it('the defaults of node:net and node:dns belong to the node that sets them', async () => {
  const read = (): unknown[] => [dns.getDefaultResultOrder(), net.getDefaultAutoSelectFamily()];
  const before = read();
  const world = openWorld();
  world.addNode('c', () => undefined, { address: 'fd00::1' });
  world.dns.set('both', ['c', 'b']);
  world.runIn('b', () => net.createServer().listen(1));
  world.runIn('a', () => {
    dns.setDefaultResultOrder('ipv4first');
    net.setDefaultAutoSelectFamily(false);
  });
  const observe = async (): Promise<unknown[]> => {
    const socket = net.connect({ host: 'x', port: 1, lookup: lookupOf('10.0.0.1', '10.0.0.2') });
    const outcome = await once(socket, 'connect').catch(({ code }) => code);
    return [...read(), (await dns.promises.lookup('both')).address, outcome];
  };
  expect(await inNode(world, 'a', observe)).toEqual([
    'ipv4first',
    false,
    '10.0.0.2',
    'ECONNREFUSED',
  ]);
  expect(await inNode(world, 'b', observe)).toEqual([...before, 'fd00::1', []]);
  expect(read()).toEqual(before);
});

it('a resolver cancels its open queries', async () => {
  const outcome = inNode(openWorld(), 'a', () => {
    const resolver = new dns.promises.Resolver();
    const answer = resolver.resolve4('b');
    resolver.cancel();
    return answer;
  });
  await expect(outcome).rejects.toMatchObject({ code: 'ECANCELLED' });
});

it.each(['pseudoRandomBytes', 'prng', 'rng', 'randomUUIDv7'].filter((name) => name in crypto))(
  'crypto.%s follows the seed',
  (name) => {
    const argument = name === 'randomUUIDv7' ? undefined : 8;
    const draw = (): unknown => openWorld().runIn('a', () => Reflect.get(crypto, name)(argument));
    expect(draw()).toEqual(draw());
  },
);

it('fetch fails at an upgrade that it has not asked for', async () => {
  const world = openWorld();
  const headers = { connection: 'upgrade', upgrade: 'x' };
  world.runIn('b', () =>
    http.createServer((_, response) => response.writeHead(101, headers).end()).listen(80),
  );
  await expect(inNode(world, 'a', () => fetch('http://b'))).rejects.toMatchObject({
    cause: { code: 'UND_ERR_SOCKET' },
  });
});
