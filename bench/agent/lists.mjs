// Measures how reading long lists affects writes and leadership of three servers; see ../README.md.
import { once } from 'node:events';
import { get } from 'node:http';
import { ownAgentCommand, withCluster } from '../../test-support/load/agent-cluster.mjs';
import { HttpConnection, requestJson } from '../../test-support/load/http-connection.mjs';
import { readOptions } from '../../test-support/load/options.mjs';
import { withDirectory } from '../../test-support/load/paths.mjs';
import { runLoad } from '../harness/load.mjs';
import { compare, sidesWithPeer } from '../harness/series.mjs';

const options = readOptions({
  runs: 1,
  secs: 15,
  readers: 8,
  keys: 100_000,
  bytes: 256,
  port: 27_700,
});

const WRITER_COUNT = 64;
const value = Buffer.alloc(options.bytes, 'x');

/**
 * Reads a list and discards it.
 *
 * @returns its number of bytes.
 */
async function readList(endpoint) {
  const request = get({ ...endpoint, path: '/v1/kv/app?recurse', agent: false });
  const [response] = await once(request, 'response');
  let byteCount = 0;
  for await (const chunk of response) byteCount += chunk.length;
  if (response.statusCode !== 200) throw new Error(`status ${response.statusCode}`);
  return byteCount;
}

async function termOf(cluster) {
  const terms = await Promise.all(
    cluster.numbers.map(async (number) => {
      const { Stats } = await requestJson(cluster.http(number), 'GET', '/v1/agent/self');
      return Number(Stats.raft.term);
    }),
  );
  return Math.max(...terms);
}

/**
 * The latencies of one writer, and the number of term changes, while `readerCount` readers read
 * lists from the agent `number`.
 */
async function measureWrites(cluster, { leader, number, readerCount }) {
  const connection = new HttpConnection(cluster.http(leader));
  const durationMs = options.secs * 1_000;
  const put = async () => {
    const { status } = await connection.request('PUT', '/v1/kv/other', value);
    if (status !== 200) throw new Error(`status ${status}`);
  };
  const before = await termOf(cluster);
  const lists = runLoad({
    operation: () => readList(cluster.http(number)),
    callerCount: readerCount,
    durationMs,
  });
  const writes = await runLoad({ operation: put, callerCount: 1, durationMs });
  const listed = await lists;
  connection.close();
  return {
    elections: (await termOf(cluster)) - before,
    'put p50 ms': writes.p50,
    'put p99 ms': writes.p99,
    'put max ms': writes.max,
    'failed puts': writes.errs,
    ...(readerCount === 0
      ? {}
      : { 'lists/s': listed.rate, 'list p50 ms': listed.p50, 'failed lists': listed.errs }),
  };
}

async function measureCluster(cluster) {
  const leader = await cluster.leader(0);
  const follower = cluster.numbers.find((number) => number !== leader);
  const connections = Array.from(
    { length: WRITER_COUNT },
    () => new HttpConnection(cluster.http(leader)),
  );
  await Promise.all(
    connections.map(async (connection, first) => {
      for (let key = first; key < options.keys; key += WRITER_COUNT) {
        await connection.request('PUT', `/v1/kv/app/k${key}`, value);
      }
      connection.close();
    }),
  );
  const readerCount = options.readers;
  return {
    'no lists': await measureWrites(cluster, { leader, number: leader, readerCount: 0 }),
    'lists at the leader': await measureWrites(cluster, { leader, number: leader, readerCount }),
    'lists at a follower': await measureWrites(cluster, { leader, number: follower, readerCount }),
  };
}

const measure = (command) =>
  withDirectory((directory) =>
    withCluster({ command, directory, basePort: options.port, size: 3 }, measureCluster),
  );

await compare({
  bench: 'lists',
  runCount: options.runs,
  sides: sidesWithPeer(measure, options.peer, ownAgentCommand()),
  settings: { keys: options.keys, bytes: options.bytes, readers: options.readers },
});
