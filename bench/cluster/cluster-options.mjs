import { silentLogger } from '@konsul/cluster';

/** The options of every member of the bench. Without `peers`, a member listens on loopback. */
export function clusterOptions(port) {
  return {
    name: `bench ${port}`,
    secret: 'only for this bench, on loopback',
    port,
    codec: /** @type {const} */ ('typed'),
    logger: silentLogger,
  };
}
