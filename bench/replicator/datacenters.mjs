// Datacenters in memory, with links that delay messages and count their bytes.

import { createReplicator, MemoryPeers, MemoryStore, messageCodec } from '@konsul/replicator';
import { isMalformed, sealedCodec } from '@konsul/replicator/wire';
import { systemClock } from '@konsul/runtime';

/** Counts the traffic on the link of one datacenter: all bytes, and the calls that pull changes. */
export class Meter {
  bytes = 0;
  pulls = 0;

  reset() {
    this.bytes = 0;
    this.pulls = 0;
  }
}

function isPull(bytes) {
  const sealed = sealedCodec.decode(bytes);
  return !isMalformed(sealed) && messageCodec.decode(sealed.content)?.type === 'pull';
}

/** Peers whose messages are delayed by `delayMs` in each direction. */
function slowPeers(peers, { clock, delayMs, meter }) {
  const pause = () =>
    delayMs === 0
      ? Promise.resolve()
      : new Promise((resolve) => clock.schedule(clock.nowMs() + delayMs, resolve));
  return {
    datacenters: () => peers.datacenters(),
    async call(datacenter, bytes, options) {
      if (isPull(bytes)) meter.pulls += 1;
      meter.bytes += bytes.length;
      await pause();
      const answer = await peers.call(datacenter, bytes, options);
      await pause();
      meter.bytes += answer.length;
      return answer;
    },
  };
}

export function startDatacenter(network, name, options = {}) {
  const { delayMs = 0, config = {}, clock = systemClock } = options;
  const store = new MemoryStore(name);
  const meter = new Meter();
  const peers = slowPeers(network.of(name), { clock, delayMs, meter });
  const replicator = createReplicator({ datacenter: name, store, peers, config, clock });
  network.attach(name, replicator);
  return { name, store, replicator, meter };
}

export function createNetwork() {
  return new MemoryPeers();
}

/** Values that cannot be compressed and are all different. */
export function noiseOf(seed, bytes) {
  const value = new Uint8Array(bytes);
  let state = (seed + 1) | 0;
  for (let at = 0; at < bytes; at += 1) {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) | 0;
    value[at] = state >>> 24;
  }
  return value;
}

/** @returns {import('@konsul/replicator').WriteOperation} */
export const set = (key, value) => ({ type: 'set', key, kind: 0, value });
