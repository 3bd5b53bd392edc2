import { once } from 'node:events';
import { startTestAgent } from '@konsul/agent/testing';
import { connectService, serveAs } from '@konsul/mesh';

// An agent on this machine; it issues the certificates.
const host = '127.0.0.1';
const running = await startTestAgent();
const agent = running.address;

// The service "db" answers callers with their identity.
const db = await serveAs('db', {
  ...{ agent, host },
  onConnection: (socket, { uri }) => void socket.end(`hello ${uri.split('/').at(-1)}`),
});

// The service "web" calls it: one line, with certificates on both sides.
const socket = await connectService('db', { as: 'web', agent });
const [answer] = await once(socket.setEncoding('utf8'), 'data');
console.log(answer);
if (answer !== 'hello web') throw new Error('the caller must be known');

// An intention denies calls from web to db. The next connection ends without an answer.
const rule = 'source=web&destination=db';
await fetch(`${agent}/v1/connect/intentions/exact?${rule}`, {
  method: 'PUT',
  body: JSON.stringify({ Action: 'deny' }),
});
const refused = await connectService('db', { as: 'web', agent });
refused.resume();
await once(refused, 'close');
console.log(`bytes after the intention: ${refused.bytesRead}`);

await db.stop();
await running.stop();
