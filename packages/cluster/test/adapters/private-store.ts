import { once } from 'node:events';
import { afterAll, beforeEach, onTestFinished } from 'vitest';
import { silentLogger, startPrivateCluster } from '../../src/index.js';

export const HOUR_MS = 3_600_000;

/** Each test has a map of its own. */
export const newName = () => crypto.randomUUID();

/** A real store for all tests of a file, and the warnings of the running test. */
export async function privateStore() {
  const warnings = [];
  const warn = (message, fields) => warnings.push({ message, ...fields });
  const cluster = await startPrivateCluster({ logger: { ...silentLogger, warn } });
  afterAll(() => cluster.close());
  beforeEach(() => void warnings.splice(0));
  return { store: await cluster.openStore({ directory: 'data', expect: 1 }), warnings };
}

/** Serves an application of Express until the test ends, and gives its `fetch`. */
export async function serve(app) {
  const server = app.listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  return (path, options?) => fetch(`http://127.0.0.1:${server.address().port}${path}`, options);
}
