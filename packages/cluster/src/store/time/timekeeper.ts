import type { ServerStatus } from '../../node/group/group-server.js';
import type { Replica } from '../../node/group/replica.js';
import type { Host } from '../../node/host.js';
import type { GroupLinks } from '../../node/links.js';
import type { MemberAccess } from '../access/member-access.js';
import { dependsOnTime } from '../core/downtime.js';
import type { StoreStorage } from '../replica/store-storage.js';
import { TimeRecord } from '../replica/time-record.js';
import type { StoreVersion } from '../sending/store-version.js';
import { keepTime } from './leader-duty.js';
import { TermStart } from './term-start.js';
import { answerTimeCalls, callTime } from './time-calls.js';

const BACKUP_COMMAND_MS = 2_000;
/** A server asks the leader for the time after an entry that is later than this, but not more often. */
const LAG_MS = 50;
const ASK_PAUSE_MS = 1_000;

/** This server's part in the store's time: its record, and its tasks as a leader. */
export class Timekeeper {
  readonly record: TimeRecord;
  readonly #links: GroupLinks;
  readonly #host: Host;
  readonly #storage: StoreStorage;
  #replica: Replica | undefined;
  #start: TermStart | undefined;
  #askedAtMs = Number.NEGATIVE_INFINITY;

  /** Answers calls at once, since a leader does not wait for the time of a server that lacks the method. */
  constructor(storage: StoreStorage, links: GroupLinks, host: Host) {
    const record = new TimeRecord(storage.entryClock, host);
    this.record = record;
    this.#links = links;
    this.#host = host;
    this.#storage = storage;
    answerTimeCalls(
      links,
      host.clock,
      () => this.#replica && { id: this.#replica.server.status.own.id, record },
    );
  }

  run(replica: Replica, access: MemberAccess, version: StoreVersion): void {
    const storage = this.#storage;
    const parts = { replica, storage, version, links: this.#links, host: this.#host };
    this.#replica = replica;
    this.record.follow(replica);
    replica.server.onChange((status) => this.#correctDrift(status));
    // A leader that closes runs no task of `whileLeader`, but still takes the commands of the others.
    replica.server.onChange(({ isLeading, problem, view }) => {
      if (!isLeading || view === undefined) return;
      if (this.#start?.term === view.log.term && !this.#start.hasFailed) this.#start.tellServers();
      else if (problem === undefined) this.#start = new TermStart(view.log.term, parts);
    });
    // A restore takes the backup's date for that of its last command. A store that takes none is saved, too.
    replica.beforeBackup = async ({ signal }) => {
      if (!dependsOnTime(storage.state)) return;
      const deadline = access.deadline({ timeoutMs: BACKUP_COMMAND_MS, signal });
      await access.advanceTime(deadline).catch(() => undefined);
    };
    const isRecorded = (): boolean => this.#start?.isRecorded === true;
    replica.group.whileLeader((signal, term) =>
      keepTime(access, storage.entryClock, { signal, term, isRecorded }),
    );
  }

  #correctDrift({ leader, isLeading, view }: ServerStatus): void {
    const { entryClock } = this.#storage;
    if (leader === undefined || isLeading || entryClock.lagMs <= LAG_MS) return;
    const nowMs = this.#host.clock.nowMs();
    if (nowMs - this.#askedAtMs < ASK_PAUSE_MS || entryClock.reading?.term !== view?.log.term)
      return;
    this.#askedAtMs = nowMs;
    void callTime(this.#links, leader).then((answer) => {
      if (answer?.reading !== undefined) entryClock.limit(answer.reading, nowMs);
    });
  }
}
