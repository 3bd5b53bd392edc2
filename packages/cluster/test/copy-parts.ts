// Parts for the direct tests of `node/state`: real replicas, on a virtual clock, with a scripted server.
import { text } from 'node:stream/consumers';
import { seededRng } from '@konsul/runtime';
import { World } from '@konsul/simulation';
import { digestOf } from '../src/core/digest.js';
import { OutcomeHash } from '../src/core/outcome-hash.js';
import { Codec } from '../src/node/codec.js';
import { openMachine } from '../src/node/state/machine-storage.js';
import { ReplicatedState } from '../src/node/state/replicated-state.js';
import { Changes } from '../src/node/waiting.js';
import { OWN_PREFIX } from '../src/options.js';
import { encodeAudit, encodeEntry } from '../src/wire/command-codec.js';
import { viewOf } from './views.js';

/** A sum in memory, which adds `factor` times each command. */
export function sumMachine(factor = 1) {
  const machine = {
    state: { sum: 0 },
    apply: (amount) => (machine.state.sum += factor * amount),
    snapshot: () => ({ ...machine.state }),
    restore(saved) {
      machine.state = { sum: saved.sum ?? 0 };
    },
  };
  return machine;
}

/** A sum in a database. `field` is the name of the sum in its images. */
export function diskSum(field = 'sum') {
  const records = new Map();
  const image = () => JSON.stringify({ [field]: machine.state.sum, records: [...records] });
  const load = (json) => {
    const saved = JSON.parse(json);
    machine.state = { sum: saved[field] ?? 0 };
    records.clear();
    for (const [key, value] of saved.records) records.set(key, value);
  };
  const machine = {
    state: { sum: 0 },
    records,
    changedCount: 1,
    openImageCount: 0,
    open() {},
    close() {},
    isFault: (error) => error.message === 'fault',
    apply: (amount) => (machine.state.sum += amount),
    transaction(work) {
      const before = image();
      try {
        work();
      } catch (error) {
        load(before);
        throw error;
      }
    },
    snapshot() {
      machine.openImageCount += 1;
      return { data: [Buffer.from(image())], release: () => (machine.openImageCount -= 1) };
    },
    restore: async (data) => load(await text(data)),
    digest: () => digestOf(machine.state),
  };
  return machine;
}

export async function* streamOf(chunks) {
  yield* chunks;
}

/** A copy that leads in term 1. Its methods give it the next entries of a log. */
export async function copyOf(machine = sumMachine(), { commands = undefined, ...hooks } = {}) {
  const world = new World({ seed: 1 });
  const { clock } = world;
  const run = (work) => world.complete(Promise.resolve(work), 600_000);
  const log = [];
  const write = (level) => (message, fields) => log.push({ level, message, ...fields });
  const logger = { debug() {}, info: write('info'), warn: write('warn'), error: write('error') };
  const counted = [];
  const metrics = { increment: (name) => counted.push(name) };
  const host = { clock, rng: seededRng(1), logger, metrics, faultGraceMs: () => 0 };
  const codec = new Codec({ name: 'json', members: () => [], voterNames: () => [], logger });
  const hash = new OutcomeHash();
  const storage = await run(openMachine(machine, hash, { directory: '/data', codec, host }));
  const usual = {
    leadingTerm: () => 1,
    lagOf: () => 0,
    hasCaughtUp: () => true,
    isSkipped: () => false,
  };
  const state = new ReplicatedState(storage, hash, {
    commands,
    codec,
    host,
    hooks: { ...usual, ...hooks },
  });
  const entry = (index, json) => ({ index, term: 1, data: Buffer.from(json) });
  const copy = {
    machine,
    state,
    storage,
    hash,
    host,
    log,
    counted,
    run,
    index: 0,
    sleep: (durationMs) => world.runAsync(clock.nowMs() + durationMs),
    logged: (part) => log.filter(({ message }) => message.includes(part)),
    command(value, id = null) {
      copy.index += 1;
      const line = `${copy.index},${JSON.stringify(id)},[${JSON.stringify(value)}]`;
      return entry(copy.index, encodeEntry({ sender: 's', floor: 1 }, line, 7));
    },
    async apply(...values) {
      const results = await run(state.stateMachine.apply(values.map((one) => copy.command(one))));
      return results.map((result) => JSON.parse(result));
    },
    append: (json) => state.stateMachine.apply([entry(++copy.index, String(json))]),
    audit(checkpoint = hash.checkpoint) {
      void copy.append(encodeAudit({ checkpoint, part: null, isLast: true }, 7));
      return state.lastAudit.finding;
    },
    /** Makes the copy's outcomes differ from the leader's. */
    contradict: () => state.compare({ ...hash.checkpoint, hash: hash.checkpoint.hash + 1 }),
    async image() {
      const take = async () => {
        const { data, release } = await state.stateMachine.snapshot();
        const chunks = [];
        for await (const chunk of data) chunks.push(chunk);
        release?.();
        return chunks;
      };
      return run(take());
    },
    async restore(other) {
      copy.index = other.index;
      const data = streamOf(await other.image());
      await run(state.stateMachine.restore({ index: other.index }, data));
    },
    async replaceBy(leader) {
      const data = streamOf(await leader.image());
      const samples = leader.storage.sample?.(undefined) ?? [];
      return run(state.hold(() => state.replace(leader.index, data, samples)));
    },
  };
  return copy;
}

/**
 * The server `a` of `viewOf` around a copy. `peers[id][method]` answers the calls to the others, and
 * `calls` lists them. The leadership goes to each id in `transfers`.
 */
export function serverOf(copy, facts = {}) {
  const handlers = new Map();
  const listeners = [];
  const scene = {
    calls: [],
    transfers: [],
    failures: [],
    peers: { b: {}, c: {} },
    snapshotIndex: 0,
  };
  const raft = {
    readIndex: async () => copy.index,
    barrier: async () => {
      copy.index += 1;
    },
    propose: async (json) => copy.append(json),
    transferLeadership: async (id) => void scene.transfers.push(id),
    status: () => ({ appliedIndex: copy.index, snapshotIndex: scene.snapshotIndex }),
    async takeSnapshot() {
      (await copy.state.stateMachine.snapshot()).release?.();
      scene.snapshotIndex = copy.index;
      return { index: copy.index };
    },
  };
  const server = {
    changes: new Changes(copy.host.clock, 50),
    look: () => server.status.view,
    onChange: (listener) => listeners.push(listener),
    isCurrentLeader: () => server.status.isLeading,
    fail: (error) => scene.failures.push(error),
  };
  const answer = (member, method, request) => {
    const [{ id }, name] = [member.server, method.slice(OWN_PREFIX.length)];
    scene.calls.push(`${name} ${id}`);
    return id === 'a' ? scene.ask(name, request) : scene.peers[id][name](request);
  };
  const links = {
    handle: (method, handler) => handlers.set(method.slice(OWN_PREFIX.length), handler),
    call: async (member, method, body) =>
      Buffer.from(JSON.stringify((await answer(member, method, JSON.parse(body))) ?? null)),
    async *stream(member, method) {
      yield* await answer(member, method);
    },
  };
  const snapshotStore = {
    list: async () => [{ id: 'last', index: scene.snapshotIndex }],
    open: async () => ({ data: [Buffer.from('image')] }),
  };
  const directory = {
    keepFirstCopy: async () => void scene.calls.push('keep aside'),
    storesOf: () => ({ snapshotStore }),
  };
  const { state, host } = copy;
  Object.assign(scene, {
    server,
    raft,
    handlers,
    parts: {
      kind: 'state',
      acceptValues: [],
      state,
      host,
      links,
      directory,
      closing: new AbortController().signal,
    },
    ask: async (name, request) =>
      JSON.parse(await handlers.get(name)({}, Buffer.from(JSON.stringify(request)))),
    /** Publishes a status with the differences of `viewOf`. */
    show({ state = 'serving', ...differences } = {}) {
      const view = viewOf(differences);
      const { leaderId } = view.log;
      const leader = view.servers.get(leaderId);
      server.status = { state, view, raft, leader, own: view.own, isLeading: leaderId === 'a' };
      for (const listener of listeners) listener(server.status);
    },
  });
  scene.show(facts);
  return scene;
}
