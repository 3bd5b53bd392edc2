import { expect, test } from 'vitest';
import { fleetOfThisFile } from './fleet.js';

const fleet = await fleetOfThisFile(127);
const NUMBERS = Array.from({ length: 20 }, (_, at) => at + 10);
// Twenty agents share one event loop, so they probe each other at the usual pace.
const usual = { gossip_lan: {} };

test('twenty machines are rebuilt under their names with no operator', async () => {
  await fleet.init('-datacenter=dc1 -services=web,api');
  await fleet.server('server-1', 1, usual);
  const build = async (service: string, placeOf: (number: number) => number) => {
    const settings = { ...usual, services: [{ name: service }] };
    const agents = await Promise.all(
      NUMBERS.map((number) => fleet.start(`app-${number}`, placeOf(number), settings)),
    );
    for (const number of NUMBERS) await fleet.hasNode(`app-${number}`, placeOf(number), [service]);
    return agents;
  };
  const first = await build('web', (number) => number);
  const tokens = await Promise.all(first.map(({ token }) => token()));
  // Every fourth leaves, the others fail, and half of all come back at another address.
  await Promise.all(first.map(({ agent }, at) => (at % 4 === 0 ? agent.leave() : agent.stop())));
  await build('api', (number) => number + 100 * (number % 2));
  for (const token of tokens)
    expect((await fleet.http('GET /v1/acl/token/self', { token })).status).toBe(403);
  expect(await fleet.call('GET /v1/operator/machines')).toHaveLength(NUMBERS.length + 1);
}, 240_000);
