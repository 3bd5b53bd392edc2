import { areaKey } from '@konsul/area-transport/internal';
import {
  type ConnectionPool,
  isRpcError,
  type PortListener,
  REVERSE_CONNECTION_PROTOCOL,
} from '@konsul/rpc/internal';
import {
  type ByteStream,
  createOccasionalLog,
  Driver,
  type Endpoint,
  formatEndpoint,
} from '@konsul/runtime/internal';
import type { Serf } from '@konsul/serf';
import type { AgentContext } from '../../../../../cluster/agent-context.js';
import { isDialOnly } from '../../../../../cluster/gossip/member-tags.js';
import type { Area } from '../../table.js';
import type { AreaMemory } from '../area-memory.js';
import { type ReverseEffect, type ReverseInput, ReversePlan } from './reverse-plan.js';

const BOTH_DIAL_ONLY =
  'both have dial_only = true, so neither reaches the other: remove it where servers can be dialled';

const DIAL_TIMEOUT_MS = 5_000;

export interface ReverseOptions {
  readonly context: AgentContext;
  readonly area: Pick<Area, 'id' | 'peerDatacenter'>;
  /** The area's present `useTls`. */
  readonly usesTls: () => boolean;
  readonly pool: Pick<Serf, 'join' | 'member' | 'members' | 'on' | 'off'>;
  readonly memory: Pick<AreaMemory, 'wasDialOnly'>;
  readonly connections: ConnectionPool;
  readonly listener: PortListener;
}

/**
 * Runs on a server that accepts no incoming connections. Keeps idle connections open to every
 * server of the peer datacenter, which uses them in reverse to call this server. The gauge
 * `area.ways.idle` reports their number.
 *
 * @returns a function that stops this and closes the idle connections.
 */
export function offerReverseConnections(options: ReverseOptions): () => void {
  const { context, area, usesTls, pool, connections, listener } = options;
  const { clock, rng, logger, metrics, config } = context;
  const { peerDatacenter } = area;
  const key = areaKey(config.datacenter, peerDatacenter);
  const log = createOccasionalLog({ logger, clock });
  const idle = new Map<string, Set<ByteStream>>();
  const plan = new ReversePlan(rng);
  let isStopped = false;

  const close = (name: string): void => {
    const streams = idle.get(name) ?? [];
    idle.delete(name);
    for (const stream of streams) stream.destroy();
  };
  const dial = async (name: string): Promise<void> => {
    const member = pool.member(name);
    try {
      if (member === undefined) throw new Error('it is not a member any more');
      const { host, port } = member.endpoint;
      const peer = { host, port, name, datacenter: peerDatacenter, useTls: usesTls() };
      const options = { area: key, dialTimeoutMs: DIAL_TIMEOUT_MS };
      const connection = await connections.open(peer, REVERSE_CONNECTION_PROTOCOL, options);
      const { stream } = connection;
      const streams = idle.get(name) ?? new Set();
      idle.set(name, streams.add(stream));
      driver.input({ type: 'opened', name });
      listener.adopt(connection, (isUsed) => {
        // Do not report the end of a connection that this server closed itself: it has already been
        // removed from the count.
        if (streams.delete(stream) && idle.get(name) === streams)
          driver.input({ type: 'ended', name, isUsed });
      });
      if (isStopped) close(name);
    } catch (error) {
      logger.debug('a server of another datacenter takes no connection', { name, error });
      if (isRpcError(error) && error.refusalCode === 'UNEXPECTED_PEER') await introduce(name);
      driver.input({ type: 'refused', name });
    }
  };
  /**
   * Sends a gossip join to a peer that does not know this server, for example after the peer has
   * restarted. The peer cannot start the join, because it cannot dial this server.
   */
  const introduce = async (name: string): Promise<void> => {
    const { host, port } = pool.member(name)?.endpoint ?? {};
    if (host === undefined || port === undefined || isStopped) return;
    try {
      await pool.join([`${name}/${formatEndpoint({ host, port })}`]);
    } catch (error) {
      logger.debug('a server of another datacenter was not joined', { name, error });
    }
  };
  const driver = new Driver<ReverseInput, ReverseEffect>({
    core: plan,
    clock,
    tick: { type: 'tick' },
    execute: ({ type, name }) => {
      if (type === 'close') close(name);
      else void dial(name);
    },
    afterTurn: () => metrics.gauge('area.ways.idle', plan.idleCount, { area: key }),
    onFault: (error) => logger.error('connections for other datacenters failed', { error }),
  });

  const look = (): void => {
    const others = pool
      .members()
      .filter(({ tags, status }) => tags['dc'] === peerDatacenter && status !== 'left');
    const names: string[] = [];
    for (const { name, tags } of others) {
      if (!isDialOnly(tags)) names.push(name);
      else log.warn(name, 'a server cannot call this one', { name, reason: BOTH_DIAL_ONLY });
    }
    driver.input({ type: 'servers', names });
  };
  const isAt = (name: string, { host, port }: Endpoint): boolean => {
    const endpoint = pool.member(name)?.endpoint;
    return endpoint !== undefined && formatEndpoint(endpoint) === formatEndpoint({ host, port });
  };
  const stopListening = connections.onRenewed((peer) => {
    for (const name of idle.keys()) if (isAt(name, peer)) driver.input({ type: 'forgotten', name });
  });
  pool.on('members-changed', look);
  look();
  return () => {
    isStopped = true;
    pool.off('members-changed', look);
    stopListening();
    driver.stop();
    for (const name of [...idle.keys()]) close(name);
  };
}
