import { cpus, freemem, hostname, platform, release, totalmem, uptime } from 'node:os';
import type * as api from '@konsul/client/api';
import type { LogLevel } from '../../../config/settings.js';
import type { ApiRequest } from '../../../kit/http/api-request.js';
import {
  type ApiResponse,
  done,
  json,
  type StreamSink,
  TEXT_CONTENT_TYPE,
} from '../../../kit/http/api-response.js';
import { HttpError } from '../../../kit/http/http-error.js';
import type { AnswerTo, TypedRoute } from '../../../kit/http/typed-route.js';
import { RequestError } from '../../../request/request-error.js';
import { type BufferedLine, isAtLeast } from '../../../telemetry/log-buffer.js';
import { metricsJson } from '../../../telemetry/metrics-json.js';
import { PROMETHEUS_CONTENT_TYPE, prometheusText } from '../../../telemetry/prometheus-text.js';
import { VERSION } from '../../../version.js';
import { NO_BUILD_DATE } from './cluster-routes.js';
import type { AgentRouteContext } from './local-agent.js';

/** The agent's metrics, its log and version, and the machine it runs on. */
export function agentTelemetryRoutes(context: AgentRouteContext): readonly TypedRoute[] {
  return [
    {
      path: '/v1/agent/metrics',
      summary:
        'The metrics of the last finished 10-second interval or, with `format=prometheus`, the totals since the start.',
      rights: { GET: ['agent:read'] },
      methods: { GET: (request) => getMetrics(context, request) },
    },
    {
      path: '/v1/agent/metrics/prometheus',
      summary: 'The totals for Prometheus, with histograms and with the same names on every agent.',
      rights: { GET: ['agent:read'] },
      methods: {
        GET: async (request) => {
          await demandAgentRead(context, request);
          return forPrometheus(context.local.control.scrape());
        },
      },
    },
    {
      path: '/v1/agent/monitor',
      summary: 'Streams the log until the client disconnects.',
      rights: { GET: ['agent:read'] },
      methods: { GET: (request) => monitor(context, request) },
    },
    {
      path: '/v1/agent/version',
      summary: 'The version of the agent.',
      rights: { GET: [] },
      methods: {
        GET: () => json({ SHA: '', BuildDate: NO_BUILD_DATE, HumanVersion: VERSION, FIPS: '' }),
      },
    },
    {
      path: '/v1/agent/host',
      summary: 'The machine: memory, processors, system.',
      rights: { GET: ['operator:read'] },
      methods: {
        GET: async (request) => {
          await request.demand({ resource: 'operator', name: '', access: 'read' });
          return json(hostView(context));
        },
      },
    },
  ];
}

async function demandAgentRead({ config }: AgentRouteContext, request: ApiRequest): Promise<void> {
  await request.demand({ resource: 'agent', name: config.nodeName, access: 'read' });
}

async function getMetrics(
  context: AgentRouteContext,
  request: ApiRequest,
): Promise<AnswerTo<'GET /v1/agent/metrics'>> {
  const { local } = context;
  await demandAgentRead(context, request);
  if (!wantsPrometheus(request)) return json(metricsJson(local.control.metrics()));
  const totals = local.control.prometheus();
  if (totals === undefined) {
    const reason = 'Prometheus is not enabled since its retention time is not positive';
    // Answer 200 with an empty body if the Prometheus format is off: Consul's clients treat any
    // other status as a broken agent.
    return done({ 'X-Consul-Reason': reason });
  }
  return forPrometheus(prometheusText(totals));
}

function forPrometheus(text: string): ApiResponse<never> {
  const bytes = new TextEncoder().encode(text);
  return { type: 'bytes', bytes, contentType: PROMETHEUS_CONTENT_TYPE };
}

/**
 * Whether the caller wants the Prometheus format: by `format=prometheus`, or by the Accept header
 * that Prometheus itself sends.
 */
function wantsPrometheus(request: ApiRequest): boolean {
  if (request.text('format') === 'prometheus') return true;
  return request
    .header('accept')
    .split(',')
    .some((offer) =>
      /^\s*(application\/openmetrics-text|text\/plain\s*;\s*version=0)/i.test(offer),
    );
}

const logLevels: ReadonlyMap<string, LogLevel> = new Map([
  ['', 'info'],
  ['trace', 'trace'],
  ['debug', 'debug'],
  ['info', 'info'],
  ['warn', 'warn'],
  ['err', 'error'],
  ['error', 'error'],
]);

/**
 * Streams the log, beginning with recent lines, until the client disconnects or loses the right to
 * read it.
 */
async function monitor(
  context: AgentRouteContext,
  request: ApiRequest,
): Promise<AnswerTo<'GET /v1/agent/monitor'>> {
  const { local } = context;
  await demandAgentRead(context, request);
  const given = request.text('loglevel');
  const level = logLevels.get(given.toLowerCase());
  if (level === undefined) throw new HttpError(400, `Unknown log level: ${given}`);
  const isJson = request.isOn('logjson');
  const isWanted = (line: BufferedLine): boolean => isAtLeast(line.level, level);
  const textOf = (line: BufferedLine): string => `${isJson ? line.json() : line.text}\n`;
  const produce = ({ write, signal }: StreamSink): Promise<void> =>
    new Promise((resolve) => {
      let droppedCount = 0;
      const send = (line: BufferedLine): void => {
        if (!isWanted(line)) return;
        const notice = droppedCount === 0 ? '' : `[WARN] monitor left out ${droppedCount} lines\n`;
        const isTaken = write(`${notice}${textOf(line)}`);
        droppedCount = isTaken ? 0 : droppedCount + 1;
      };
      // One write takes all kept lines. Line by line, the socket would fill and drop the newest.
      write(local.control.logs.recent().filter(isWanted).map(textOf).join(''));
      const unsubscribe = local.control.logs.subscribe(send);
      const stopAsking = whileAllowed(context, request, () => finish());
      const finish = (): void => {
        stopAsking();
        unsubscribe();
        resolve();
      };
      signal.addEventListener('abort', finish);
      if (signal.aborted) finish();
    });
  return { type: 'stream', produce, contentType: TEXT_CONTENT_TYPE };
}

/** How often a stream checks that its caller may still read the log. */
const RIGHTS_INTERVAL_MS = 30_000;

/**
 * Checks the caller's rights at intervals, and calls `onEnd` when the caller may no longer read
 * this agent.
 * @returns a function that stops the checks.
 */
function whileAllowed(
  context: AgentRouteContext,
  request: ApiRequest,
  onEnd: () => void,
): () => void {
  const { clock } = context;
  let cancel: () => void = () => undefined;
  let isOver = false;
  const ask = async (): Promise<void> => {
    try {
      await demandAgentRead(context, request);
    } catch (error) {
      // Continue after all other errors: unreachable servers are no reason to end the stream.
      if (error instanceof RequestError && error.code === 'DENIED') return onEnd();
    }
    if (!isOver) arm();
  };
  const arm = (): void => {
    cancel = clock.schedule(clock.nowMs() + RIGHTS_INTERVAL_MS, () => void ask());
  };
  arm();
  return () => {
    isOver = true;
    cancel();
  };
}

function hostView({ clock }: AgentRouteContext): api.AgentHost {
  const total = totalmem();
  const available = freemem();
  return {
    Memory: { total, available, used: total - available },
    CPU: cpus().map(({ model, speed }, cpu) => ({ cpu, modelName: model, mhz: speed })),
    Host: {
      hostname: hostname(),
      os: platform(),
      kernelVersion: release(),
      uptime: Math.round(uptime()),
    },
    CollectionTime: Math.round(clock.wallMs() * 1e6),
    Errors: null,
  };
}
