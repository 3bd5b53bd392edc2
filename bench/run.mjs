// Runs the bench with the given name and passes on the other arguments; see README.md.
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const benches = {
  raft: 'raft/run.mjs',
  'raft-failover': 'raft/failover.mjs',
  'raft-memory': 'raft/memory.mjs',
  swim: 'swim/run.mjs',
  anomalies: 'swim/anomalies.mjs',
  cluster: 'cluster/run.mjs',
  store: 'cluster/store/run.mjs',
  service: 'cluster/service/run.mjs',
  ring: 'ring/run.mjs',
  traffic: 'traffic/run.mjs',
  sidecars: 'traffic/sidecars.mjs',
  agent: 'agent/speed.mjs',
  consul: 'agent/consul.mjs',
  routes: 'routes/run.mjs',
  agentless: 'agent/agentless.mjs',
  calls: 'agent/calls.mjs',
  global: 'agent/global.mjs',
  links: 'links/run.mjs',
  tokens: 'links/tokens.mjs',
  hub: 'links/hub-load.mjs',
  fleet: 'fleet/run.mjs',
  machines: 'machines/agents.mjs',
  follower: 'machines/follower.mjs',
  scale: 'scale/run.mjs',
  catalogue: 'catalogue/run.mjs',
};

const [name = ''] = process.argv.splice(2, 1);
const file = benches[name];
const isBuilt = existsSync(fileURLToPath(import.meta.resolve('@konsul/raft')));
if (file === undefined || !isBuilt) {
  console.error(
    isBuilt
      ? `there is no bench "${name}"; there are ${Object.keys(benches).join(', ')}`
      : 'the packages are not built; run `npm run build` first',
  );
  process.exit(1);
}
const url = new URL(file, import.meta.url);
// A bench may start itself again, in a network of its own.
process.argv[1] = fileURLToPath(url);
await import(url.href);
