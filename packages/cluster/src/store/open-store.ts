import type { LogFields, Logger, Metrics, StandardSchema } from '@konsul/runtime';
import { STORE_VERSION } from '../core/group-kind.js';
import type { ClusterError } from '../errors.js';
import { Codec } from '../node/codec.js';
import { openReplica, type Replica, type ReplicaParts } from '../node/group/replica.js';
import type { Host } from '../node/host.js';
import { Changes } from '../node/waiting.js';
import type { Schema } from '../schema.js';
import { StoreClient } from './client.js';
import { boundedBytes } from './core/room.js';
import { DiskBound } from './disk-bound.js';
import { Fences } from './fences.js';
import { Fullness } from './fullness.js';
import { oldHeapBytes } from './heap.js';
import { DEFAULT_DRAIN_MS, DEFAULT_JOB_COUNT_MAX } from './limits.js';
import { LocalCopy } from './local-copy.js';
import { Locks } from './locks.js';
import { Maps } from './maps.js';
import { type Bound, MemoryBound } from './memory-bound.js';
import { OpenWrites } from './open-writes.js';
import { openQueue } from './queues.js';
import { RunningWork } from './running-work.js';
import { Schedules } from './schedules.js';
import { Sender } from './sender.js';
import type { Store, StoreOptions } from './store.js';
import { StoreReadiness } from './store-readiness.js';
import { StoreStorage } from './store-storage.js';
import { StoreVersion } from './store-version.js';
import { Timekeeper } from './timekeeper.js';
import { Watches } from './watches.js';

const GROUP_METRICS = 'cluster.group.';
/** `close` gives the calls that wait for an earlier one of their key this long. */
const WAITING_CALLS_MS = 3_000;
const POLL_MS = 20;

/** A leader refuses the command of a newer release, and a follower stops instead of misreading it. */
const KNOWN_COMMANDS: StandardSchema<unknown> = {
  '~standard': {
    version: 1,
    validate(command) {
      const [version] = command as readonly [number];
      if (version <= STORE_VERSION) return { value: command };
      const message = `it has version ${version} of the store's commands, and this release of @konsul/cluster knows ${STORE_VERSION}`;
      return { issues: [{ message }] };
    },
  },
};

export interface StoreParts extends Omit<ReplicaParts, 'codec'> {
  /** Throws an error of a call, at the moment when the program may get it. */
  readonly rethrow: (error: unknown) => Promise<never>;
}

/** The store of one member. */
export interface OpenStore {
  readonly api: Omit<Store, 'backup'>;
  readonly replica: Replica;
  readonly readiness: StoreReadiness;
  /** Ends the taking of jobs and ticks. */
  beginClosing(): void;
  /** Lets running work end, or returns its locks and jobs. */
  drain(): Promise<void>;
}

/** @throws ClusterError DIRECTORY_UNUSABLE, INVALID_CONFIG, CLOSED */
export async function openStore(options: StoreOptions, given: StoreParts): Promise<OpenStore> {
  const { membership, silentPeers, closing, rethrow } = given;
  const host = storeHost(given.host);
  const { clock } = host;
  const jobCountMax = Number(options.jobCountMax ?? DEFAULT_JOB_COUNT_MAX);
  const heapBytes = oldHeapBytes();
  const { replica, storage, timekeeper } = await openCopy(options, { ...given, host });
  const copy = new LocalCopy(storage, replica, clock, timekeeper.record);
  const parts = { replica, copy, host, closing };
  const version = new StoreVersion(parts);
  const bytesMax = options.bytesMax === undefined ? undefined : Number(options.bytesMax);
  const memory = new MemoryBound({ given: bytesMax, heapBytes, ...parts });
  const fullError = (): ClusterError => client.errorOf('full');
  const disk = new DiskBound({ replica, state: () => copy.state, clock, closing, fullError });
  const bound = (): Bound => disk.lowered(memory.bound);
  const fullness = new Fullness({ state: () => copy.state, bound, host });
  const fences = new Fences();
  const sender = new Sender({
    replica,
    copy,
    clock,
    version,
    fences,
    admit: (batch, send) => disk.admit(batch, send),
    bytesMax: () => bound().bytes,
  });
  const problem = (): string | undefined => replica.problem;
  const openWrites = new OpenWrites(heapBytes, memory.bound.bytes);
  const client = new StoreClient({
    copy,
    sender,
    host,
    fences,
    fullness,
    openWrites,
    problem,
    rethrow,
  });
  const work = new RunningWork(client, membership.run);
  const maps = new Maps(client, new Watches(client, storage, work.ended), (name, mapBytesMax) => {
    version.ask();
    fullness.checkMap(name, mapBytesMax);
  });
  const locks = new Locks(client, work, storage);
  const schedules = new Schedules(client, work);
  fullness.check();
  storage.onChange(() => fullness.check());
  if (Number(options.version) === STORE_VERSION) version.ask();
  void version.run(() => sender.send({ type: 'sweep' }));
  void memory.run(sender);
  timekeeper.run(replica, client, version);
  return {
    api: {
      // The parts below take any value, and check it against the schema that gives these types.
      map: ((name: string, more: unknown) => maps.open(name, more)) as Store['map'],
      queue: ((name: string, schema: Schema) =>
        openQueue(name, schema, { client, work, jobCountMax })) as Store['queue'],
      transaction: (run, limits) => maps.transaction(run, limits).catch(rethrow),
      lock: (name, run, limits) => locks.run(name, run, limits).catch(rethrow),
      schedule: (name, when, task, more) => schedules.add(name, when, task, more),
      status: () => ({
        version: copy.state.version,
        bytes: boundedBytes(copy.state),
        bytesMax: bound().bytes,
        warning: fullness.warning,
        isReady: replica.isReady,
        ...replica.group.status(),
      }),
    },
    replica,
    readiness: new StoreReadiness(replica, { membership, silentPeers, clock }),
    beginClosing: () => work.beginClosing(Number(options.drainMs ?? DEFAULT_DRAIN_MS)),
    async drain() {
      await work.close();
      const isDone = (): boolean => maps.isIdle || replica.problem !== undefined;
      await new Changes(clock, POLL_MS).until(isDone, WAITING_CALLS_MS);
    },
  };
}

async function openCopy(
  options: StoreOptions,
  parts: StoreParts,
): Promise<{
  readonly replica: Replica;
  readonly storage: StoreStorage;
  readonly timekeeper: Timekeeper;
}> {
  const { clock, logger } = parts.host;
  // Commands and answers are plain JSON, since the values in them are encoded already.
  const codec = new Codec({ name: 'json', members: () => [], voterNames: () => [], logger });
  const directory = `${options.directory}/store`;
  let opened: StoreStorage | undefined;
  let timekeeper: Timekeeper | undefined;
  const replica = await openReplica(
    {
      ...options,
      directory,
      commands: KNOWN_COMMANDS,
      async openStorage(hash) {
        opened = new StoreStorage(hash, clock);
        timekeeper = new Timekeeper(opened, parts.links, parts.host);
        await timekeeper.record.load(directory);
        return opened;
      },
    },
    { ...parts, codec },
  );
  return { replica, storage: opened as StoreStorage, timekeeper: timekeeper as Timekeeper };
}

/** Marks the store's log lines, and gives its metrics names of their own, beside those of `replicate`. */
function storeHost(host: Host): Host {
  const names = new Map<string, string>();
  const named = (name: string): string => {
    if (!names.has(name)) names.set(name, `cluster.store.${name.replace(GROUP_METRICS, '')}`);
    return names.get(name) as string;
  };
  const metrics: Metrics = {
    increment: (name, by, labels) => host.metrics.increment(named(name), by, labels),
    gauge: (name, value, labels) => host.metrics.gauge(named(name), value, labels),
    sample: (name, value, labels) => host.metrics.sample(named(name), value, labels),
  };
  const write =
    (level: keyof Logger) =>
    (message: string, fields?: LogFields): void =>
      host.logger[level](message, { group: 'store', ...fields });
  const logger = {
    debug: write('debug'),
    info: write('info'),
    warn: write('warn'),
    error: write('error'),
  };
  return { ...host, logger, metrics };
}
