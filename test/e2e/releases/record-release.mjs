// Records the files that a release writes, as fixtures that every later release must open:
//   node test/e2e/releases/record-release.mjs COMMIT NAME [PART...]
// COMMIT is the release, which is built first. NAME is the folder in `test/fixtures` of the packages
// that own the formats, and in `examples/fixtures`. Without parts (agent, raft, serf, port,
// federation, failover, cluster, store, programs, surface) all are recorded. The present recordings are
//   fb859ea   release-0.0, which has no federations
//   63a8915a  release-0.1
//   5c0f5d65  release-0.1-format-3
//   3eae0e35  release-0.1-format-4, the first with the parts `failover` and `surface`
//   d55848c4  release-0.3
//   16e6b6534 release-0.4, the first with the part `cluster`
//   1e291d2a1 release-0.5, the first with the part `store`
//   65c80cf13 release-0.6, the first with the store's version 2
//   b2f7e1072 release-0.7, the first with log format 8
//   5472c7df8 release-0.8, the first with log format 9
//   9093f7baa release-0.9, the first with log format 10
//   c810ebf02 release-0.10
//   1163f5f9e release-0.11
import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { builtRelease } from '../../support/processes/build-release.mjs';
import { ip, isInOwnNetwork } from '../../support/processes/separate-network.mjs';
import { recordAgents } from './record-agents.mjs';
import { recordCluster } from './record-cluster.mjs';
import { recordFailover } from './record-failover.mjs';
import { recordFederation } from './record-federation.mjs';
import { recordPort } from './record-port.mjs';
import { recordPrograms } from './record-programs.mjs';
import { recordRaft } from './record-raft.mjs';
import { recordSerf } from './record-serf.mjs';
import { recordStore } from './record-store.mjs';
import { recordSurface } from './record-surface.mjs';

const recorders = {
  agent: recordAgents,
  raft: recordRaft,
  serf: recordSerf,
  port: recordPort,
  federation: recordFederation,
  failover: recordFailover,
  cluster: recordCluster,
  store: recordStore,
  programs: recordPrograms,
  surface: recordSurface,
};
const [, , revision, name, ...parts] = process.argv.filter((word) => !word.startsWith('--'));

if (revision === undefined || !/^release-[\w.-]+$/.test(name ?? '')) {
  console.error('usage: node test/e2e/releases/record-release.mjs COMMIT release-NUMBER [PART...]');
  process.exit(1);
}
const checkout = await builtRelease(revision, console.log);
// The recorded checks name other machines, and their probes must not leave this one.
if (!isInOwnNetwork()) process.exit(process.exitCode ?? 1);
ip('link set lo up');
const directory = await mkdtemp(join(tmpdir(), 'konsul-record-'));
try {
  for (const part of parts.length === 0 ? Object.keys(recorders) : parts) {
    console.log(`recording ${part} ...`);
    await mkdir(join(directory, part));
    await recorders[part]({ checkout, name, directory: join(directory, part) });
  }
} finally {
  await rm(directory, { recursive: true });
}
process.exit(0);
