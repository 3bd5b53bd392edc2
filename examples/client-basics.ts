import { startTestAgent } from '@konsul/agent/testing';
import { createClient, isApiError } from '@konsul/client';

const agent = await startTestAgent();
const konsul = createClient({ agent: agent.address });

// The name of a route gives the types of its parameters, its body and its answer.
await konsul.register({ name: 'orders', port: 8080 });
const params = { name: 'orders' };
for await (const entries of konsul.watch('GET /v1/health/service/*name', { params })) {
  if (entries?.[0] === undefined) continue;
  console.log(`orders listens on port ${entries[0].Service.Port}`);
  break;
}

await konsul.lead('orders/leader', async ({ signal, fencingToken }) => {
  await konsul.kv.put('orders/last-run', `${fencingToken}`, { signal });
});
console.log(`the leader had token ${(await konsul.kv.get('orders/last-run'))?.text}`);

await konsul.call('PUT /v1/session/renew/*id', { params: { id: 'none' } }).catch((error) => {
  if (!isApiError(error)) throw error;
  console.log(`the agent answers ${error.status} with the code ${error.code}`);
});

await konsul.close();
await agent.stop();
