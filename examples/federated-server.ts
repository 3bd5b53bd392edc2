import { startFederatedServer } from '@konsul/federation-router';
import { defineMethod } from '@konsul/rpc';
import { z } from 'zod';

const deploy = defineMethod({
  name: 'deploy',
  request: z.object({ version: z.string() }),
  response: z.string(),
});

const start = (datacenter: string, peers: Record<string, string[]>) =>
  startFederatedServer({
    datacenter,
    name: 'a',
    bind: { host: '127.0.0.1', port: 0 },
    peers,
    methods: [deploy.handle(({ version }) => `${datacenter} runs ${version}`)],
  });

// Both servers close at the end of the program. Lima never starts.
await using oslo = await start('oslo', { berlin: [] });
await using berlin = await start('berlin', { oslo: [], lima: [] });
await berlin.areas.get('oslo')?.join([`127.0.0.1:${oslo.endpoint.port}`]);

const answer = await berlin.call('oslo', deploy, { version: 'v1' }, { timeoutMs: 5000 });
if (answer !== 'oslo runs v1') throw new Error('oslo must answer');

for (const result of await berlin.callAll(deploy, { version: 'v2' })) {
  if (result.status === 'fulfilled') console.log(result.value);
  else console.log(`${result.datacenter} failed: ${result.reason.code}`);
}
