import { Cancellation, Driver, paceOf } from '@konsul/runtime/internal';
import type { ServerParts } from '../../../../cluster/server-module.js';
import { forgoRest } from '../../../../request/long-answer.js';
import { fromRpcError } from '../../../../request/remote-failure.js';
import { cancelled } from '../../../../request/request-error.js';
import { entryOf } from '../../../../store/command-set.js';
import { treeOf } from '../../../../store/state.js';
import { commitCopy } from '../commands.js';
import { CopyCore, type CopyEffect, type CopyInput, type Progress } from '../copy-core.js';
import { type Copy, copyTable, type Mirror } from '../table.js';
import { AnswerReader } from './answer-reader.js';
import { askSource, failureOf } from './ask-source.js';
import { commitOf } from './commit.js';

/** Makes the calls and the log entries of one copy's core, until it is stopped. */
export class CopyDriver {
  readonly mirror: Mirror;
  readonly #server: ServerParts;
  readonly #stored: Copy;
  readonly #core: CopyCore;
  readonly #driver: Driver<CopyInput, CopyEffect>;
  readonly #reader: AnswerReader;
  #call = new Cancellation();
  #isStopped = false;

  constructor(server: ServerParts, mirror: Mirror, copy: Copy) {
    const { clock, logger } = server.context;
    this.mirror = mirror;
    this.#server = server;
    this.#stored = copy;
    this.#reader = new AnswerReader(copy, mirror.bytesMax);
    const { revision, state, isPartial, isFromBackup, since, source, successor, folder } = copy;
    const nowMs = clock.nowMs();
    const ageMs = Math.max(0, clock.wallMs() - copy.confirmedAtWallMs);
    const confirmedAtMs = copy.confirmedAtWallMs === 0 ? undefined : nowMs - ageMs;
    this.#core = new CopyCore({
      progress: {
        revision,
        state,
        isPartial,
        isFromBackup,
        since,
        source,
        successor,
        folder,
        confirmedAtMs,
      },
      bytesMax: mirror.bytesMax,
      nowMs,
    });
    this.#driver = new Driver<CopyInput, CopyEffect>({
      core: this.#core,
      clock,
      tick: { type: 'tick' },
      execute: (effect) => this.#execute(effect),
      onFault: (error) => {
        logger.error('a copy of a mirror has failed, and starts again', { error });
        this.stop();
      },
    });
  }

  /** The copy with its latest confirmation, which the log may lack. */
  get copy(): Copy {
    return this.#copyWith(this.#core.progress);
  }

  get reason(): string {
    return this.#core.reason;
  }

  /** A driver stops by itself when somebody else has changed its copy. */
  get isStopped(): boolean {
    return this.#isStopped;
  }

  stop(): void {
    this.#isStopped = true;
    this.#driver.stop();
    this.#call.abort();
  }

  #copyWith({ confirmedAtMs, ...progress }: Progress): Copy {
    const { clock } = this.#server.context;
    const confirmedAtWallMs =
      confirmedAtMs === undefined
        ? 0
        : Math.max(1, Math.floor(clock.wallMs() - (clock.nowMs() - confirmedAtMs)));
    return { ...this.#stored, ...progress, confirmedAtWallMs };
  }

  #execute(effect: CopyEffect): void {
    if (effect.type === 'cancel') this.#call.abort();
    else void (effect.type === 'ask' ? this.#ask(effect) : this.#write(effect));
  }

  async #ask({ since, keyCount }: Extract<CopyEffect, { type: 'ask' }>): Promise<void> {
    const { holder, context } = this.#server;
    const { key, datacenter } = this.#stored;
    const { revision, folder } = this.#core.progress;
    if (treeOf(holder.state, copyTable).get(key)?.revision !== revision) return this.stop();
    const signal = new Cancellation();
    this.#call = signal;
    const tell = (input: CopyInput): void => void (signal.aborted || this.#driver.input(input));
    const onProgress = (): void => tell({ type: 'receiving' });
    try {
      const call = { datacenter, since, keyCount, signal, onProgress };
      const answer = await askSource(this.#server, this.mirror, call);
      const pace = paceOf(context.clock);
      const spend = (bytes?: number): Promise<void> | undefined => {
        if (signal.aborted) throw cancelled();
        return pace.isDue(bytes) ? pace.next().then(onProgress) : undefined;
      };
      try {
        const held = { state: holder.state, folder };
        tell({ type: 'answered', ...(await this.#reader.read(answer, held, { spend })) });
      } finally {
        await forgoRest(answer);
      }
    } catch (error) {
      tell(failureOf(error, this.mirror));
    }
  }

  async #write({ progress, changes }: Extract<CopyEffect, { type: 'write' }>): Promise<void> {
    const { consensus, context } = this.#server;
    const copy = this.#copyWith(progress);
    const before = this.#core.progress;
    try {
      const commit = commitOf(before, copy, changes);
      const result = await consensus.propose(entryOf(commitCopy, commit));
      if (result.type !== 'value') return this.stop();
      this.#driver.input({ type: 'written', revision: result.value as number });
      if (copy.state === before.state) return;
      const fields = { mirror: copy.mirrorId, source: copy.datacenter, state: copy.state };
      context.logger.info('a copy of a mirror has changed its state', fields);
    } catch (error) {
      this.#driver.input({ type: 'not-written', reason: fromRpcError(error).detail });
    }
  }
}
