import type { StandardSchema } from '@konsul/runtime';
import { STORE_VERSION } from '../core/group-kind.js';
import type { ClusterError } from '../errors.js';
import { Codec } from '../node/codec.js';
import { openReplica, type Replica, type ReplicaParts } from '../node/group/replica.js';
import { Changes } from '../node/waiting.js';
import { serveClients } from './clients/client-service.js';
import { boundedBytes } from './core/room.js';
import { DiskBound } from './disk-bound.js';
import { Fences } from './fences.js';
import { Fullness } from './fullness.js';
import { oldHeapBytes } from './heap.js';
import { DEFAULT_CLIENT_COUNT_MAX, DEFAULT_DRAIN_MS, DEFAULT_JOB_COUNT_MAX } from './limits.js';
import { LocalCopy } from './local-copy.js';
import { Maps } from './maps.js';
import { MemberAccess } from './member-access.js';
import { MemberRoute } from './member-route.js';
import { type Bound, MemoryBound } from './memory-bound.js';
import { OpenWrites, writeLimits } from './open-writes.js';
import { RunningWork } from './running-work.js';
import { Schedules } from './schedules.js';
import { Sender } from './sender.js';
import type { Store, StoreOptions } from './store.js';
import { storeCalls } from './store-calls.js';
import { storeHost } from './store-host.js';
import { StoreReadiness } from './store-readiness.js';
import { StoreStorage } from './store-storage.js';
import { StoreVersion } from './store-version.js';
import { Timekeeper } from './timekeeper.js';
import { Watches } from './watches.js';
import { workOf } from './worker.js';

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
  const { port, membership, silentPeers, closing, rethrow } = given;
  const host = storeHost(given.host);
  const { clock } = host;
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
  const route = new MemberRoute({
    replica,
    copy,
    clock,
    version,
    disk,
    bytesMax: () => bound().bytes,
  });
  const sender = new Sender(route, fences);
  const client = new MemberAccess({
    copy,
    sender,
    host,
    fences,
    fullness,
    jobCountMax: Number(options.jobCountMax ?? DEFAULT_JOB_COUNT_MAX),
    openWrites: new OpenWrites(writeLimits(heapBytes, memory.bound.bytes)),
    problem: () => replica.problem,
    onCall: (call) => call.catch(rethrow),
  });
  const work = new RunningWork(client, membership.run);
  const maps = mapsOf(client, work, version, fullness);
  const clients = serveClients({
    port,
    replica,
    access: client,
    route,
    member: membership,
    appliedIndex: () => storage.appliedIndex,
    clientCountMax: Number(options.clientCountMax ?? DEFAULT_CLIENT_COUNT_MAX),
    heapBytes,
  });
  const schedules = new Schedules(client, work);
  fullness.check();
  storage.onChange(() => fullness.check());
  if (Number(options.version) === STORE_VERSION) version.ask();
  void version.run(() => sender.send({ type: 'sweep' }));
  void memory.run(sender);
  timekeeper.run(replica, client, version);
  return {
    api: {
      ...storeCalls({ access: client, maps, work, workOf: (queue) => workOf(client, work, queue) }),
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
      await Promise.all([work.close(), clients.close()]);
      const isDone = (): boolean => maps.isIdle || replica.problem !== undefined;
      await new Changes(clock, POLL_MS).until(isDone, WAITING_CALLS_MS);
    },
  };
}

function mapsOf(
  client: MemberAccess,
  work: RunningWork,
  version: StoreVersion,
  fullness: Fullness,
): Maps {
  const watches = new Watches(client, work.ended);
  return new Maps(client, {
    localCalls: (map) => watches.localCalls(map),
    boundOf(name, bytesMax) {
      version.ask();
      fullness.checkMap(name, bytesMax);
      return () => (client.copy.state.version > 1 ? bytesMax : undefined);
    },
  });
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
