// The rows of the table in docs/speed.md: how each is measured, and why it can miss its target.
import { moduleVersion } from '../../harness/go-module.mjs';
import { measureCommand, measureRestart } from '../start.mjs';
import { measureDns, unboundVersion } from './dns.mjs';
import { measureBesideEtcd } from './etcd.mjs';
import { measureClient, measureServer, measureToken } from './reads.mjs';
import { measureWatches } from './watches.mjs';

/**
 * The rows of the speed table, by the names that `--rows` accepts. A row's `measure` resolves with
 * its lines. A line may have a target, either for the ratio to the peer (`ratioMax`, `ratioMin`) or
 * for our own figure (`max`, `min`). If a line misses its target, the page shows the row's
 * `missedBecause` as the explanation. These explanations are based on CPU profiles, so profile
 * again when you change the code that a row measures.
 */
export const ROWS = {
  server: {
    title: 'read at a server',
    peer: () => 'bare `node:http`',
    measure: measureServer,
    method:
      'One server with a disk. The peer is a Node program that looks up the same headers and body in a map. With writes, every hundredth request changes a key or service that is being read, and the cost of these writes is included.',
    missedBecause:
      'Most of the cost of a cached answer is kernel time, as in the bare Node HTTP server. Writes add to the cost: each goes through Raft and the disk, and the next read must compute the changed answer again. A write and that read together cost as much as dozens of cached answers.',
  },
  token: {
    title: 'read with a token',
    peer: () => 'bare `node:http`',
    measure: measureToken,
    method:
      'Like a read at a server, but access control denies by default, and each request carries a token with one policy.',
    missedBecause:
      'No single function dominates the CPU profile. Sending responses takes 30 % and the JavaScript of Node 27 %. The code of the agent takes a third: finding the cached answer, the writes, and computing changed answers again. No function that checks ACL rights is among the most expensive ones.',
  },
  client: {
    title: 'read at a client agent',
    peer: () => 'default read at the leader',
    measure: measureClient,
    method:
      'Three servers and a client agent. Reads at the client agent are compared with reads at the leader; both figures count the CPU time of all four agents. Every hundredth request is a write, which goes to the same agent as the reads.',
    missedBecause:
      'A client agent sends the same cached bytes as the leader, so at best it is as cheap as the leader. For default reads it must also ask the leader whether its cached answers are unchanged, and each write and each read of a changed answer passes through a second agent. In the CPU profile of the client agent only sending stands out: it takes a sixth of the time.',
  },
  etcd: {
    title: 'key-value store',
    peer: () => `etcd ${moduleVersion('etcd', 'go.etcd.io/etcd/server/v3')}`,
    measure: measureBesideEtcd,
    method:
      'One server and one member of etcd, each with a disk. A Go program calls etcd over gRPC, with one connection for each caller. Konsul and etcd each read with their default consistency. Rates also depend on the load generators, which share the CPUs with the servers.',
    missedBecause:
      "A get costs little more than Node's own handling of HTTP, which is its lower bound, and the agent answers on one core while etcd uses all. No single function dominates the CPU profile of puts: the largest costs are sending and the disk, then garbage collection, the abort signal of each request, and many small steps from the HTTP handler to Raft.",
  },
  dns: {
    title: 'DNS',
    peer: () => `unbound ${unboundVersion()}`,
    measure: measureDns,
    method:
      'One server, and unbound with one thread and the same names as local data. dnsperf keeps 64 UDP queries in flight. There are no writes, since unbound accepts none. Konsul sends three of the five instances, and for SRV their addresses; unbound sends all five, without addresses.',
    missedBecause:
      'Node makes one system call and one call into JavaScript for each datagram, and that is about half of the CPU time. unbound needs less time for a whole answer than Node needs for these two calls alone. The rest is checks, metrics, and shuffling the records of responses.',
  },
  watches: {
    title: 'blocking queries',
    peer: () => '',
    measure: measureWatches,
    method:
      'One server. Each watch has a connection, and waits for the health of one service. 100 registrations per second change the services in turn. The delay until a watch wakes counts from the moment at which the registration was due to be sent, so it includes the durable write.',
    missedBecause:
      "No single function dominates the CPU profile: a quarter is the kernel's sending, and most of the rest is Node's handling of the next request of each watcher. The agent and the load generator need about one core together. If they get less, wake-ups queue up, and a watcher gets several changes in one response.",
  },
  restart: {
    title: 'restart',
    peer: () => '',
    async measure({ port }) {
      const { afterStop, afterKill } = await measureRestart({ port });
      return [
        { measure: 'after a clean stop', unit: 's', ours: afterStop.rightReadS, max: 3 },
        { measure: 'after SIGKILL', unit: 's', ours: afterKill.rightReadS, max: 3 },
      ];
    },
    method:
      'One server with 100,000 instances that have a check each. The time runs from the start of the process until a default read lists the instances that were written last.',
    missedBecause:
      'The snapshot has 210,000 nodes, instances and checks. A fifth of the time to load it is garbage collection, a fifth is inserting them into the index trees, and the rest is decoding and hashing. After SIGKILL, the log since the last snapshot is replayed, too.',
  },
  command: {
    title: 'command',
    peer: () => '`node -e 0`',
    async measure({ port }) {
      const { commandMs: ours, nodeMs: peer } = await measureCommand({ port });
      return [{ measure: '`konsul kv get`', unit: 'ms', ours, peer, ratioMax: 1.3 }];
    },
    method:
      'The median time from the start of a process to its end. The Konsul command and an empty Node program take turns.',
    missedBecause:
      'Node must load its modules for streams and HTTP before any request can be sent, which `node -e 0` does not. The rest of the time is spent in the code of the Konsul command.',
  },
};
