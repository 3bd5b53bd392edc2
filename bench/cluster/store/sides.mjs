// Starts the two sides of the bench `store`.
import { startOurs, startRedis } from '../sides.mjs';
import { writeTlsFiles } from '../tls-files.mjs';

export const DURABLE = { appendonly: 'yes', appendfsync: 'always' };

export function startStore(options, more = {}) {
  return startOurs(options, './store/member.mjs', more);
}

export async function startDurableRedis(options) {
  const tls = await writeTlsFiles(options.directory);
  return startRedis({ ...options, tls }, './store/redis-client.mjs', DURABLE);
}
