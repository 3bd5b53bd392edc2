import { type Endpoint, formatEndpoint, randomBetween, shuffle } from '@konsul/runtime/core';
import type { SerfContext } from '../context.js';
import type { Intents } from './intents.js';

const HINT = 'they are tried again; if all have new addresses, join one of those';

/**
 * Rejoins the pool that is recorded in the snapshot. Its members are tried one after another, in
 * random order, until one answers to its name and accepts. If none does and this member is still alone, they are tried
 * again about once per reconnect interval.
 *
 * Source: HashiCorp's Serf, except for the repetition: it tries each member only once.
 */
export class Rejoin {
  readonly #context: SerfContext;
  readonly #intents: Intents;
  #peers: readonly Endpoint[] = [];
  /** Only the first round is logged, since the others repeat it. */
  #isFirstRound = true;
  #lastFailure = '';

  constructor(context: SerfContext, intents: Intents) {
    this.#context = context;
    this.#intents = intents;
  }

  start(members: ReadonlyMap<string, Endpoint>): void {
    this.#peers = [...members.values()].filter(({ name }) => !this.#context.isLocal(name ?? ''));
    if (this.#peers.length > 0) this.#try(shuffle(this.#context.rng, this.#peers));
  }

  #try(waiting: readonly Endpoint[]): void {
    const [peer, ...rest] = waiting;
    if (peer === undefined) {
      if (this.#isFirstRound) {
        const fields = { count: this.#peers.length, lastFailure: this.#lastFailure, hint: HINT };
        this.#context.log('warn', 'no member that the snapshot remembers lets us join', fields);
      }
      this.#isFirstRound = false;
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
          this.#try(rest);
          return;
        }
        this.#context.log('info', 'back in the pool that the snapshot remembers', { member });
        this.#intents.announceJoin();
      },
    );
  }

  #tryLater(): void {
    const { deadlines, nowMs, rng, config } = this.#context;
    if (config.reconnectIntervalMs === 0) return;
    const delayMs = config.reconnectIntervalMs * randomBetween(rng, 0.5, 1);
    deadlines.schedule(nowMs + delayMs, () => {
      const { state, swim } = this.#context;
      if (state !== 'running' || swim.liveMemberCount > 1) return;
      this.#try(shuffle(rng, this.#peers));
    });
  }
}
