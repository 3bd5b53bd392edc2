// The test data that all rows of the speed table read, and the requests that read it.

import { ownAgentCommand, withCluster } from '../../../test/support/load/agent-cluster.mjs';
import { requestJson } from '../../../test/support/load/http-connection.mjs';
import { withDirectory } from '../../../test/support/load/paths.mjs';

export const KEY_COUNT = 1000;
export const VALUE_BYTES = 256;
export const SERVICE_COUNT = 200;
export const INSTANCE_COUNT = 5;
/** Konsul accepts 128 operations in a transaction, older releases of Consul only 64. */
const OPERATIONS_PER_TRANSACTION = 64;

export const range = (length) => Array.from({ length }, (_, number) => number);

let changeCount = 0;

/** A write that changes the service with this number: its first instance gets another port. */
export function serviceChange(number) {
  changeCount += 1;
  const Service = {
    ...instanceOf(number % SERVICE_COUNT, 0),
    Port: 10_000 + (changeCount % 50_000),
  };
  const body = JSON.stringify({ ...nodeOf(0), SkipNodeUpdate: true, Service });
  return { method: 'PUT', path: '/v1/catalog/register', body };
}

/** A write that gives the key with this number another value. */
export function keyChange(number) {
  changeCount += 1;
  const body = String(changeCount).padEnd(VALUE_BYTES, 'x');
  return { method: 'PUT', path: `/v1/kv/bench/k${number % KEY_COUNT}`, body };
}

/** The kinds of reads: all their paths, and the write that changes the answer to one of them. */
export const READS = {
  key: { paths: range(KEY_COUNT).map((number) => `/v1/kv/bench/k${number}`), change: keyChange },
  catalog: {
    paths: range(SERVICE_COUNT).map((number) => `/v1/catalog/service/svc${number}`),
    change: serviceChange,
  },
  health: {
    paths: range(SERVICE_COUNT).map((number) => `/v1/health/service/svc${number}?passing`),
    change: serviceChange,
  },
};

function nodeOf(number) {
  return { Node: `n${number}`, Address: `10.0.0.${number + 1}` };
}

function instanceOf(service, node) {
  return { ID: `svc${service}-${node}`, Service: `svc${service}`, Port: 8000, Tags: ['v1'] };
}

function* operations() {
  const Value = Buffer.alloc(VALUE_BYTES, 'x').toString('base64');
  for (const key of range(KEY_COUNT)) yield { KV: { Verb: 'set', Key: `bench/k${key}`, Value } };
  for (const node of range(INSTANCE_COUNT)) {
    const { Node } = nodeOf(node);
    yield { Node: { Verb: 'set', Node: nodeOf(node) } };
    for (const service of range(SERVICE_COUNT)) {
      const Service = instanceOf(service, node);
      const check = { Node, CheckID: Service.ID, Name: 'it answers', ServiceID: Service.ID };
      yield { Service: { Verb: 'set', Node, Service } };
      yield { Check: { Verb: 'set', Check: { ...check, Status: 'passing' } } };
    }
  }
}

export const writeData = (endpoint) => writeOperations(endpoint, operations());

/** Writes the operations in order, in as few transactions as possible. */
export async function writeOperations(endpoint, all) {
  const left = [...all];
  while (left.length > 0) {
    const body = JSON.stringify(left.splice(0, OPERATIONS_PER_TRANSACTION));
    await requestJson(endpoint, 'PUT', '/v1/txn', body);
  }
}

/** Runs `use` with agents that hold the data. `shape` has further options of the cluster. */
export function withData({ port }, shape, use) {
  const options = { command: ownAgentCommand(), basePort: port, size: 1, ...shape };
  return withDirectory((directory) =>
    withCluster({ ...options, directory }, async (cluster) => {
      await writeData(cluster.http(0));
      return await use(cluster, directory);
    }),
  );
}
