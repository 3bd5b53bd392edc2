import { moduleVersion } from '../../harness/go-module.mjs';
import { measureDns, unboundVersion } from './dns.mjs';
import { measureBesideEtcd } from './etcd.mjs';
import { measureClient, measureServer, measureToken } from './reads.mjs';
import { measureWatches } from './watches.mjs';

/** The rows of the bench `agent`, by the names that `--rows` accepts; see `runRows`. */
export const ROWS = {
  etcd: {
    peer: () => `etcd ${moduleVersion('etcd', 'go.etcd.io/etcd/server/v3')}`,
    measure: measureBesideEtcd,
  },
  dns: { peer: () => `unbound ${unboundVersion()}`, measure: measureDns },
  server: { peer: () => 'bare `node:http`', measure: measureServer },
  token: { peer: () => 'bare `node:http`', measure: measureToken },
  client: { peer: () => 'default read at the leader', measure: measureClient },
  watches: { peer: () => '', measure: measureWatches },
};
