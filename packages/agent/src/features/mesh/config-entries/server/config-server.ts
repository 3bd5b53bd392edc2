import type { ServerModule, ServerParts } from '../../../../cluster/server-module.js';
import { globalLogOf } from '../../../global/federation/server/federation-server.js';
import { FirstEntries } from './first-entries.js';

/**
 * The part of config entries that runs only on servers: writes the entries of
 * `config_entries.bootstrap`.
 */
export function configServer(server: ServerParts): ServerModule {
  const entries = new FirstEntries({ ...server.context, ...globalLogOf(server) });
  return {
    begin: () => entries.begin(),
    end: () => entries.end(),
    stop: () => entries.stop(),
  };
}
