import type { RouterServer } from '@konsul/federation-router';
import { type Clock, createOccasionalLog, type Logger, type Rng } from '@konsul/runtime/internal';
import type { Serf } from '@konsul/serf';
import type { AgentConfig } from '../config/agent-config.js';
import type { Conditions, Failure } from '../telemetry/conditions.js';
import { deviantClocks } from './clock-rule.js';
import { decodeServerTags } from './gossip/member-tags.js';
import type { PoolMember } from './gossip/pool-member.js';
import { createRepeater } from './repeater.js';

const INTERVAL_MS = 300_000;

/** The dependencies of the clock watch, including the servers whose clocks it compares with ours. */
export interface ClockWatchOptions {
  readonly config: Pick<AgentConfig, 'nodeName' | 'isServer'>;
  readonly lan: Pick<Serf, 'on' | 'off'>;
  /**
   * Servers of this datacenter. The first one is the server that this agent sends its requests to.
   */
  readonly servers: () => readonly RouterServer[];
  /**
   * How far a server's clock is ahead of this machine's; undefined if the server does not send its
   * time.
   */
  readonly askAheadMs: (server: RouterServer) => Promise<number | undefined>;
  readonly clock: Clock;
  readonly rng: Rng;
  readonly logger: Logger;
  readonly conditions?: Conditions;
}

/**
 * Compares this machine's clock with those of servers. Warns with the names of deviating machines,
 * because certificates, tokens and sessions depend on clocks. A server asks all other servers, a
 * client only the server that it sends its requests to.
 *
 * @returns a function that stops the comparison.
 */
export function watchClocks(options: ClockWatchOptions): () => void {
  const { lan, servers, askAheadMs, clock, logger } = options;
  const { nodeName, isServer } = options.config;
  const log = createOccasionalLog(options);
  const repeater = createRepeater({
    ...options,
    intervalMs: INTERVAL_MS,
    async task() {
      const others = servers().filter(({ name }) => name !== nodeName);
      const aheadMs = new Map<string, number>();
      const silent: string[] = [];
      for (const server of isServer ? others : others.slice(0, 1)) {
        try {
          const ahead = await askAheadMs(server);
          if (ahead !== undefined) aheadMs.set(server.name, ahead);
        } catch {
          silent.push(server.name);
        }
      }
      const failures: Failure[] = [];
      for (const deviant of deviantClocks(nodeName, aheadMs)) {
        const than = deviant.isOutvoted ? 'the other servers' : nodeName;
        const seconds = Math.round(Math.abs(deviant.aheadMs) / 100) / 10;
        const direction = deviant.aheadMs > 0 ? 'ahead of' : 'behind';
        const advice = 'synchronise the clocks (NTP), or certificates and tokens may be refused';
        const text = `the clock of ${deviant.node} is ${seconds} s ${direction} that of ${than}`;
        log.warn(deviant.node, `${text}; ${advice}`);
        failures.push({ evidence: text });
      }
      // `explain` compares the clocks of servers itself, at the moment of the question.
      if (!isServer) options.conditions?.replace('clock-differs', failures);
      // Throw an error, so that the comparison is repeated soon: a server that has just joined may
      // not be ready.
      if (silent.length > 0) throw new Error(`no answer from ${silent.join(', ')}`);
    },
    onError: (error) => logger.debug('the clocks of servers could not be compared', { error }),
  });
  const onJoin = (members: readonly PoolMember[]): void => {
    if (members.every(({ tags }) => decodeServerTags(tags) === undefined)) return;
    // Wait for one turn of the event loop, in which the router learns of the new servers.
    clock.defer(() => repeater.trigger());
  };
  lan.on('member-join', onJoin);
  return () => {
    lan.off('member-join', onJoin);
    repeater.stop();
  };
}
