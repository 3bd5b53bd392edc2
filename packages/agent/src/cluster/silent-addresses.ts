import type { Cancel, Clock, Logger, Rng } from '@konsul/runtime';
import { parseEndpoint } from '@konsul/runtime/internal';
import type { Serf } from '@konsul/serf';
import { withoutSecrets } from '../config/join-query.js';
import { joinReason } from './gossip/join-reason.js';
import { createRepeater } from './repeater.js';
import type { ServerModule } from './server-module.js';

/** The pause between two tries of an address doubles up to this many intervals. */
const INTERVAL_COUNT_MAX = 4;

export interface FurtherTries {
  readonly pool: Pick<Serf, 'members' | 'on' | 'off'>;
  readonly join: Serf['join'];
  readonly addresses: readonly string[];
  readonly defaultPort: number;
  readonly intervalMs: number;
  readonly clock: Clock;
  readonly rng: Rng;
  readonly logger: Logger;
}

interface Silence {
  readonly reason: string;
  readonly intervalCount: number;
  /** The rounds that pass before the next try. */
  skipCount: number;
}

/**
 * The addresses of `retry_join_wan` that have not answered since the agent's start. Each may lead to
 * servers that know nothing of this pool, so gossip would never find them. An address that has answered
 * once is left to gossip, and so stays out after an operator has removed its server.
 */
export class SilentAddresses implements ServerModule {
  readonly #answered = new Set<string>();
  readonly #silent = new Map<string, Silence>();
  #stop: Cancel | undefined;

  /** The addresses whose last try has failed, without the secrets of a provider's query. */
  list(): readonly { readonly address: string; readonly reason: string }[] {
    return Array.from(this.#silent, ([address, { reason }]) => ({
      address: withoutSecrets(address),
      reason,
    }));
  }

  /** Call it once, when some address has answered. */
  tryFurther(tries: FurtherTries): void {
    const { pool, intervalMs, clock, rng, logger } = tries;
    const review = (): void => this.#review(tries);
    const repeater = createRepeater({
      intervalMs,
      clock,
      rng,
      task: async () => {
        review();
        const open = new Set(tries.addresses).difference(this.#answered);
        await Promise.all(Array.from(open, (address) => this.#try(address, tries)));
      },
      onError: (error) => logger.warn('failed to try the addresses of retry_join_wan', { error }),
    });
    pool.on('member-join', review);
    repeater.trigger();
    this.#stop = () => {
      pool.off('member-join', review);
      repeater.stop();
    };
  }

  stop(): void {
    this.#stop?.();
    this.#silent.clear();
  }

  /** An address also counts as answered if gossip has brought a member that has it. */
  #review({ pool, addresses, defaultPort }: FurtherTries): void {
    const open = new Set(addresses).difference(this.#answered);
    const members = open.size === 0 ? [] : pool.members();
    for (const address of open) {
      const { host, port } = parseEndpoint(address, defaultPort) ?? {};
      if (!members.some(({ endpoint }) => endpoint.host === host && endpoint.port === port))
        continue;
      this.#answered.add(address);
      this.#silent.delete(address);
    }
  }

  async #try(address: string, { join, logger }: FurtherTries): Promise<void> {
    const before = this.#silent.get(address);
    if (before !== undefined && before.skipCount > 0) {
      before.skipCount -= 1;
      return;
    }
    const fields = { address: withoutSecrets(address) };
    try {
      await join([address], { ignoreOldEvents: true });
      this.#answered.add(address);
      if (this.#silent.delete(address)) logger.info('an address of retry_join_wan answers', fields);
    } catch (error) {
      if (this.#answered.has(address)) return;
      const reason = joinReason(error);
      const intervalCount = Math.min(2 * (before?.intervalCount ?? 0.5), INTERVAL_COUNT_MAX);
      this.#silent.set(address, { reason, intervalCount, skipCount: intervalCount - 1 });
      if (before === undefined)
        logger.info('an address of retry_join_wan is tried further', { ...fields, reason });
    }
  }
}

export function silentAddresses(): SilentAddresses {
  return new SilentAddresses();
}
