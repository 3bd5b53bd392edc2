import { type Clock, type Logger, parseEndpoint } from '@konsul/runtime/internal';
import type { Serf } from '@konsul/serf';
import { withoutFormerSegments } from '../cluster/gossip/former-names.js';
import { heldNameNotice, joinReason, turnedAwayNotice } from '../cluster/gossip/join-reason.js';
import { poolKnows } from '../cluster/gossip/pools.js';
import type { AgentConfig } from '../config/agent-config.js';
import { isJoinQuery } from '../config/join-query.js';
import type {
  AgentControl,
  AgentMember,
  AgentSelf,
  ForceLeaveRequest,
  MembersRequest,
} from '../features/operations/agent/local-agent.js';
import type { Recovery } from '../features/operations/operator/recovery.js';
import { RequestError } from '../request/request-error.js';
import type { LogBuffer } from '../telemetry/log-buffer.js';
import { declaredMetrics } from '../telemetry/metric-list.js';
import type { CumulativeSummary, IntervalSummary, MetricsSink } from '../telemetry/metrics-sink.js';
import { prometheusScrape } from '../telemetry/prometheus-scrape.js';
import { VERSION } from '../version.js';
import { AskedLeaves } from './asked-leaves.js';
import { debugConfigOf } from './debug-config.js';
import { type StatsSource, statsOf } from './stats.js';

export interface AgentControlOptions {
  readonly config: AgentConfig;
  readonly nodeId: string;
  readonly clock: Clock;
  readonly lan: Serf;
  readonly wan: Serf | undefined;
  /** The pools of the segments that this server connects, by segment name. */
  readonly segments: ReadonlyMap<string, Serf>;
  readonly stats: StatsSource;
  readonly metrics: MetricsSink;
  readonly logs: LogBuffer;
  readonly logger: Logger;
  /** Leaves every gossip pool, and then stops the agent. */
  readonly leave: () => Promise<void>;
  readonly reload: AgentControl['reload'];
  /**
   * Recovers the Raft group after the loss of most servers, by making this server its only member.
   * Undefined on a client agent.
   */
  readonly recovery: Recovery | undefined;
}

const DIAL_ONLY_NOTICE =
  'this server has dial_only, but the servers of the WAN pool must dial each other: create a network area instead, with "konsul operator area create"';

const NO_WAN_POOL =
  'This server is in no WAN pool, because ports.serf_wan is -1: give it a port, or use a network area ("konsul operator area")';

/** The agent's own operations and data, for its HTTP API. */
export function createAgentControl(options: AgentControlOptions): AgentControl {
  const { config, lan, wan, metrics, logs } = options;
  const askedLeaves = new AskedLeaves(options.clock);
  return {
    self: () => selfOf(options),
    members: (request) => membersOf(options, request)?.map((member) => askedLeaves.shown(member)),
    async join(address, { isWan }): Promise<string | undefined> {
      if (isJoinQuery(address)) {
        throw new RequestError(
          'INVALID',
          'This route takes an address; konsul join takes a provider, too',
        );
      }
      if (isWan && wan === undefined) {
        const text = config.isServer ? NO_WAN_POOL : 'Must be a server to join WAN cluster';
        throw new RequestError('INTERNAL', text);
      }
      const notices = isWan && config.isDialOnly ? [DIAL_ONLY_NOTICE] : [];
      return await joinPool(isWan && wan !== undefined ? wan : lan, address, notices);
    },
    leave: options.leave,
    forceLeave: (request) => forceLeave(options, request, askedLeaves),
    reload: options.reload,
    recovery: options.recovery,
    metrics: (): IntervalSummary => metrics.latest(),
    scrape: (): string => {
      const { datacenter, nodeName, isServer } = config;
      return prometheusScrape(metrics, { datacenter, nodeName, isServer, version: VERSION });
    },
    prometheus: (): CumulativeSummary | undefined =>
      config.telemetry.prometheusRetentionTimeMs > 0
        ? metrics.cumulative(declaredMetrics)
        : undefined,
    logs,
  };
}

function selfOf({ config, nodeId, lan, stats }: AgentControlOptions): AgentSelf {
  return {
    datacenter: config.datacenter,
    primaryDatacenter: config.primaryDatacenter,
    nodeName: config.nodeName,
    nodeId,
    isServer: config.isServer,
    version: VERSION,
    meta: config.nodeMeta,
    coordinate: lan.coordinate(),
    member: lan.localMember(),
    debugConfig: debugConfigOf(config),
    servesXds: config.xds.isEnabled,
    stats: statsOf(stats, config),
  };
}

function membersOf(
  options: AgentControlOptions,
  request: MembersRequest,
): readonly AgentMember[] | undefined {
  const { lan, wan, segments } = options;
  if (request.isWan) return wan?.members();
  if (request.segment !== undefined && request.segment !== '')
    return segments.get(request.segment)?.members();
  if (request.segment === '') return lan.members();
  return withoutFormerSegments([lan, ...segments.values()].map((pool) => pool.members()));
}

async function joinPool(
  pool: Serf,
  address: string,
  known: readonly string[],
): Promise<string | undefined> {
  const notices = [...known];
  try {
    await pool.join([address], {
      ignoreOldEvents: true,
      onNameHeld: (holder) => void notices.push(heldNameNotice(holder)),
      onTurnedAway: (memberCount) => void notices.push(turnedAwayNotice(memberCount)),
    });
    return notices.length === 0 ? undefined : notices.join('; ');
  } catch (error) {
    const reason = joinReason(error);
    const host = parseEndpoint(address, 0)?.host ?? address;
    throw new RequestError(
      'INTERNAL',
      `1 error occurred:\n\t* Failed to join ${host}: ${reason}\n\n`,
      { cause: error },
    );
  }
}

async function forceLeave(
  { lan, wan, segments, config }: AgentControlOptions,
  request: ForceLeaveRequest,
  askedLeaves: AskedLeaves,
): Promise<void> {
  const { name, isPruned: prune, isWan } = request;
  if (isWan && wan === undefined && config.isServer)
    throw new RequestError('INTERNAL', NO_WAN_POOL);
  const wanName = name.includes('.') ? name : `${name}.${config.datacenter}`;
  // Several pools may list the name: a server is in all of them, and a client may have moved.
  const pools = isWan ? [] : [lan, ...segments.values()].filter((pool) => poolKnows(pool, name));
  const isInWan = wan !== undefined && poolKnows(wan, wanName);
  if (pools.length === 0 && !isInWan) {
    throw new RequestError('INTERNAL', `agent: No node found with name '${name}'`);
  }
  for (const member of [...pools.map((pool) => pool.member(name)), wan?.member(wanName)]) {
    if (member?.status === 'alive') askedLeaves.note(member.name);
  }
  await Promise.all(pools.map((pool) => pool.forceLeave(name, { prune })));
  if (isInWan) await wan.forceLeave(wanName, { prune });
}
