import assert from 'node:assert/strict';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { agent } from './sources.mjs';

const { stateEndpoints, stateSchema } = agent;
const FACTS = { hasTls: true, isTlsRequired: false, sessionTtlMinMs: 0, datacenter: 'dc1' };
const mayAll = () => true;

setFlagsFromString('--expose-gc');
const collect = runInNewContext('gc');

/** A server's work on a request, without Raft and without the network. */
class Server {
  state = agent.emptyState(stateSchema);
  #index = 0;

  write([name, request]) {
    const endpoint = endpointNamed(name);
    endpoint.rule.authorise(request, this.state, mayAll);
    const entry = endpoint.command(request, FACTS, this.state);
    assert(entry instanceof Uint8Array, entry.message);
    this.#index += 1;
    const { state, result } = agent.applyCommand(this.state, entry, this.#index);
    assert(result.type !== 'failure', result.message);
    this.state = state;
  }

  /** Drops the rows. Node's compiler may hold the server for a while, into the next measurement. */
  clear() {
    this.state = agent.emptyState(stateSchema);
  }

  restore(chunks) {
    const reader = new agent.SnapshotReader(stateSchema);
    for (const chunk of chunks) reader.push(chunk);
    this.state = reader.finish();
    assert('trees' in this.state, this.state.message);
  }

  /** @returns the number of items in the answer. */
  read([name, request]) {
    const { read, rule, response } = endpointNamed(name);
    const { value } = read(this.state, request, agent.ignoredWatches);
    let count = 0;
    for (const parts = new agent.ListParts(value, agent.PART_WEIGHT_MAX); !parts.isDone;) {
      const shown = rule.show(parts.take(), mayAll).value;
      response.encode(shown);
      count += shown.length;
    }
    return count;
  }
}

function endpointNamed(name) {
  return stateEndpoints.get(name) ?? assert.fail(`there is no endpoint ${name}`);
}

function liveMegabytes() {
  // Buffers are freed one collection after their owners.
  collect();
  collect();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return (heapUsed + arrayBuffers) / 1e6;
}

/** Empties the young generation. An object leaves it at the second collection that it survives. */
function collectYoung() {
  collect({ type: 'minor' });
  collect({ type: 'minor' });
}

function collectedCpuMsOf(work) {
  const before = process.cpuUsage();
  work();
  collectYoung();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1000;
}

/**
 * The CPU time of a step, and of collecting the objects that it has made. A small table fits into
 * the young generation, so without the collection the next step would pay for moving it out.
 */
function cpuMsOf(work) {
  collectYoung();
  const fixedMs = collectedCpuMsOf(() => undefined);
  return collectedCpuMsOf(work) - fixedMs;
}

function forRows(count, work) {
  for (let at = 0; at < count; at += 1) work(at);
}

function preparedServer({ prepare }, count) {
  const server = new Server();
  forRows(count, (at) => {
    const request = prepare?.(at);
    if (request !== undefined) server.write(request);
  });
  return server;
}

/**
 * The megabytes of live heap that `count` rows take, with the caches that a list leaves. Compiled
 * code makes the heap vary by a megabyte, so a small table needs several copies, of which this is
 * the mean. A full collection discards compiled code, so never call this between measurements of time.
 */
export function measureMemory(table, count, copyCount) {
  const servers = Array.from({ length: copyCount }, () => preparedServer(table, count));
  const emptyMb = liveMegabytes();
  for (const server of servers) {
    forRows(count, (at) => server.write(table.write(at)));
    server.read(table.list);
  }
  const memory = (liveMegabytes() - emptyMb) / copyCount;
  for (const server of servers) server.clear();
  return { memory };
}

/** Fills a table with `count` rows and empties it. @returns the milliseconds of CPU time of each step. */
export function measureTimes(table, count) {
  const { write, list, find, remove } = table;
  const server = preparedServer(table, count);
  const forEach = (work) => () => forRows(count, work);
  const figures = { write: cpuMsOf(forEach((at) => server.write(write(at)))) };
  figures.list = cpuMsOf(() => assert(server.read(list) >= count));
  if (find) figures.find = cpuMsOf(forEach((at) => assert.equal(server.read(find(at)), 1)));
  const chunks = [];
  figures.snapshot = cpuMsOf(() => {
    for (const chunk of agent.encodeSnapshot(stateSchema, server.state)) chunks.push(chunk);
  });
  // The server goes on with the restored state, so that the collection must move it.
  figures.restore = cpuMsOf(() => server.restore(chunks.splice(0)));
  figures.delete = cpuMsOf(forEach((at) => server.write(remove(at))));
  assert(server.read(list) <= 1);
  server.clear();
  return figures;
}
