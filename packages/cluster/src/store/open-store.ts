import type { ClusterError } from '../errors.js';
import type { Replica, ReplicaParts } from '../node/group/replica.js';
import { Changes } from '../node/waiting.js';
import { MemberAccess } from './access/member-access.js';
import { MemberRoute } from './access/member-route.js';
import {
  DEFAULT_CLIENT_COUNT_MAX,
  DEFAULT_DRAIN_MS,
  DEFAULT_JOB_COUNT_MAX,
  DEFAULT_STALL_MS,
} from './api/limits.js';
import type { Store, StoreStatus } from './api/store.js';
import { storeHost } from './api/store-host.js';
import type { GivenStoreOptions } from './api/store-options.js';
import { Wakeups } from './api/wakeups.js';
import { ContainerBound } from './bounds/container-bound.js';
import { copyBytesMax } from './bounds/copy-room.js';
import { DiskBound } from './bounds/disk-bound.js';
import { Fullness } from './bounds/fullness.js';
import { oldHeapBytes } from './bounds/heap.js';
import { type Bound, MemoryBound } from './bounds/memory-bound.js';
import { lackOfRoomForMove } from './bounds/move-room.js';
import { OpenWrites, writeLimits } from './bounds/open-writes.js';
import { serveClients } from './clients/client-service.js';
import { boundedBytes } from './core/room.js';
import { living } from './core/rows.js';
import { Schedules } from './cron/schedules.js';
import { FirstLoad } from './first-load.js';
import { QueueMetrics } from './jobs/queue-metrics.js';
import { workOf } from './jobs/worker.js';
import { WorkerLease } from './jobs/worker-lease.js';
import { WorkerWatch } from './jobs/worker-watch.js';
import { awaitOthersWork } from './locks/others-work.js';
import { RunningWork } from './locks/running-work.js';
import { Maps } from './maps/maps.js';
import { Watches } from './maps/watches.js';
import { LocalStore } from './replica/local-store.js';
import { ReplicaAge } from './replica/replica-age.js';
import { historyOfReplica } from './replica/replica-history.js';
import { Fences } from './sending/fences.js';
import { Sender } from './sending/sender.js';
import { StoreVersion } from './sending/store-version.js';
import { storeCalls } from './store-calls.js';
import { StoreReadiness } from './store-readiness.js';
import { openStoreServer, type StoreServer } from './store-server.js';

/** `close` gives the calls that wait for an earlier one of their key this long. */
const WAITING_CALLS_MS = 3_000;
const POLL_MS = 20;

export interface StoreParts extends Omit<ReplicaParts, 'codec'> {
  /** Throws an error of a call, at the moment when the program may get it. */
  readonly rethrow: (error: unknown) => Promise<never>;
}

/** The store of one member. */
export interface OpenStore {
  readonly api: Omit<Store, 'backup'>;
  readonly replica: Replica;
  readonly readiness: StoreReadiness;
  readonly firstLoad: Pick<FirstLoad, 'wait'>;
  /** Ends the taking of jobs and ticks. */
  beginClosing(): void;
  /** Lets running work end, or returns its locks and jobs. */
  drain(): Promise<void>;
}

/** The parts by which this member reads and writes. */
interface Connected {
  readonly access: MemberAccess;
  readonly route: MemberRoute;
  readonly fullness: Fullness;
  readonly disk: DiskBound;
  readonly bound: () => Bound;
}

/**
 * @param options - without a `directory` for the role `copy`.
 * @throws ClusterError DIRECTORY_UNUSABLE, INVALID_CONFIG, STORE_FULL, CLOSED
 */
export async function openStore(options: GivenStoreOptions, given: StoreParts): Promise<OpenStore> {
  const { port, membership, silentPeers, closing } = given;
  const host = storeHost(given.host);
  const { clock } = host;
  const parts = { ...given, host };
  const heapBytes = oldHeapBytes();
  const server = await openStoreServer(options, parts, heapBytes);
  const { replica, storage } = server;
  const connected = connect(server, options, parts, heapBytes);
  const { access, route, disk } = connected;
  const work = new RunningWork(access, membership.run);
  const isCopy = options.directory === undefined;
  const readiness = new StoreReadiness(replica, { membership, silentPeers, clock });
  const { local, problem } = access;
  const firstLoad = new FirstLoad({ local, readiness, isCopy, problem, clock, closing });
  const maps = mapsOf(connected, work, firstLoad);
  const schedules = new Schedules(access, work);
  const stallMs = Number(options.stallMs || DEFAULT_STALL_MS);
  const lease = new WorkerLease({ access, work, replica, port, member: membership, stallMs });
  const isOwn = (id: string): boolean => id === lease.id;
  const workerWatch = new WorkerWatch({ access, replica, port, membership, isOwn });
  const clients = serveClients({
    port,
    replica,
    access,
    route,
    member: membership,
    storage,
    clientCountMax: Number(options.clientCountMax ?? DEFAULT_CLIENT_COUNT_MAX),
    heapBytes,
  });
  return {
    api: {
      ...storeCalls({
        access,
        maps,
        work,
        workOf: workOf({ access, work, lease, disk }),
      }),
      schedule: (name, when, task, more) => schedules.add(name, when, task, more),
      status: () => statusOf(replica, connected, isCopy),
    },
    replica,
    readiness,
    firstLoad,
    beginClosing: () => work.beginClosing(Number(options.drainMs ?? DEFAULT_DRAIN_MS)),
    async drain() {
      const others = awaitOthersWork(access, replica, work.drainEndMs);
      await Promise.all([work.close(), others.then(() => clients.close())]);
      workerWatch.stop();
      const isDone = (): boolean => maps.isIdle || replica.problem !== undefined;
      await new Changes(clock, POLL_MS).until(isDone, WAITING_CALLS_MS);
    },
  };
}

/** Also starts the tasks that keep the store's version, bounds and time. */
function connect(
  { replica, storage, timekeeper }: StoreServer,
  options: GivenStoreOptions,
  { host, closing, rethrow }: StoreParts,
  heapBytes: number,
): Connected {
  const { clock } = host;
  const isCopy = options.directory === undefined;
  const local = new LocalStore(storage, replica, clock, timekeeper.record);
  const wakeups = new Wakeups(clock);
  storage.onChange(() => wakeups.check());
  replica.server.onChange(() => wakeups.check());
  const parts = { replica, local, wakeups, host, closing };
  const given = options.bytesMax === undefined ? undefined : Number(options.bytesMax);
  const memory = new MemoryBound({ given, heapBytes: isCopy ? Infinity : heapBytes, ...parts });
  const fullError = (): ClusterError => access.errorOf('full');
  const disk = new DiskBound({ replica, state: () => local.state, clock, closing, fullError });
  const bound = (): Bound => disk.lowered(memory.bound);
  const container = new ContainerBound(parts);
  const version = new StoreVersion({
    lackOfRoom: () => lackOfRoomForMove(local.state, bound()),
    ...parts,
  });
  const ownBytesMax = isCopy ? copyBytesMax(heapBytes) : Infinity;
  const fullness = new Fullness({
    state: () => local.state,
    bound: () => container.lowered(bound()),
    bytesMax: () => bound().bytes,
    ownBytesMax,
    host,
  });
  const fences = new Fences();
  const bytesMax = (): number => fullness.boundBytes;
  const age = new ReplicaAge({ replica, local, clock, closing });
  const history = historyOfReplica(replica);
  const route = new MemberRoute({
    replica,
    history,
    local,
    age,
    clock,
    version,
    disk,
    container,
    bytesMax,
  });
  const sender = new Sender(route, fences);
  const access = new MemberAccess({
    local,
    wakeups,
    age,
    sender,
    host,
    history,
    fences,
    fullness,
    version,
    jobCountMax: Number(options.jobCountMax ?? DEFAULT_JOB_COUNT_MAX),
    openWrites: new OpenWrites(writeLimits(heapBytes, memory.bound.bytes, () => local.state.bytes)),
    problem: () => replica.problem,
    onCall: (call) => call.catch(rethrow),
  });
  fullness.check();
  storage.onChange(() => fullness.check());
  void version.run(() => sender.send({ type: 'sweep' }));
  if (!isCopy) void memory.run(sender);
  container.start(Math.min(memory.bound.bytes, ownBytesMax), isCopy ? undefined : sender);
  timekeeper.run(replica, access, version);
  new QueueMetrics({ access, closing, isLeading: () => replica.server.status.isLeading }).start();
  return { access, route, fullness, disk, bound };
}

function mapsOf({ access, fullness }: Connected, work: RunningWork, firstLoad: FirstLoad): Maps {
  const watches = new Watches(access, work.ended, () => firstLoad.check());
  return new Maps(access, {
    closing: work.closing,
    peekRow: (key) => living(access.local.state.rows.get(key), access.nowMs()),
    localCalls: (map) => watches.localCalls(map),
    boundOf(name, bytesMax) {
      fullness.checkMap(name, bytesMax);
      return () => bytesMax;
    },
  });
}

function statusOf(
  replica: Replica,
  { access, fullness, bound }: Connected,
  isCopy: boolean,
): StoreStatus {
  const { state } = access.local;
  const group = replica.group.status();
  const isVoter = group.raft?.configuration.voters.some(({ id }) => id === group.id) === true;
  const roleWithDirectory = isVoter ? 'voter' : 'spare';
  return {
    role: isCopy ? 'copy' : roleWithDirectory,
    version: state.version,
    bytes: boundedBytes(state),
    bytesMax: bound().bytes,
    warning: fullness.warning,
    isReady: replica.isReady,
    ...group,
  };
}
