// A server of a Raft group, controlled over stdin and stdout. Its peers speak the same protocol.
//
// `<command> '{"id":0,"addrs":["127.0.0.1:24100",...],"dir":"...","store":"disk"}'` starts one
// server of a Raft group. `store` is `disk` (an entry counts only once it is durable) or `mem`;
// Konsul's program also accepts `loop`, which is `disk` with `waitsForSmallWrites`.
// `"snapshots":true` enables snapshots with their default settings; otherwise the server takes
// none. Server 0 bootstraps the group unless it already has a log. The bench and the process send
// each other one JSON object per line:
//
// out: {"ev":"up","id":0} when it listens
// out: {"ev":"leader","is":true,"id":0} when it leads, and false when it stops leading
// in:  {"cmd":"load","conc":16,"secs":2,"size":256}
// out: {"ev":"load","rate":..,"p50":..,"p99":..,"max":..,"errs":0}, latencies in ms
// in:  {"cmd":"trickle","conc":8,"size":256,"pauseMs":2}
// out: While the server leads, callers write with a pause after each write. It sends
//      {"ev":"committed","id":0} for the first committed write of each term as leader, and then
//      twice a second
// in:  {"cmd":"applied"}
// out: {"ev":"applied","index":123}
// in:  {"cmd":"cpu"}
// out: {"ev":"cpu","cpu":1.25,"rss":80}, seconds since the start, and MB
// in:  {"cmd":"stop"}
// out: nothing; it exits
import { join } from 'node:path';
import {
  createFileSnapshotStore,
  createMemoryLogStore,
  createMemorySnapshotStore,
  createRaft,
  createStreamRaftTransport,
  createWalLogStore,
} from '@konsul/raft';
import { createNodeDisk, createTcpTransport, parseEndpoint } from '@konsul/runtime/internal';
import { emit, serveCommands, startArgument } from '../../test/support/load/commands.mjs';
import { runLoad } from '../harness/load.mjs';

const { id, addrs, dir, store, snapshots = false } = startArgument();
const nodeId = String(id);
const address = addrs[id];
const bind = parseEndpoint(address, 0);
if (bind === undefined) throw new Error(`${address} is no address`);
const clusterId = 'bench';
const isDurable = store !== 'mem';
const disk = createNodeDisk({ waitsForSmallWrites: store === 'loop' });

let appliedCount = 0;
const stateMachine = {
  apply: (entries) => entries.map(() => ++appliedCount),
  snapshot: () => ({ data: [new Uint8Array(8)] }),
  restore: () => Promise.resolve(),
};

const raft = createRaft({
  id: nodeId,
  address,
  stateMachine,
  logStore: isDurable
    ? createWalLogStore({ directory: join(dir, 'log'), clusterId, nodeId, disk })
    : createMemoryLogStore(),
  snapshotStore: isDurable
    ? createFileSnapshotStore({ directory: join(dir, 'snapshots'), clusterId, nodeId, disk })
    : createMemorySnapshotStore(),
  transport: createStreamRaftTransport({
    streams: createTcpTransport(bind),
    nodeId,
    address,
    clusterId,
  }),
  // Turn snapshots off in runs that measure only the log, as the other implementations do.
  config: snapshots ? {} : { snapshotThresholdEntries: 0 },
});

let isLeader = false;
raft.on('role-changed', ({ role }) => {
  isLeader = role === 'leader';
  emit({ ev: 'leader', is: isLeader, id });
});
raft.on('fault', (error) => emit({ ev: 'fault', id, error: String(error) }));

if (id === 0) {
  const voters = addrs.map((voter, index) => ({ id: String(index), address: voter }));
  await raft.bootstrap({ voters, votersOutgoing: [], learners: [] }).catch((error) => {
    if (error.code !== 'ALREADY_BOOTSTRAPPED') throw error;
  });
}
await raft.start();
emit({ ev: 'up', id });

const LOG_INTERVAL_MS = 500;

/**
 * Writes while this server is the leader, with a pause after each write. Reports the first
 * committed write, and after that one commit every half second.
 */
function trickle({ conc, size, pauseMs }) {
  const command = new Uint8Array(size);
  let loggedAtMs = Number.NEGATIVE_INFINITY;
  const write = async () => {
    const isCommitted =
      isLeader &&
      (await raft.propose(command).then(
        () => true,
        () => false,
      ));
    const nowMs = performance.now();
    if (!isLeader) loggedAtMs = Number.NEGATIVE_INFINITY;
    else if (isCommitted && nowMs - loggedAtMs >= LOG_INTERVAL_MS) {
      loggedAtMs = nowMs;
      emit({ ev: 'committed', id });
    }
    setTimeout(write, pauseMs);
  };
  for (let caller = 0; caller < conc; caller += 1) void write();
}

serveCommands({
  async load({ conc, secs, size }) {
    const command = new Uint8Array(size);
    const operation = () => raft.propose(command);
    const result = await runLoad({ operation, callerCount: conc, durationMs: secs * 1_000 });
    emit({ ev: 'load', conc, ...result });
  },
  trickle,
  applied: () => emit({ ev: 'applied', index: raft.status().appliedIndex }),
});
