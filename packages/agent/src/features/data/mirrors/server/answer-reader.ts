import type { Pace } from '@konsul/runtime/internal';
import type { ByteString } from '../../../../store/byte-string.js';
import { type State, treeOf } from '../../../../store/state.js';
import { bytesOfRow } from '../../kv/row-bytes.js';
import { kvTable } from '../../kv/table.js';
import { CHECKSUM_MODULUS, type ChangesItem, type PrefixSummary } from '../changes.js';
import { Comparison } from '../comparison.js';
import type { ComparedAnswer } from '../copy-core.js';
import type { Content, Copy } from '../table.js';
import { Checksums, hashOfKey } from './checksum.js';
import { CopySizes } from './copy-sizes.js';

/** An answer of a source, whose rest may still be on its way. */
export interface SourceAnswer {
  readonly summary: PrefixSummary;
  readonly value: readonly ChangesItem[];
  readonly rest?: AsyncIterable<readonly ChangesItem[]>;
}

/** Compares the answers of one source with its copy, in turns of the event loop. */
export class AnswerReader {
  readonly #copy: Pick<Copy, 'id' | 'key' | 'prefix'>;
  readonly #bytesMax: number;
  readonly #checksums: Checksums;
  readonly #sizes: CopySizes;

  constructor(copy: Pick<Copy, 'id' | 'key' | 'prefix'>, bytesMax: number) {
    this.#copy = copy;
    this.#bytesMax = bytesMax;
    this.#sizes = new CopySizes(copy, bytesMax);
    this.#checksums = new Checksums((pair) =>
      pair.key === copy.key ? 0 : this.#hashOf(pair.key.slice(copy.key.length), pair),
    );
  }

  async read(
    answer: SourceAnswer,
    { state, folder }: { readonly state: State; readonly folder: Content | undefined },
    pace: Pick<Pace, 'spend'>,
  ): Promise<ComparedAnswer> {
    const { summary } = answer;
    const { id, key, prefix } = this.#copy;
    const pairs = treeOf(state, kvTable);
    const keysSum = await inTurns(this.#checksums.of(pairs, key), pace);
    const comparison = new Comparison({
      copy: { id, key, prefix, folder },
      pairs,
      checksum: (keysSum + (folder ? this.#hashOf('', folder) : 0)) % CHECKSUM_MODULUS,
      hashOf: (name, content) => this.#hashOf(name, content),
    });
    let [receivedBytes, countedBytes] = [0, 0];
    for await (const part of partsOf(answer)) {
      for (const { change } of part) {
        if (change === undefined) continue;
        receivedBytes += change.name.length + change.value.length;
        countedBytes += bytesOfRow({ key: change.name, value: change.value });
        comparison.add(change);
        await pace.spend(change.value.length);
      }
      // The quota bounds the memory here, whatever the summary has said.
      if (countedBytes > this.#bytesMax) break;
    }
    const isWhole = countedBytes <= this.#bytesMax && summary.bytes <= this.#bytesMax;
    const difference = isWhole ? await inTurns(comparison.finish(summary), pace) : undefined;
    const size = await inTurns(this.#sizes.of(state, folder, difference?.changes ?? []), pace);
    return { summary, receivedBytes, difference, size };
  }

  #hashOf(name: ByteString, content: Content): number {
    return hashOfKey(this.#copy.prefix + name, content);
  }
}

async function* partsOf({ value, rest }: SourceAnswer): AsyncGenerator<readonly ChangesItem[]> {
  yield value;
  if (rest !== undefined) yield* rest;
}

async function inTurns<Result>(
  steps: Generator<number | undefined, Result>,
  pace: Pick<Pace, 'spend'>,
): Promise<Result> {
  for (;;) {
    const step = steps.next();
    if (step.done === true) return step.value;
    const turn = pace.spend(step.value);
    if (turn !== undefined) await turn;
  }
}
