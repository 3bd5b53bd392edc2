import { createServer } from 'node:http';
import { setInterval } from 'node:timers/promises';
import { createClient } from '@konsul/client';
import { useServiceNames } from '@konsul/discovery/fetch';
import { z } from 'zod';

useServiceNames();
await using konsul = createClient();
for (const name of ['SIGINT', 'SIGTERM']) process.once(name, () => konsul.close());
const greeting = await konsul.kv.live('orders/greeting', z.string().default('hello'));
await using server = createServer((_, response) => response.end(`${greeting.value}\n`)).listen(0);
await konsul.register({ name: 'orders', server, ttl: '10s' });
await konsul.lead('orders/leader', async ({ signal, fencingToken }) => {
  console.log(`leading with token ${fencingToken}`);
  signal.onabort = () => console.log(`not leading with token ${fencingToken}`);
  const bill = { method: 'POST', body: `${fencingToken}`, signal };
  for await (const url of setInterval(1000, 'http://billing.service.global.consul/', { signal })) {
    await fetch(url, bill).catch((error) => console.log(`no bill: ${error.cause ?? error}`));
  }
});
