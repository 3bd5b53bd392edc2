import {
  type Endpoint,
  formatEndpoint,
  randomBetween,
  randomRatio,
  shuffle,
} from '@konsul/runtime/core/internal';
import type { SerfContext } from '../context.js';
import type { SnapshotLog } from '../snapshot-log.js';
import type { Intents } from './intents.js';

const HINT = 'they are tried again; if all have new addresses, join one of those';

/**
 * Rejoins the pool that is recorded in the snapshot. While this member is alone, it tries the
 * recorded members one after another, until one answers to its name and accepts. That one may be on
 * our side of a partition, so the members that are still missing are then treated like failed ones:
 * tried now and then, and forgotten after the reconnect timeout.
 *
 * Source: HashiCorp's Serf, except for the repetition: it tries each member only once.
 */
export class Rejoin {
  readonly #context: SerfContext;
  readonly #intents: Intents;
  readonly #snapshot: SnapshotLog;
  #startedAtMs = 0;
  /** Only the first round is logged, since the others repeat it. */
  #isFirstRound = true;
  #lastFailure = '';

  constructor(context: SerfContext, intents: Intents, snapshot: SnapshotLog) {
    this.#context = context;
    this.#intents = intents;
    this.#snapshot = snapshot;
  }

  start(): void {
    this.#startedAtMs = this.#context.nowMs;
    const names = [...this.#snapshot.missing.keys()];
    if (names.length === 0) return;
    // A join tells the peer of us before we can judge its answer.
    if (this.#context.options.validateRequest?.(names) === undefined) this.#try(this.#failedLast());
    else for (const name of names) this.#snapshot.forgetMissing(name);
  }

  /** Each member that does not answer can cost a timeout. */
  #failedLast(): readonly Endpoint[] {
    const rank = ({ name = '' }: Endpoint): number => Number(this.#snapshot.hasFailed(name));
    return [...this.#shuffled()].sort((one, other) => rank(one) - rank(other));
  }

  #shuffled(): readonly Endpoint[] {
    return shuffle(this.#context.rng, [...this.#snapshot.missing.values()]);
  }

  #try(waiting: readonly Endpoint[]): void {
    const [peer, ...rest] = waiting;
    if (peer === undefined) {
      if (this.#isFirstRound) {
        const fields = {
          count: this.#snapshot.missing.size,
          lastFailure: this.#lastFailure,
          hint: HINT,
        };
        this.#context.log('warn', 'no member that the snapshot remembers lets us join', fields);
      }
      this.#tryLater();
      return;
    }
    const member = peer.name;
    if (this.#isFirstRound) {
      this.#context.log('info', 'joining a member that the snapshot remembers', { member });
    }
    this.#context.commandSwim(
      (commandId) => ({ type: 'join', commandId, peers: [peer], isNameChecked: true }),
      (outcome) => {
        if (this.#context.state !== 'running') return;
        if (outcome.type !== 'joined') {
          const detail = outcome.type === 'join-failed' ? outcome.failures[0]?.detail : undefined;
          this.#lastFailure = `${formatEndpoint(peer)}: ${detail ?? outcome.type}`;
          this.#try(rest.filter(({ name = '' }) => this.#isKnown(name)));
          return;
        }
        this.#context.log('info', 'back in the pool that the snapshot remembers', { member });
        this.#intents.announceJoin();
        this.#tryLater();
      },
    );
  }

  #isKnown(name: string): boolean {
    return this.#snapshot.missing.has(name) || this.#context.members.get(name)?.status === 'alive';
  }

  #tryLater(): void {
    const { deadlines, nowMs, rng, config } = this.#context;
    this.#isFirstRound = false;
    if (config.reconnectIntervalMs === 0 || this.#snapshot.missing.size === 0) return;
    const delayMs = config.reconnectIntervalMs * randomBetween(rng, 0.5, 1);
    deadlines.schedule(nowMs + delayMs, () => {
      if (this.#context.state !== 'running') return;
      this.#reap();
      this.#try(this.#nextRound());
    });
  }

  /** The whole pool makes about one attempt per interval and missing member. */
  #nextRound(): readonly Endpoint[] {
    const { swim, rng } = this.#context;
    if (swim.liveMemberCount <= 1) return this.#failedLast();
    const isDue = randomRatio(rng) < this.#snapshot.missing.size / swim.liveMemberCount;
    return isDue ? this.#shuffled().slice(0, 1) : [];
  }

  /** A member that is alone keeps those that it last saw alive, since it has no other way back. */
  #reap(): void {
    const { swim, config, nowMs } = this.#context;
    if (nowMs - this.#startedAtMs <= config.reconnectTimeoutMs) return;
    for (const name of this.#snapshot.missing.keys()) {
      if (swim.liveMemberCount > 1 || this.#snapshot.hasFailed(name))
        this.#snapshot.forgetMissing(name);
    }
  }
}
