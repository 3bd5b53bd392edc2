import {
  type Clock,
  createOccasionalLog,
  type Disk,
  type Logger,
  type MetricLabels,
  type Metrics,
  type Network,
  type OccasionalLog,
} from '@konsul/runtime/internal';
import { createSerf, type Serf, type SerfMember, type SerfOptions, type Veto } from '@konsul/serf';
import { withRefusals } from './refused-joins.js';

export interface PoolReporting {
  /**
   * The pool's name in log lines and metrics: `LAN`, `WAN`, or the name of a segment or an area.
   */
  readonly poolName: string;
  /** The labels of all metrics of the pool. */
  readonly labels: MetricLabels;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly clock: Clock;
  readonly disk?: Disk;
  readonly network?: Network | undefined;
}

/**
 * Creates a gossip pool and reports two events in the agent's words: members that were
 * refused, with the reason, and two machines that use one name. Name conflicts are counted as
 * `serf.member.conflict` by pool.
 *
 * As in Consul, both machines keep running after a conflict, and the pool lists the one that it
 * knew first.
 */
export function createReportedPool(options: SerfOptions, reporting: PoolReporting): Serf {
  const { validateMember, validateMerge } = options;
  const logger = poolLogger(reporting);
  const log = createOccasionalLog({ logger, clock: reporting.clock });
  const metrics = createPoolMetrics(reporting.metrics, reporting.labels);
  const reported =
    <Subject>(validate: (subject: Subject) => Veto | undefined) =>
    (subject: Subject): Veto | undefined => {
      const veto = validate(subject);
      if (veto === undefined) return undefined;
      const reason = typeof veto === 'string' ? veto : veto.reason;
      log.warn(`refused ${reason}`, 'a member was refused', { reason });
      return veto;
    };
  const pool = createSerf({
    ...options,
    ...hostOptions(options, reporting),
    // As in Consul, gossip has no label, and only a join ignores old events.
    wire: { label: '', ...options.wire },
    replaysOldEvents: true,
    logger,
    metrics,
    ...(validateMember === undefined ? {} : { validateMember: reported(validateMember) }),
    ...(validateMerge === undefined ? {} : { validateMerge: reported(validateMerge) }),
  });
  pool.on('name-conflict', (existing, other) => {
    reportConflict({ existing, other, isOwn: existing.name === options.name }, log, {
      ...reporting,
      metrics,
    });
  });
  const stop = pool.stop.bind(pool);
  return Object.assign(pool, {
    join: withRefusals(pool.join.bind(pool)),
    stop: async (): Promise<void> => {
      await stop();
      metrics.forgetLevels();
    },
  });
}

/** The host's disk, and its network for a pool that has a port of its own. */
function hostOptions(
  { bind }: SerfOptions,
  { disk, network }: PoolReporting,
): Partial<SerfOptions> {
  const transport = network &&
    bind && { datagrams: network.datagram(bind.port), streams: network.stream(bind.port) };
  return { ...(disk && { disk }), ...(transport && { transport }) };
}

/**
 * A logger that adds the pool's name to every line. It leaves out the pool's own warning of a name
 * conflict, since `reportConflict` words one for the agent.
 */
function poolLogger({ logger, poolName }: PoolReporting): Logger {
  const write =
    (level: keyof Logger): Logger['warn'] =>
    (message, fields) => {
      if (level === 'warn' && fields?.['reason'] === 'name-conflict') return;
      logger[level](message, { pool: poolName, ...fields });
    };
  return { debug: write('debug'), info: write('info'), warn: write('warn'), error: write('error') };
}

interface Conflict {
  readonly existing: SerfMember;
  readonly other: SerfMember;
  readonly isOwn: boolean;
}

function reportConflict(
  { existing, other, isOwn }: Conflict,
  log: OccasionalLog,
  { poolName, metrics }: PoolReporting,
): void {
  metrics.increment('serf.member.conflict', 1, { pool: poolName });
  const at = ({ endpoint }: SerfMember): string => `${endpoint.host}:${endpoint.port}`;
  const message = isOwn
    ? 'another machine uses the name of this one; give each its own with -node'
    : 'two machines use one name; the one known first is kept';
  log.warn(`conflict ${existing.name} ${at(other)}`, message, {
    name: existing.name,
    address: at(existing),
    otherAddress: at(other),
  });
}

/** The metrics of one gossip pool. Labels distinguish them from those of other pools. */
export interface PoolMetrics extends Metrics {
  /** Removes the pool's gauges. Call it when the pool is gone, since nothing would update them. */
  forgetLevels(): void;
}

/** Adds the pool's labels to every metric. */
function createPoolMetrics(metrics: Metrics, own: MetricLabels): PoolMetrics {
  const levels = new Map<string, { readonly name: string; readonly labels: MetricLabels }>();
  const merged = (labels: MetricLabels | undefined): MetricLabels =>
    labels === undefined ? own : { ...own, ...labels };
  return {
    increment: (name, by, labels) => metrics.increment(name, by, merged(labels)),
    sample: (name, value, labels) => metrics.sample(name, value, merged(labels)),
    gauge(name, value, labels) {
      const all = merged(labels);
      const key = JSON.stringify([name, labels]);
      if (!levels.has(key)) levels.set(key, { name, labels: all });
      metrics.gauge(name, value, all);
    },
    forgetLevels() {
      for (const { name, labels } of levels.values()) metrics.gauge(name, Number.NaN, labels);
      levels.clear();
    },
  };
}
