import {
  createConnectionPool,
  createPortListener,
  createRpcServer,
  defineMethod,
} from '@konsul/rpc';
import { z } from 'zod';

// The server and its callers share this definition.
const add = defineMethod({ name: 'add', request: z.array(z.number()), response: z.number() });

// The server. Its port can carry other protocols, too; `rpc` is the one for calls.
const methods = [add.handle((numbers) => numbers.reduce((sum, n) => sum + n, 0))];
const identity = { nodeName: 'server' };
await using listener = createPortListener({ host: '127.0.0.1', port: 0, identity });
listener.handle({ protocol: 'rpc' }, createRpcServer({ methods }).accept);
const server = await listener.listen();

// The caller. Its pool connects at the first call, and later calls share that connection.
await using pool = createConnectionPool({ identity: { nodeName: 'caller' } });
const sum = await pool.call(server, add, [1, 2, 3], { timeoutMs: 5000 });
if (sum !== 6) throw new Error('the sum must be 6');
console.log(`the sum is ${sum}`);
