import {
  type Cancel,
  createOccasionalLog,
  type OccasionalLog,
  randomUuid,
} from '@konsul/runtime/internal';
import type { ServerParts } from '../../../../cluster/server-module.js';
import { type ByteString, tableKey } from '../../../../store/byte-string.js';
import { entryOf } from '../../../../store/command-set.js';
import { treeOf } from '../../../../store/state.js';
import { commitCopy, confirmCopies } from '../commands.js';
import { destinationOf, emptyCopy } from '../definition.js';
import { COPY_COUNT_MAX, copyBlocker } from '../ownership.js';
import { copyTable, type Mirror, mirrorTable } from '../table.js';
import { sourcesOf } from './ask-source.js';
import { commitOf } from './commit.js';
import { CopyDriver } from './copy-driver.js';

/** A pattern finds a new datacenter within this time. */
const REVIEW_INTERVAL_MS = 5000;
const CONFIRM_INTERVAL_MS = 60_000;

/** Runs a driver for each copy, and begins the copies of new sources, while this server leads. */
export class Copies {
  readonly #server: ServerParts;
  readonly #onReviewed: () => void;
  readonly #log: OccasionalLog;
  readonly #drivers = new Map<ByteString, CopyDriver>();
  /** The folders whose first log entry is under way. */
  readonly #beginning = new Set<ByteString>();
  #cancelListener: Cancel | undefined;
  #cancelTimer: Cancel | undefined;
  #confirmAtMs = 0;

  constructor(server: ServerParts, onReviewed: () => void) {
    this.#server = server;
    this.#onReviewed = onReviewed;
    this.#log = createOccasionalLog(server.context);
  }

  get isRunning(): boolean {
    return this.#cancelListener !== undefined;
  }

  driverOf(key: ByteString): CopyDriver | undefined {
    return this.#drivers.get(key);
  }

  begin(): void {
    const { holder, context } = this.#server;
    this.#confirmAtMs = context.clock.nowMs() + CONFIRM_INTERVAL_MS;
    this.#cancelListener = holder.onChanged((touched) => {
      if (touched !== undefined) return;
      // A restore has replaced the copies, so open calls and waiting pieces belong to others.
      this.#stopDrivers();
      this.#reviewIn(0);
    });
    void this.review();
  }

  end(): void {
    this.#cancelListener?.();
    this.#cancelListener = undefined;
    this.#cancelTimer?.();
    this.#stopDrivers();
    this.#onReviewed();
  }

  /** Resolves when the copies of all known sources have begun, or have failed to. */
  async review(): Promise<void> {
    if (!this.isRunning) return;
    const mirrors = Array.from(treeOf(this.#server.holder.state, mirrorTable).entries());
    this.#cancelTimer?.();
    if (mirrors.length > 0) this.#reviewIn(REVIEW_INTERVAL_MS);
    this.#matchDrivers();
    this.#confirm();
    this.#onReviewed();
    const begun = mirrors.flatMap(({ value }) => this.#beginCopies(value));
    if (begun.length === 0) return;
    await Promise.all(begun);
    if (this.isRunning) this.#matchDrivers();
  }

  #reviewIn(delayMs: number): void {
    const { clock } = this.#server.context;
    this.#cancelTimer?.();
    this.#cancelTimer = clock.schedule(clock.nowMs() + delayMs, () => void this.review());
  }

  #stopDrivers(): void {
    for (const driver of this.#drivers.values()) driver.stop();
    this.#drivers.clear();
  }

  #matchDrivers(): void {
    const { state } = this.#server.holder;
    const [mirrors, copies] = [treeOf(state, mirrorTable), treeOf(state, copyTable)];
    for (const [key, driver] of this.#drivers) {
      const isSame = copies.get(key)?.id === driver.copy.id && !driver.isStopped;
      if (isSame && mirrors.get(tableKey(driver.mirror.id)) === driver.mirror) continue;
      driver.stop();
      this.#drivers.delete(key);
    }
    for (const { key, value: copy } of copies.entries()) {
      const mirror = mirrors.get(tableKey(copy.mirrorId));
      if (mirror === undefined || this.#drivers.has(key)) continue;
      this.#drivers.set(key, new CopyDriver(this.#server, mirror, copy));
    }
  }

  #beginCopies(mirror: Mirror): readonly Promise<void>[] {
    const { holder, context } = this.#server;
    const free = sourcesOf(this.#server, mirror)
      .map((datacenter) => ({ datacenter, key: destinationOf(mirror, datacenter) }))
      .filter(({ key }) => !this.#beginning.has(key) && !this.#drivers.has(key))
      .filter(({ key }) => copyBlocker(holder.state, mirror.id, key) === undefined);
    return free.slice(0, COPY_COUNT_MAX).map(async ({ datacenter, key }) => {
      const copy = emptyCopy(mirror, datacenter, randomUuid(context.rng), context.clock.wallMs());
      this.#beginning.add(key);
      await this.#propose(entryOf(commitCopy, commitOf(copy, copy, [])));
      this.#beginning.delete(key);
    });
  }

  /** One entry records the confirmations of all copies, so that idle mirrors hardly grow the log. */
  #confirm(): void {
    const { holder, context } = this.#server;
    if (context.clock.nowMs() < this.#confirmAtMs) return;
    this.#confirmAtMs = context.clock.nowMs() + CONFIRM_INTERVAL_MS;
    const stored = treeOf(holder.state, copyTable);
    const confirmations = Array.from(this.#drivers.values(), ({ copy }) => copy).filter(
      ({ key, state, confirmedAtWallMs }) =>
        state === 'current' && confirmedAtWallMs > (stored.get(key)?.confirmedAtWallMs ?? 0),
    );
    if (confirmations.length > 0) void this.#propose(entryOf(confirmCopies, { confirmations }));
  }

  /** The next review repeats an entry that has failed. */
  async #propose(entry: Uint8Array): Promise<void> {
    await this.#server.consensus.propose(entry).catch((error: unknown) => {
      if (this.isRunning) this.#log.warn('mirrors', 'a mirror cannot write to the log', { error });
    });
  }
}
