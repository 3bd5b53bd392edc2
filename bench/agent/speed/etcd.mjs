// Measures the row of the speed table that compares gets and puts with a single etcd member.
import { goModulePeer } from '../../harness/go-module.mjs';
import { JsonLinesProcess } from '../../harness/json-lines-process.mjs';
import { READS, VALUE_BYTES, withData } from './data.mjs';
import { CALLER_COUNT, httpLoad, inTurns } from './sides.mjs';

const PEER_PORT_OFFSET = 91;
/** Puts come first, so that gets find their keys. */
const CALLS = [
  { op: 'put', writeEvery: 1 },
  { op: 'get', writeEvery: Infinity },
];

export function measureBesideEtcd(options) {
  const command = goModulePeer('etcd');
  if (command === undefined) throw new Error('etcd could not be built; this row needs Go');
  const [members, listen] = [0, 1].map((at) => `127.0.0.1:${options.port + PEER_PORT_OFFSET + at}`);
  return withData(options, {}, async (cluster, directory) => {
    const start = { id: 0, addrs: [members], dir: `${directory}/etcd`, listen };
    const member = new JsonLinesProcess(command, start);
    const clients = new JsonLinesProcess(command, { target: listen });
    try {
      await member.find(({ ev, is }) => ev === 'leader' && is);
      const lines = [];
      for (const { op, writeEvery } of CALLS) {
        const load = httpLoad(cluster.http(0), { ...READS.key, writeEvery });
        const ours = { load, cpuS: () => cluster.use().cpuS };
        const of = await inTurns({ ours, peer: etcdSide(member, clients, op) }, options);
        const both = (figure) => ({ ours: of('ours')[figure], peer: of('peer')[figure] });
        lines.push({ measure: `${op}, rate`, unit: 'per second', ...both('rate') });
        lines.push({ measure: `${op}, CPU`, unit: 'µs', ...both('cpuUs') });
      }
      return lines;
    } finally {
      await Promise.all([clients.stop(), member.stop()]);
    }
  });
}

function etcdSide(member, clients, op) {
  let cpuS = 0;
  const usedS = async () => (await member.ask({ cmd: 'cpu' })).cpu;
  return {
    cpuS: () => cpuS,
    async load(secs) {
      const beforeS = await usedS();
      const asked = { cmd: 'load', op, conc: CALLER_COUNT, secs, size: VALUE_BYTES };
      const { count, errs } = await clients.ask(asked);
      if (errs > 0) throw new Error(`etcd refused ${errs} calls`);
      cpuS += (await usedS()) - beforeS;
      return count;
    },
  };
}
