import { bind, type ServerModule, type ServerParts } from '../../../../cluster/server-module.js';
import { keyringOperate } from '../endpoints.js';
import { operateKeyring } from './operate-keyring.js';

/** Lists and changes the keys of all gossip pools that this server reaches. */
export function keyringServer({ context, lan, segments, wan }: ServerParts): ServerModule {
  const pools = { datacenter: context.config.datacenter, lan, segments, wan };
  return { answers: [bind(keyringOperate, (request) => operateKeyring(pools, request))] };
}
