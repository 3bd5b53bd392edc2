import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { createClient } from '@konsul/client';

let highest = 0;
const server = createServer(async (request, response) => {
  const token = Number(await text(request).catch(() => 0));
  if (token > highest) console.log(`billing follows token ${token}`);
  if (token >= highest) highest = token;
  else console.log(`billing refuses token ${token}`);
  response.writeHead(token === highest ? 200 : 409).end();
}).listen(0);
await createClient().register({ name: 'billing', server });
