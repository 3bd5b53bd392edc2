import type { Endpoint } from '@konsul/runtime/core';
import type { SwimContext } from './context.js';
import type { JoinFailure } from './effect.js';
import type { CommandId, SwimCommand } from './input.js';
import type { PushPull } from './push-pull.js';

/** Peers that one join contacts at the same time. */
const PARALLEL_COUNT_MAX = 8;

type JoinCommand = Extract<SwimCommand, { readonly type: 'join' }>;

interface Join {
  readonly commandId: CommandId;
  readonly isNameChecked: boolean;
  readonly isDryRun: boolean;
  readonly waiting: Endpoint[];
  readonly failures: JoinFailure[];
  readonly startedAtMs: number;
  contactedCount: number;
  /**
   * The number of members that did not fit into our table: the maximum over all peers. A sum would
   * count members twice, because the peers know mostly the same ones.
   */
  turnedAwayCount: number;
  activeCount: number;
}

/** Exchanges state with every peer of a join, a few at a time, and reports the combined result. */
export class Joins {
  readonly #context: SwimContext;
  readonly #pushPull: PushPull;

  constructor(context: SwimContext, pushPull: PushPull) {
    this.#context = context;
    this.#pushPull = pushPull;
  }

  begin({ commandId, peers, isNameChecked = false, isDryRun = false }: JoinCommand): void {
    const join: Join = {
      commandId,
      isNameChecked,
      isDryRun,
      waiting: [...peers],
      failures: [],
      startedAtMs: this.#context.nowMs,
      contactedCount: 0,
      turnedAwayCount: 0,
      activeCount: 0,
    };
    this.#proceed(join);
  }

  #proceed(join: Join): void {
    while (join.activeCount < PARALLEL_COUNT_MAX) {
      const peer = join.waiting.shift();
      if (peer === undefined) break;
      join.activeCount += 1;
      this.#contact(join, peer);
    }
    if (join.activeCount === 0) this.#complete(join);
  }

  #contact(join: Join, peer: Endpoint): void {
    this.#pushPull.exchange(peer, {
      isJoin: true,
      isNameChecked: join.isNameChecked,
      isDryRun: join.isDryRun,
      handlers: {
        onDone: (turnedAwayCount) => {
          join.contactedCount += 1;
          join.turnedAwayCount = Math.max(join.turnedAwayCount, turnedAwayCount);
          this.#next(join);
        },
        onFailure: (failure) => {
          join.failures.push({ peer, ...failure });
          this.#next(join);
        },
      },
    });
  }

  #next(join: Join): void {
    join.activeCount -= 1;
    this.#proceed(join);
  }

  #complete(join: Join): void {
    const { commandId, contactedCount, failures, startedAtMs, turnedAwayCount } = join;
    const { nameHolder } = this.#context;
    const isNameHeld = nameHolder !== undefined && nameHolder.heardAtMs >= startedAtMs;
    const notes = {
      ...(isNameHeld ? { nameHeldBy: nameHolder.endpoint } : {}),
      ...(turnedAwayCount > 0 ? { turnedAwayCount } : {}),
    };
    const outcome =
      contactedCount > 0
        ? ({ type: 'joined', contactedCount, failures, ...notes } as const)
        : ({ type: 'join-failed', failures } as const);
    this.#context.complete(commandId, outcome);
  }
}
