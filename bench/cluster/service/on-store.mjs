// One process of the service on the store: with default options, or tuned.
import { startCluster } from '@konsul/cluster';
import { keyvStore } from '@konsul/cluster/keyv';
import { rateLimitStore } from '@konsul/cluster/rate-limit';
import { sessionStore } from '@konsul/cluster/session';
import session from 'express-session';
import { startArgument } from '../../../test/support/load/commands.mjs';
import { clusterOptions } from '../cluster-options.mjs';
import { serve } from './app.mjs';

const { port, directory, isTuned } = startArgument();
const cluster = await startCluster(clusterOptions(port));
const store = await cluster.openStore({ directory, expect: 3 });
await store.map('any').get('any', { timeoutMs: 120_000 });

/** The single caller sends some 100,000 requests in a window, and each of the many a few. */
const excessOf = (callerCount) => (callerCount === 1 ? 1_000 : 5);

await serve({
  sessions: sessionStore(store, { Store: session.Store }),
  pages: keyvStore(store, { name: 'keyv', bytesMax: Infinity, maxAgeMs: isTuned ? 1_000 : 0 }),
  limits: (name, callerCount) =>
    rateLimitStore(store, isTuned ? { name, excessPerProcess: excessOf(callerCount) } : { name }),
});
