// A source and a copy of it, with the real read, comparison, core and reducers, and without a network.
import type { ServerParts } from '../../src/cluster/server-module.js';
import { kvTable } from '../../src/features/data/kv/table.js';
import { type ChangesItem, changesCodec } from '../../src/features/data/mirrors/changes.js';
import {
  commitCopy,
  createAdoptingMirror,
  createMirror,
} from '../../src/features/data/mirrors/commands.js';
import {
  CopyCore,
  type CopyCoreOptions,
  type CopyEffect,
  type CopyInput,
} from '../../src/features/data/mirrors/copy-core.js';
import { emptyCopy } from '../../src/features/data/mirrors/definition.js';
import { AnswerReader } from '../../src/features/data/mirrors/server/answer-reader.js';
import { commitOf } from '../../src/features/data/mirrors/server/commit.js';
import { kvChanges, sourceRule } from '../../src/features/data/mirrors/server/source.js';
import { type Copy, copyTable } from '../../src/features/data/mirrors/table.js';
import { stateSchema } from '../../src/features/state-machine.js';
import type { Call } from '../../src/request/call.js';
import type { Command as StoreCommand } from '../../src/store/command.js';
import type { CommandResult } from '../../src/store/command-failure.js';
import { entryOf } from '../../src/store/command-set.js';
import { allOf, type Filtered } from '../../src/store/filtered.js';
import { setIndexOffset } from '../../src/store/index-offset.js';
import { demand } from '../../src/store/message.js';
import { treeOf } from '../../src/store/state.js';
import { StateHolder } from '../../src/store/state-holder.js';
import { StateTransaction } from '../../src/store/state-transaction.js';
import { ignoredWatches } from '../../src/store/watch-set.js';
import { type Command, encodeCommand } from './commands.js';

type Ask = Extract<CopyEffect, { type: 'ask' }>;

/** The state of one datacenter. */
export class Site {
  holder: StateHolder = new StateHolder(stateSchema);
  clusterId = 'first';

  apply(command: Command): CommandResult {
    return this.holder.apply(encodeCommand(command), this.holder.appliedIndex + 1);
  }

  run<Input>(command: StoreCommand<string, Input, unknown>, input: Input): CommandResult {
    return this.holder.apply(entryOf(command, input), this.holder.appliedIndex + 1);
  }

  put(key: string, value: string = 'x', flags: bigint = 0n): CommandResult {
    return this.apply({ type: 'kv-set', key, value: Buffer.from(value, 'latin1'), flags });
  }

  /** Loses all data. With the same id, it stands for servers that have fixed node ids. */
  rebuild(clusterId: string): void {
    this.holder = new StateHolder(stateSchema);
    this.clusterId = clusterId;
  }

  /** Returns a function that restores the present state on a new disk. */
  save(): (clusterId: string) => void {
    const { state, appliedIndex } = this.holder;
    return (clusterId) => {
      const transaction = new StateTransaction(state, appliedIndex);
      setIndexOffset(transaction, 0, appliedIndex);
      this.rebuild(clusterId);
      this.holder.abandon(transaction.commit().state, appliedIndex + 1);
    };
  }

  /** The values below a prefix, by their names without it. */
  values(prefix: string): Record<string, string> {
    const entries = Array.from(treeOf(this.holder.state, kvTable).entries(prefix));
    const textOf = (bytes: Uint8Array) => Buffer.from(bytes).toString('latin1');
    return Object.fromEntries(
      entries.map(({ key, value }) => [key.slice(prefix.length), textOf(value.value)]),
    );
  }

  /** Reads as a server does. `isWaiting` tells whether a blocking query would not be answered yet. */
  changes(
    prefix: string,
    { since, keyCount }: Omit<Ask, 'type'>,
    bytesMax: number,
  ): { items: readonly ChangesItem[]; isWaiting: boolean } {
    const { holder, clusterId } = this;
    const parts = { context: { config: { datacenter: 'a' } }, holder, clusterId: () => clusterId };
    const rule = sourceRule(parts as unknown as ServerParts);
    const endpoint = rule.wrapRead?.(kvChanges as never, {} as Call, () => () => true);
    const request = { prefix, since, keyCount: keyCount ?? 0, bytesMax };
    const { index = 0, value } = endpoint?.read(holder.state, request, ignoredWatches) ?? {};
    const sent = changesCodec.encode(allOf(value as Filtered<ChangesItem>));
    return { items: demand(changesCodec.decode(sent)), isWaiting: index <= since };
  }
}

export interface PairOptions extends Partial<Pick<CopyCoreOptions, 'bytesMax' | 'entry'>> {
  readonly source?: Site;
  readonly reader?: Site;
  readonly prefix?: string;
  readonly to?: string;
  readonly isAdopting?: boolean;
}

export class MirroredPair {
  readonly source: Site;
  readonly reader: Site;
  readonly prefix: string;
  readonly to: string;
  readonly id: string;
  /** Everything that the core has asked for, and the items of the answers. */
  readonly asked: Ask[] = [];
  readonly received: ChangesItem[][] = [];
  nowMs = 1_000_000;
  core!: CopyCore;
  /** Called after each log entry of the copy. */
  onCommit: () => void = () => undefined;
  /** While it is set, the log refuses entries with this reason. */
  logRefusal: string | undefined;
  refusedCount = 0;
  #call: Ask | undefined;
  #answers!: AnswerReader;
  readonly #options: PairOptions;

  constructor(options: PairOptions = {}) {
    const { source = new Site(), reader = new Site(), prefix = 'out/', to = 'in/' } = options;
    [this.source, this.reader, this.prefix, this.to] = [source, reader, prefix, to];
    this.#options = options;
    this.id = `mirror-to-${to}`;
    const mirror = { id: this.id, from: 'a', prefix, to, token: '', bytesMax: 1 };
    reader.run(options.isAdopting ? createAdoptingMirror : createMirror, mirror);
    const copy = emptyCopy(mirror, 'a', `<copy in ${to}>`, 1);
    reader.run(commitCopy, commitOf(copy, copy, []));
    this.restart();
  }

  get copy(): Copy {
    return treeOf(this.reader.holder.state, copyTable).get(this.to) as Copy;
  }

  /** The keys of the copy, with the source's folder key in place of the status. */
  get values(): Record<string, string> {
    const { '': _, ...values } = this.reader.values(this.to);
    const { folder } = this.copy;
    return folder ? { '': Buffer.from(folder.value).toString('latin1'), ...values } : values;
  }

  get status(): Record<string, unknown> {
    return JSON.parse(this.reader.values(this.to)[''] ?? '');
  }

  /** Begins again from the log, as a new leader does. */
  restart(): void {
    const { bytesMax = 1_000_000, entry } = this.#options;
    const progress = { ...this.copy, confirmedAtMs: this.copy.confirmedAtWallMs || undefined };
    this.core = new CopyCore({ progress, bytesMax, entry, nowMs: this.nowMs });
    this.#answers = new AnswerReader(this.copy, bytesMax);
    this.#call = undefined;
  }

  step(input: CopyInput): void {
    const effects = [...this.core.step(input, this.nowMs)];
    for (let effect = effects.shift(); effect !== undefined; effect = effects.shift()) {
      if (effect.type === 'ask') this.asked.push(effect);
      if (effect.type !== 'write') this.#call = effect.type === 'ask' ? effect : undefined;
      else effects.push(...this.core.step(this.#write(effect), this.nowMs));
    }
  }

  /** Moves the time to the core's next deadline. */
  tick(): void {
    this.nowMs = Math.max(this.nowMs, this.core.nextDeadlineMs() ?? 0);
    this.step({ type: 'tick' });
  }

  /** Moves the time until a call is open. */
  ask(): Ask {
    for (let count = 0; this.#call === undefined; count += 1) {
      if (count > 1000) throw new Error('the core asks no more');
      this.tick();
    }
    return this.#call;
  }

  /** Ends the next call with this input. */
  reply(input: CopyInput): void {
    this.ask();
    this.#call = undefined;
    this.step(input);
  }

  /** Lets the source answer the next call. `meddle` may change the answer on its way. */
  async answer(meddle: (items: ChangesItem[]) => ChangesItem[] = (items) => items): Promise<void> {
    const { bytesMax = 1_000_000 } = this.#options;
    const value = meddle([...this.source.changes(this.prefix, this.ask(), bytesMax).items]);
    this.received.push(value);
    const answer = { summary: value[0]?.summary as never, value };
    const held = { state: this.reader.holder.state, folder: this.core.progress.folder };
    const compared = await this.#answers.read(answer, held, { spend: () => undefined });
    this.reply({ type: 'answered', ...compared });
  }

  /** Two answers, since the first may lead to a read of all keys. */
  async settle(): Promise<void> {
    await this.answer();
    await this.answer();
  }

  #write({ progress, changes }: Extract<CopyEffect, { type: 'write' }>): CopyInput {
    if (this.logRefusal !== undefined) {
      this.refusedCount += 1;
      return { type: 'not-written', reason: this.logRefusal };
    }
    const copy = { ...this.copy, ...progress, confirmedAtWallMs: progress.confirmedAtMs ?? 0 };
    const result = this.reader.run(commitCopy, commitOf(this.core.progress, copy, changes));
    if (result.type !== 'value') throw new Error(JSON.stringify(result));
    this.onCommit();
    return { type: 'written', revision: result.value as number };
  }
}
