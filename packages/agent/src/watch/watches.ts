import type { ApiClient } from '@konsul/client/fetch';
import type { Clock, Logger, Rng } from '@konsul/runtime';
import type { ConfiguredWatch } from '../config/watch-subject.js';
import type { MachineTrust } from '../outgoing/machine-trust.js';
import { type Conditions, conditionOf } from '../telemetry/conditions.js';
import { runWatch } from './run-watch.js';
import { createWatchHandler, handlerName } from './watch-handler.js';
import type { CheckedSubject } from './watch-read.js';

export interface WatchesOptions {
  /** A client of this agent with a token, or with the agent's default token if that is empty. */
  readonly clientFor: (token: string) => ApiClient;
  readonly rng: Rng;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly conditions?: Conditions;
  readonly trust: MachineTrust;
}

/** The watches of the configuration. */
export interface Watches {
  /**
   * Starts these watches, and stops all others. A watch that is already running is not restarted.
   * If it were, a handler that requests a reload would be called again by that reload, in an
   * endless loop.
   */
  run(watches: readonly ConfiguredWatch[]): void;
  /** Stops all watches. A handler that is running is not interrupted. */
  stop(): void;
}

/**
 * Creates watches, which call programs or URLs when something changes. They run independently, so
 * that a slow handler does not delay the others.
 */
export function createWatches(options: WatchesOptions): Watches {
  const running = new Map<string, AbortController>();
  let startedCount = 0;
  const run = (watches: readonly ConfiguredWatch[]): void => {
    const wanted = new Map(watches.map((watch) => [JSON.stringify(watch), watch]));
    for (const [definition, end] of running) {
      if (wanted.has(definition)) continue;
      running.delete(definition);
      end.abort();
    }
    for (const [definition, watch] of wanted) {
      if (running.has(definition)) continue;
      const end = new AbortController();
      running.set(definition, end);
      startedCount += 1;
      void runOne(watch, { ...options, name: `${watch.type} watch ${startedCount}` }, end.signal);
    }
  };
  return { run, stop: () => run([]) };
}

function runOne(
  watch: ConfiguredWatch,
  {
    clientFor,
    clock,
    rng,
    logger,
    trust,
    conditions,
    name,
  }: WatchesOptions & { readonly name: string },
  signal: AbortSignal,
): Promise<void> {
  const run = createWatchHandler(watch, trust);
  const about = { type: watch.type, handler: handlerName(watch) };
  const query = conditionOf(conditions, 'watch-failing', `the query of ${name}`);
  const handler = conditionOf(conditions, 'watch-failing', `the handler of ${name}`);
  // The errors can hold keys, addresses with secrets, and the output of programs.
  const evidence = 'the log of the agent has the reason';
  const host = {
    client: clientFor(watch.token ?? ''),
    clock,
    rng,
    onFailure: (error: unknown, retryMs: number) => {
      logger.error('a watch failed, and is tried again', { ...about, error, retryMs });
      query.raise(evidence);
    },
    onAnswer: query.clear,
    handle: async (change: Parameters<typeof run>[0]): Promise<void> => {
      try {
        logger.debug('watch handler output', { ...about, output: await run(change) });
        handler.clear();
      } catch (error) {
        logger.error('a watch handler failed', { ...about, error });
        handler.raise(evidence);
      }
    },
  };
  return runWatch(watch as CheckedSubject, host, signal).finally(() => {
    query.clear();
    handler.clear();
  });
}
