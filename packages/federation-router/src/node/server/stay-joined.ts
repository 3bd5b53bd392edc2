import { datacenterOfMember } from '@konsul/area-transport/internal';
import { isRpcError, type TypedConnectionPool } from '@konsul/rpc';
import {
  type Clock,
  errorCodesOf,
  formatEndpoint,
  type Logger,
  labelBody,
  wantsLabels,
} from '@konsul/runtime/internal';
import { isSerfError, type Serf, type SerfMember } from '@konsul/serf';
import { namedPeerOf } from './named-peer.js';

/** Asks a server whether it lists the caller in their gossip pool. The answer is a {@link LinkState}. */
export const LINK_METHOD = 'konsul.link';
export type LinkState = 'listed' | 'unlisted' | 'unlinked';

const CHECK_INTERVAL_MS = 2_000;
const CHECK_TIMEOUT_MS = 3_000;
/** For servers that have been away for long or cannot say, and for addresses that are host names. */
const SLOW_INTERVAL_MS = 30_000;
/** Ten minutes of checks. */
const FAST_MISS_COUNT_MAX = 300;

interface JoinTarget {
  readonly serf: Serf;
  readonly datacenter: string;
  readonly addresses: readonly string[];
  readonly signal: AbortSignal;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Rejects for a text that is no address. */
export async function checkAddresses(serf: Serf, addresses: readonly string[]): Promise<void> {
  if (addresses.length === 0) return;
  // With an aborted signal, `retryJoin` checks the addresses and sends nothing.
  await serf.retryJoin(addresses, { signal: AbortSignal.abort() }).catch((error: unknown) => {
    if (isSerfError(error)) throw error;
  });
}

/**
 * Joins in the background, and again whenever the datacenter has no other living server. Serf alone
 * never dials a member that has left, and forgets a failed one after a day.
 */
export function stayJoined(target: JoinTarget): void {
  const { serf, addresses, signal, logger } = target;
  if (addresses.length === 0) return;
  const checkLater = (): void =>
    later(target, () => (serversOf(target).some(isAlive) ? checkLater() : join()));
  // While our name is listed at a former address, nobody passes the new one on. So tell each member.
  const onNameHeld = (): void => {
    for (const { name, status, endpoint } of serf.members()) {
      if (status !== 'alive' || name === serf.config.swim.name) continue;
      serf.join([`${name}/${formatEndpoint(endpoint)}`]).catch(() => undefined);
    }
  };
  const join = (): void => {
    const options = { onNameHeld, signal, intervalMs: CHECK_INTERVAL_MS };
    serf.retryJoin(addresses, options).then(checkLater, (error: unknown) => {
      if (signal.aborted || isSerfError(error, 'NOT_RUNNING')) return;
      logger.error('the join has ended', { error });
    });
  };
  join();
}

type CheckResult = 'answered' | 'missed' | 'ask-rarely';

/**
 * Joins each server of the other datacenter that has started anew. Such a server may have no address
 * of ours, and answers gossip's pings without knowing any member, so only a question reveals it.
 */
export function rejoinRestarted(target: JoinTarget, pool: TypedConnectionPool): void {
  const { serf, datacenter, addresses, clock } = target;
  if (addresses.length === 0) return;
  const schedules = new Map<string, { dueAtMs: number; missCount: number }>();

  async function ask(member: SerfMember): Promise<CheckResult> {
    const peer = namedPeerOf({ name: member.name, datacenter, endpoint: member.endpoint });
    try {
      const options = { timeoutMs: CHECK_TIMEOUT_MS, isUnordered: true };
      const body = new Uint8Array(0);
      if (wantsLabels()) labelBody(body, { text: 'router heartbeat', kind: 'heartbeat' });
      const state = Buffer.from(await pool.call(peer, LINK_METHOD, body, options)).toString();
      if (state === 'unlinked') return 'missed';
      if (state === 'unlisted' || !isAlive(member))
        await serf.join([formatEndpoint(member.endpoint)]);
      return isAlive(serf.member(member.name) ?? member) ? 'answered' : 'missed';
    } catch (error) {
      // A server with a new name counts only at an address that the program has listed.
      const address = formatEndpoint(member.endpoint);
      if (errorCodesOf(error).includes('OTHER_NODE'))
        return addresses.includes(address) ? await join(address) : 'missed';
      // A machine that lost its power has not closed its connections.
      if (isRpcError(error, 'DEADLINE_EXCEEDED')) await pool.renew(peer);
      return isRpcError(error, 'UNKNOWN_METHOD') ? 'ask-rarely' : 'missed';
    }
  }

  async function check(address: string, member: SerfMember | undefined): Promise<void> {
    const schedule = schedules.get(address) ?? { dueAtMs: clock.nowMs(), missCount: 0 };
    schedules.set(address, schedule);
    if (schedule.dueAtMs > clock.nowMs()) return;
    schedule.dueAtMs = Number.POSITIVE_INFINITY;
    const result = await (member ? ask(member) : join(address));
    schedule.missCount = result === 'missed' ? schedule.missCount + 1 : 0;
    const isSlow = result === 'ask-rarely' || schedule.missCount > FAST_MISS_COUNT_MAX;
    schedule.dueAtMs = clock.nowMs() + (isSlow ? SLOW_INTERVAL_MS : 0);
  }

  async function join(address: string): Promise<CheckResult> {
    if ((await serf.join([address]).catch(() => 0)) === 0) return 'missed';
    return serversOf(target).some(({ endpoint }) => formatEndpoint(endpoint) === address)
      ? 'answered'
      : 'ask-rarely';
  }

  function checkAll(): void {
    const servers = serversOf(target);
    const living = servers.filter(isAlive);
    // Without a living server, `stayJoined` tries the listed addresses.
    const known = new Map<string, SerfMember | undefined>();
    if (living.length > 0) for (const address of addresses) known.set(address, undefined);
    for (const member of [...servers, ...living])
      known.set(formatEndpoint(member.endpoint), member);
    for (const address of schedules.keys()) if (!known.has(address)) schedules.delete(address);
    for (const [address, member] of known) void check(address, member);
    later(target, checkAll);
  }
  later(target, checkAll);
}

function later({ serf, signal, clock }: JoinTarget, run: () => void): void {
  clock.schedule(clock.nowMs() + CHECK_INTERVAL_MS, () => {
    if (serf.state === 'running' && !signal.aborted) run();
  });
}

function serversOf({ serf, datacenter }: JoinTarget): readonly SerfMember[] {
  const isOther = ({ name }: SerfMember): boolean =>
    name !== serf.config.swim.name && datacenterOfMember(name, [datacenter]) !== undefined;
  return serf.members().filter(isOther);
}

function isAlive({ status }: SerfMember): boolean {
  return status === 'alive';
}
