import type { Home } from '@konsul/replicator/core';
import { assumedHome, drawId, homeOf, isOpen } from '@konsul/replicator/internal';
import { createOccasionalLog } from '@konsul/runtime/internal';
import { createRepeater, type Repeater } from '../../../../cluster/repeater.js';
import type { ServerParts } from '../../../../cluster/server-module.js';
import { roleOf } from '../table.js';
import type { Federation } from './federation.js';
import { federationSubject } from './federation-subject.js';
import { type ReturnWait, waitForHome } from './return-rule.js';

const INTERVAL_MS = 1000;

type Parts = Pick<ServerParts, 'context' | 'holder' | 'consensus'>;

/**
 * Does the leader's duties for the federation's home. The primary gives a federation its first
 * home, and applies `global_data.return_home_after`. The home publishes its default policy.
 */
export class HomeKeeper {
  readonly #server: Parts;
  readonly #federation: Federation;
  readonly #act: Federation['act'];
  readonly #repeater: Repeater;
  #wait: ReturnWait | undefined;

  /** @param act executes a request with all the checks of an operator's. */
  constructor(server: Parts, federation: Federation, act: Federation['act']) {
    this.#act = act;
    this.#server = server;
    this.#federation = federation;
    const log = createOccasionalLog(server.context);
    this.#repeater = createRepeater({
      ...server.context,
      intervalMs: INTERVAL_MS,
      subject: federationSubject(server.holder),
      task: () => this.#keep(),
      onError: (error) => log.warn('home', "failed to maintain the federation's home", { error }),
    });
  }

  stop(): void {
    this.#repeater.stop();
  }

  async #keep(): Promise<void> {
    const { consensus, context, holder } = this.#server;
    const { record } = roleOf(holder.state);
    if (!consensus.isLeading) {
      this.#wait = undefined;
      return;
    }
    const home = this.#wantedHome();
    if (home !== undefined && home !== record?.home) {
      // The action changes nothing, and only carries the home.
      const action = { type: 'reap', keys: [] } as const;
      await this.#federation.store.commit({ action, home, random: drawId(context.rng), pool: [] });
    }
    await this.#returnIfDue();
  }

  /** Returns the recorded home itself if nothing is to change. */
  #wantedHome(): Home | undefined {
    const { context, holder } = this.#server;
    const { datacenter, acl } = context.config;
    const role = roleOf(holder.state);
    if (role.record === undefined) return undefined;
    // A primary without a lease may have been replaced long ago.
    const isPrimary = isOpen(role, datacenter) && this.#federation.hasLease;
    const home = role.record.home ?? (isPrimary ? assumedHome(role.record) : undefined);
    const defaultPolicy = acl.isEnabled === true ? acl.defaultPolicy : 'allow';
    if (home?.datacenter !== datacenter || home.defaultPolicy === defaultPolicy) return home;
    return { ...home, defaultPolicy, revision: home.revision + 1 };
  }

  async #returnIfDue(): Promise<void> {
    const { config, clock, logger } = this.#server.context;
    const { record } = roleOf(this.#server.holder.state);
    const afterMs = config.globalData.returnHomeAfterMs;
    const isAway = afterMs > 0 && record !== undefined && homeOf(record) !== record.primary;
    const report = isAway ? this.#federation.status() : undefined;
    this.#wait = report && waitForHome(this.#wait, report, clock.nowMs());
    if (this.#wait === undefined || clock.nowMs() - this.#wait.sinceMs < afterMs) return;
    const { home: datacenter, epoch } = this.#wait;
    // A switch that fails has held up global writes, so the next one waits the whole time again.
    this.#wait = undefined;
    logger.info('returning the primary to its home', { home: datacenter });
    await this.#act({ action: 'switch', datacenter, epoch, without: 'nobody' });
  }
}
