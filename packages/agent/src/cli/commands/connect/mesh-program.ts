import { createServer, type Server } from 'node:http';
import type { AgentApi } from '@konsul/discovery';
import type { MeshWorld } from '@konsul/mesh';
import { type Place, parsePlace } from '@konsul/mesh/core/internal';
import {
  booleanFlags,
  type FlagSpec,
  type FlagValues,
  valueFlags,
} from '@konsul/runtime/command-line/internal';
import { parseGoDurationMs, systemClock } from '@konsul/runtime/internal';
import { AgentError } from '../../../errors.js';
import { createAgentLogger } from '../../../telemetry/agent-logger.js';
import { MetricsSink } from '../../../telemetry/metrics-sink.js';
import { PROMETHEUS_CONTENT_TYPE, prometheusText } from '../../../telemetry/prometheus-text.js';
import type { CommandContext } from '../../command.js';
import { agentApi } from './agent-api.js';
import { withPortAdvice } from './port-advice.js';

/** Flags of the mesh programs: the proxy and the gateway. */
export const meshFlags: readonly FlagSpec[] = [
  ...booleanFlags({ 'log-json': 'Log in JSON.' }),
  ...valueFlags({
    'drain-time':
      'How long to wait for open connections to close after a stop signal, such as 30s. Default: 10s.',
    'log-level': 'The lowest level to log: trace, debug, info, warn or error. Default: info.',
    metrics:
      'Address at which Prometheus reads metrics, for example 127.0.0.1:9102. Default: none.',
  }),
];

/** A part of a proxy or gateway that accepts connections. */
export interface MeshPart {
  /** Stops accepting connections. Resolves when the open ones have ended. */
  readonly drain: () => Promise<void>;
  readonly stop: () => void;
}

/** The minimum time allowed for deregistering, even with a drain time of 0. */
const LEAVE_MS = 1000;
const LOG_LEVELS = ['trace', 'debug', 'info', 'warn', 'error'] as const;

/** Creates the logger, the metrics and the agent client for a proxy or gateway. */
export function meshWorldOf({ client, flags, host }: CommandContext): MeshWorld & {
  readonly metrics: MetricsSink;
} {
  const given = (flags.text('log-level') ?? 'info').toLowerCase();
  const level = LOG_LEVELS.find((one) => one === (given === 'err' ? 'error' : given));
  if (level === undefined) {
    throw new AgentError('INVALID_USAGE', `-log-level must be one of ${LOG_LEVELS.join(', ')}`);
  }
  // Refuse a wrong duration before anything is started.
  drainTimeOf(flags);
  const write = (line: string): void => host.stdout(line);
  const isJson = flags.isOn('log-json');
  const logger = createAgentLogger({ clock: systemClock, level, isJson, write });
  const metrics = new MetricsSink({ clock: systemClock, prefix: 'konsul' });
  const api: AgentApi = agentApi(client, client.address);
  return { api, clock: systemClock, rng: host.rng, logger, metrics };
}

/**
 * Runs until a signal to stop comes, then gives open connections the time of `-drain-time` to end.
 * A second signal ends them at once.
 */
export async function runUntilSignal(
  { flags, host, say }: CommandContext,
  { metrics, logger }: ReturnType<typeof meshWorldOf>,
  part: MeshPart,
  leave: () => Promise<void> = async () => undefined,
): Promise<number> {
  const drainMs = drainTimeOf(flags);
  const tryToLeave = (): Promise<void> =>
    leave().catch((error: unknown) => logger.warn('the registration stays', { error }));
  // Listen for signals before the metrics port is opened: an uncaught signal would end the process
  // without removing its registration.
  const { promise: second, resolve: onSecond } = Promise.withResolvers<void>();
  const first = new Promise<void>((resolve) => {
    let count = 0;
    host.onSignal((signal) => {
      if (signal === 'SIGHUP') return;
      count += 1;
      if (count === 1) resolve();
      else onSecond();
    });
  });
  const serving = withPortAdvice(serveMetrics(flags.text('metrics'), metrics), () => '-metrics');
  const server = await serving.catch(async (error: unknown) => {
    // Stop the listeners before the command fails: open ports would keep the process running.
    part.stop();
    await tryToLeave();
    throw error;
  });
  await first;
  say('No new connections are accepted; waiting for open ones to close.');
  // Cancel the pause once `Promise.race` has settled, or its timer would keep the process running.
  const ended = new AbortController();
  const drained = Promise.all([tryToLeave(), part.drain()]);
  await Promise.race([drained, host.pause(Math.max(drainMs, LEAVE_MS), ended.signal), second]);
  ended.abort();
  part.stop();
  server?.close();
  server?.closeAllConnections();
  return 0;
}

function drainTimeOf(flags: FlagValues): number {
  const text = flags.text('drain-time') ?? '10s';
  const drainMs = parseGoDurationMs(text);
  if (drainMs !== undefined && drainMs >= 0) return drainMs;
  throw new AgentError(
    'INVALID_USAGE',
    `-drain-time must be a duration such as 30s, got "${text}"`,
  );
}

/** Reads `HOST:PORT`, `:PORT` or `PORT`. @throws AgentError INVALID_USAGE */
export function placeOf(flag: string, text: string, host: string): Place {
  const place = parsePlace(text, host);
  if (place !== undefined) return place;
  throw new AgentError('INVALID_USAGE', `-${flag} must be like 10.0.0.1:8443, got "${text}"`);
}

async function serveMetrics(
  address: string | undefined,
  metrics: MetricsSink,
): Promise<Server | undefined> {
  if (address === undefined) return undefined;
  const server = createServer((request, response) => {
    const isMetrics = request.url?.split('?')[0] === '/metrics';
    response.statusCode = isMetrics ? 200 : 404;
    response.setHeader('Content-Type', PROMETHEUS_CONTENT_TYPE);
    response.end(isMetrics ? prometheusText(metrics.cumulative()) : 'See /metrics\n');
  });
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject);
    server.listen(placeOf('metrics', address, '127.0.0.1'), resolve);
  });
  return server;
}
