import {
  createConnectionPool,
  createPortListener,
  createRpcServer,
  defineMethod,
} from '@konsul/rpc';
import { z } from 'zod';

const add = defineMethod({ name: 'add', request: z.array(z.number()), response: z.number() });
const methods = [add.handle((numbers) => numbers.reduce((sum, n) => sum + n, 0))];

const identity = { nodeName: 'alpha' };
await using listener = createPortListener({ host: '127.0.0.1', port: 0, identity });
listener.handle({ protocol: 'rpc' }, createRpcServer({ methods }).accept);
await using pool = createConnectionPool({ identity });

const sum = await pool.call(await listener.listen(), add, [1, 2, 3], { timeoutMs: 5000 });
if (sum !== 6) throw new Error(`the sum is ${sum}`);
