import { expect, test } from 'vitest';
import { simulateFederation } from '../../src/testing/index.js';

const SERVER = 'dc1-server1';

/** Crashes all servers just after two writes, starts one, and reads there at once. */
async function readAfterCrash(serverCount: number, idleMs: number) {
  const federation = await simulateFederation({ seed: 1, datacenters: ['dc1'], serverCount });
  const { world, agent, sleep, namesIn } = federation;
  const read = (mode: string) => agent(SERVER).request('GET', `/v1/kv/key?raw&${mode}`);
  return await federation.run(async () => {
    await sleep(idleMs);
    for (const body of ['old', 'new']) await agent(SERVER).request('PUT', '/v1/kv/key', { body });
    await sleep(100);
    for (const name of namesIn('dc1')) world.crash(name);
    await sleep(600);
    world.restart(SERVER);
    while (agent(SERVER).running === undefined) await sleep(5);
    const [stale, bounded, node] = await Promise.all([
      read('stale'),
      read('max_stale=10s'),
      agent(SERVER).resolve(`${SERVER}.node.consul`),
    ]);
    return { stale, bounded, node };
  });
}

test.each([
  [1, { status: 200, text: 'new' }],
  [3, { status: 500 }],
])(
  'one of %i servers that has lost a change in a crash answers only stale reads without a limit',
  async (serverCount, expected) => {
    const { stale, bounded, node } = await readAfterCrash(serverCount, 0);
    expect(stale).toMatchObject({ status: 200, text: 'old' });
    expect(Number(stale.headers['x-consul-lastcontact'])).toBeGreaterThan(700);
    expect(node.answers).toHaveLength(1);
    expect(bounded).toMatchObject(expected);
  },
);

// A server first stores the time of its contact 5 s after its start.
test('a server that has stored an earlier contact answers within a limit without a leader', async () => {
  const { bounded } = await readAfterCrash(3, 6000);
  expect(bounded.text).toBe('old');
  expect(Number(bounded.headers['x-consul-lastcontact'])).toBeGreaterThan(700);
});
