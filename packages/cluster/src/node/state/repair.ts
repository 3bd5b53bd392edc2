import { isRpcError } from '@konsul/rpc';
import {
  type CancelSignal,
  createOccasionalLog,
  type OccasionalLog,
} from '@konsul/runtime/internal';
import type { Member } from '../../core/member.js';
import { failureOf, reasonOf } from '../../errors.js';
import { OWN_PREFIX } from '../../options.js';
import { textOfBytes } from '../../wire/json.js';
import type { GroupServer, GroupServerParts } from '../group/group-server.js';
import { notHere } from '../links.js';
import { takeFreshSnapshot } from './fresh-snapshot.js';

/**
 * The request is the caller's id. The leader answers with the index of an image, a space and
 * samples of the image, and then with its bytes.
 */
const IMAGE_METHOD = `${OWN_PREFIX}image`;
const IMAGE_MS = 3_600_000;
const FULL_DISK: ReadonlySet<string> = new Set(['ENOSPC', 'EDQUOT']);
const CATCH_UP_MS = 10_000;
/** While two programs run, each repair is soon undone, so repairs get a fifth of the time at most. */
const PAUSE_FACTOR = 4;
const PAUSE_MS_MIN = 1_000;
/** An image may have failed by its data, and a replica with other outcomes serves nobody meanwhile. */
const UNREPAIRED_PAUSE_MS = 60_000;

/** Replaces a replica by the leader's. Raft cannot, since it ignores a snapshot of a committed index. */
export class Repair {
  readonly #server: GroupServer;
  readonly #parts: GroupServerParts;
  readonly #log: OccasionalLog;
  #dueAtMs = 0;
  #count = 0;
  #lastSource: string | undefined;
  /** The processes that ran when the last repair began. */
  #runs: ReadonlySet<string> = new Set();

  constructor(server: GroupServer, parts: GroupServerParts) {
    this.#server = server;
    this.#parts = parts;
    this.#log = createOccasionalLog(parts.host);
    parts.links.handle(IMAGE_METHOD, (_, body) => this.#send(textOfBytes(body)));
  }

  /** The number of repairs that have begun. */
  get count(): number {
    return this.#count;
  }

  /** Whether the leader is another process, or a member has started, since the last repair. */
  get mayHaveOtherProgram(): boolean {
    const { leader } = this.#server.status;
    if (leader !== undefined && leader.run !== this.#lastSource) return true;
    return this.#presentRuns().some((run) => !this.#runs.has(run));
  }

  /** Ends the pause after the last repair. */
  hurry(): void {
    this.#dueAtMs = 0;
  }

  /**
   * Does nothing during the pause. `onReplaced` runs before any entry is applied to the image.
   *
   * @returns true if it has found that the replica cannot be repaired.
   */
  async run(leader: Member, signal: CancelSignal, onReplaced: () => void): Promise<boolean> {
    const { state, host } = this.#parts;
    const { clock, logger, metrics } = host;
    const startMs = clock.nowMs();
    const isNew = state.kept ? this.mayHaveOtherProgram : leader.run !== this.#lastSource;
    if (startMs < this.#dueAtMs && !isNew) return false;
    this.#lastSource = leader.run;
    this.#runs = new Set(this.#presentRuns());
    this.#count += 1;
    const message =
      "this member's copy differs from the leader's, and is being replaced. That is expected while a changed apply is deployed; otherwise apply is not deterministic, or something else changes the state";
    if (state.kept === undefined)
      this.#log.warn('differs', message, { leader: leader.name, index: state.hash.index });
    try {
      const isReplaced = await state.hold(async () => {
        if (!(await this.#replace(leader, signal))) return false;
        onReplaced();
        return true;
      });
      if (!isReplaced) return this.#noteKept(leader, startMs);
      metrics.increment('cluster.group.repairs');
      logger.info("this member's copy is replaced", {
        durationMs: Math.round(clock.nowMs() - startMs),
      });
      // Raft logs its own failures, and the replica is found again if an old snapshot brings it back.
      this.#replaceSnapshot().catch(() => undefined);
    } catch (error) {
      if (FULL_DISK.has(failureOf(error).code))
        this.#log.warn(
          'full',
          'the disk is too full to replace the copy; make room, as by deleting differing-copy',
        );
      // After another error of the machine itself, nobody knows what it holds.
      else if (!isRpcError(error)) this.#server.fail(error);
      else if (!signal.aborted)
        this.#log.warn('repair', 'the copy was not replaced', { reason: reasonOf(error) });
    }
    this.#pause(startMs, PAUSE_MS_MIN);
    return false;
  }

  #pause(startMs: number, pauseMsMin: number): void {
    const nowMs = this.#parts.host.clock.nowMs();
    this.#dueAtMs = nowMs + Math.max(pauseMsMin, PAUSE_FACTOR * (nowMs - startMs));
  }

  #presentRuns(): readonly string[] {
    return [...(this.#server.status.view?.servers.values() ?? [])].map(({ run }) => run);
  }

  #noteKept(leader: Member, startMs: number): boolean {
    const { state, host } = this.#parts;
    const isUnrepaired = state.unrepaired !== undefined;
    const head = "this member keeps its copy, since its program cannot take the leader's";
    const message = isUnrepaired
      ? `${head}. Its outcomes differ, so it neither answers reads nor leads`
      : `${head}. Its outcomes agree, so it answers reads, and tries again when a member restarts. That is expected while a changed form of the snapshot is deployed`;
    host.metrics.increment('cluster.group.failedRepairs');
    this.#log.warn(isUnrepaired ? 'unrepaired' : 'kept', message, {
      leader: leader.name,
      reason: state.kept?.reason,
    });
    this.#pause(startMs, isUnrepaired ? UNREPAIRED_PAUSE_MS : PAUSE_MS_MIN);
    return isUnrepaired;
  }

  async #replace(leader: Member, signal: CancelSignal): Promise<boolean> {
    const { state, links } = this.#parts;
    const id = Buffer.from(this.#server.status.own.id);
    await this.#keepAside(signal);
    const stream = links.stream(leader, IMAGE_METHOD, id, { timeoutMs: IMAGE_MS, signal });
    try {
      const head = textOfBytes((await stream.next()).value as Uint8Array);
      const [, index, samples] = /^(\d+) ?(.*)$/s.exec(head) ?? [];
      return await state.replace(Number(index), stream, JSON.parse(samples || '[]'));
    } finally {
      await stream.return(undefined);
    }
  }

  /** The replica that differs may hold the right data. */
  async #keepAside(signal: CancelSignal): Promise<void> {
    const { state, directory, host } = this.#parts;
    try {
      const path = await directory.keepFirstCopy(() => state.storage.snapshot(), signal);
      if (path !== undefined)
        host.logger.warn('the copy that differs is kept; delete it if you do not need it', {
          path,
        });
    } catch (error) {
      if (!signal.aborted) this.#log.warn('aside', 'the copy that differs was not kept', { error });
    }
  }

  /** The last snapshot on this disk still holds the replica that differed. */
  async #replaceSnapshot(): Promise<void> {
    const { raft } = this.#server.status;
    await raft?.readIndex();
    if (raft !== undefined && !this.#parts.state.hash.differs) await takeFreshSnapshot(raft);
  }

  async *#send(id: string): AsyncGenerator<Uint8Array> {
    const server = this.#server;
    const { directory, state } = this.#parts;
    const { raft, own } = server.status;
    if (raft === undefined) throw notHere('this server has no group');
    // A new index, since Raft keeps a snapshot of the present one, which may predate a repair here.
    const { index: snapshotIndex, samples } = await state
      .sampled(() => raft.barrier().then(() => takeFreshSnapshot(raft)))
      .catch((error: unknown) => {
        throw notHere(reasonOf(error));
      });
    // A state on disk that is ahead of its log would not open after a crash.
    const isLogged = (): boolean =>
      (server.look()?.log.progress.get(id)?.matchIndex ?? 0) >= snapshotIndex;
    await server.changes.until(() => isLogged() || !server.status.isLeading, CATCH_UP_MS);
    const store = directory.storesOf(own.id, own.group ?? '').snapshotStore;
    const snapshot = (await store.list()).find(({ index }) => index === snapshotIndex);
    if (!isLogged() || snapshot === undefined)
      throw notHere('the caller lacks entries of this leader');
    if (state.hash.differs) throw notHere("the leader's own copy differs");
    yield Buffer.from(`${snapshotIndex} ${JSON.stringify(samples)}`);
    yield* (await store.open(snapshot.id)).data;
  }
}
