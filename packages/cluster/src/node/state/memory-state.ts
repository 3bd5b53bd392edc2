import { digestOf } from '../../core/digest.js';
import {
  type Form,
  formOf,
  holdsCollection,
  type Misreading,
  misreadingOf,
  valueCount,
} from '../../core/snapshot-form.js';
import { reasonOf, refuseOption } from '../../errors.js';
import type { MemoryMachine } from '../../group.js';
import { decodeState, type EncodedState, encodeState } from '../../wire/state-json.js';
import type { Codec } from '../codec.js';
import { type Host, randomId } from '../host.js';
import { sleep } from '../waiting.js';

/** A time in a snapshot changes within the first pause if it counts milliseconds, or else seconds. */
const PAUSE_MS = { short: 5, long: 1_050 };

export interface Image extends EncodedState {
  /** It stems from a `restore` that has ignored most of a snapshot, on purpose or not. */
  readonly hasDroppedMost?: true | undefined;
}

/** The state of a program in memory, which is reached only through its `snapshot` and `restore`. */
export class MemoryState {
  readonly #machine: MemoryMachine<unknown, unknown, unknown>;
  readonly #host: Host;
  readonly #codec: Codec;
  readonly #form: Form;
  #differsFromItself = false;
  #hasPausedLong = false;
  #hasDroppedMost: Image['hasDroppedMost'];

  /** @throws ClusterError INVALID_CONFIG */
  constructor(
    machine: MemoryMachine<unknown, unknown, unknown>,
    { host, codec }: { readonly host: Host; readonly codec: Codec },
  ) {
    this.#machine = machine;
    this.#host = host;
    this.#codec = codec;
    // A mistake in these two should show at the start, so the empty state goes through a snapshot.
    const initial = machine.snapshot();
    if (initial === undefined) refuseOption('machine.snapshot must return the state');
    try {
      const encoded = this.#encode(initial);
      this.#form = formOf(initial);
      machine.restore(decodeState(encoded));
    } catch (error) {
      refuseOption(`machine.restore must take the result of machine.snapshot: ${reasonOf(error)}`);
    }
  }

  encode(): Image {
    return { ...this.#encode(this.#machine.snapshot()), hasDroppedMost: this.#hasDroppedMost };
  }

  /** Undefined if the state has no hash, or one that means nothing. */
  digest(): number | undefined {
    return this.#differsFromItself ? undefined : attempt(() => digestOf(this.#machine.snapshot()));
  }

  /** Finds out whether `snapshot` changes without a command. Nothing may be applied meanwhile. */
  async differsFromItself(pauseMs: number = PAUSE_MS.short): Promise<boolean> {
    if (this.#differsFromItself) return true;
    let last = this.digest();
    // A single change may be a damage from outside, which the audit must find.
    for (let count = 0; count < 2; count += 1) {
      await sleep(this.#host.clock, pauseMs);
      const next = this.digest();
      if (next === last) return false;
      last = next;
    }
    this.#differsFromItself = true;
    this.#host.logger.warn(
      'machine.snapshot gives different results for one state, as with the current time in it. So audits leave this copy out, and its repairs are not checked. Let snapshot return only what apply has stored',
    );
    return true;
  }

  /**
   * Takes a snapshot for which there is no alternative: at a start, from a backup, or in place of a
   * log that is gone. A new program may convert it, so it need not hash alike afterwards.
   *
   * @throws Error if the program has ignored most of it, and kept none of its collections.
   */
  load(image: Image): void {
    const { misreading } = this.#restore(image);
    this.#hasDroppedMost = misreading?.losesMost ? true : image.hasDroppedMost;
    if (misreading === undefined) return;
    const advice =
      'Run a program whose restore reads this form. To drop a field on purpose, let restore delete it from its argument';
    if (misreading.losesMost && !holdsCollection(this.#form, this.#machine.snapshot()))
      throw new Error(
        `machine.restore has ignored most of the state: ${misreading.reason}. ${advice}`,
      );
    this.#host.logger.warn(`machine.restore may not have understood the state. ${advice}`, {
      reason: misreading.reason,
    });
  }

  /**
   * Takes the leader's snapshot if the state then hashes like it, and otherwise goes back.
   *
   * @param onTaken - runs in the turn in which the state changes.
   * @returns the reason for going back.
   */
  async replace(image: Image, onTaken: () => void): Promise<string | undefined> {
    if (this.#wouldSpreadLoss(image))
      return "the leader's copy stems from a restore that has ignored most of a snapshot, and lacks most of this one";
    let reason = this.#tryReplace(image);
    if (reason !== undefined && !this.#differsFromItself) {
      const pauseMs = this.#hasPausedLong ? PAUSE_MS.short : PAUSE_MS.long;
      this.#hasPausedLong = true;
      if ((await this.differsFromItself()) || (await this.differsFromItself(pauseMs)))
        reason = this.#tryReplace(image);
    }
    if (reason === undefined) {
      this.#hasDroppedMost = image.hasDroppedMost;
      onTaken();
    }
    return reason;
  }

  /** A field that is dropped on purpose looks like one that is missed, until a replica still has the data. */
  #wouldSpreadLoss(image: Image): boolean {
    if (!image.hasDroppedMost || this.#hasDroppedMost) return false;
    const ownCount = attempt(() => valueCount(this.#machine.snapshot())) ?? 0;
    return ownCount > 2 * valueCount(decodeState(image));
  }

  /** Runs in one turn, so that the program never sees a state that is taken back. */
  #tryReplace(image: Image): string | undefined {
    const own = attempt(() => this.encode());
    // A state with a cycle has no way back.
    if (own === undefined) return void this.load(image);
    // The fields of a state that is a dictionary come and go, and say nothing about its form.
    const before = this.#machine.snapshot();
    const hasOwnForm = attempt(() => misreadingOf(this.#form, before, before)) === undefined;
    let reason: string;
    try {
      const { isExact, misreading } = this.#restore(image);
      if (hasOwnForm && misreading !== undefined) reason = misreading.reason;
      else if (isExact || this.#differsFromItself) return undefined;
      else reason = 'after restore, snapshot returns another state than restore was given';
    } catch (error) {
      reason = `restore threw: ${reasonOf(error)}`;
    }
    this.#goBack(own, image);
    return reason;
  }

  #goBack(own: EncodedState, image: EncodedState): void {
    if (this.#restore(own).isExact) return;
    // A `restore` that assigns fields has left those of the image in the state.
    const saved = decodeState(own);
    if (formOf(saved).kind !== 'an object') return;
    const strays = [...formOf(decodeState(image)).fields.keys()].filter(
      (name) => !Object.hasOwn(saved as object, name),
    );
    if (strays.length === 0) return;
    const cleared = Object.fromEntries(strays.map((name) => [name, undefined]));
    attempt(() => this.#machine.restore(Object.assign(saved as object, cleared)));
    this.#machine.restore(decodeState(own));
  }

  #restore(image: EncodedState): { isExact: boolean; misreading: Misreading | undefined } {
    const given = decodeState(image);
    const digest = attempt(() => digestOf(given));
    this.#machine.restore(given);
    const restored = attempt(() => this.#machine.snapshot());
    return {
      isExact: attempt(() => digestOf(restored)) === digest,
      misreading: attempt(() => misreadingOf(this.#form, given, restored)),
    };
  }

  #encode(state: unknown): EncodedState {
    return encodeState(state, `$${randomId(this.#host.rng)}`, this.#codec.onSnapshotLoss);
  }
}

/** A value with a cycle has neither a digest nor an encoding, and must stop nothing. */
export function attempt<Result>(work: () => Result): Result | undefined {
  try {
    return work();
  } catch {
    return undefined;
  }
}
