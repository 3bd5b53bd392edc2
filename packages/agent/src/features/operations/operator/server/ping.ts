import type { RouterServer, ServingReport, ServingState } from '@konsul/federation-router';
import type { ConnectionPool, Peer } from '@konsul/rpc';
import type { Clock } from '@konsul/runtime';
import { askServer } from '../../../../cluster/ask-server.js';
import { isCertificateRefused } from '../../../../request/call-outcome.js';
import { statusPeers, statusPing } from '../endpoints.js';
import type { PingAnswer } from '../messages.js';

const PING_TIMEOUT_MS = 10_000;

const PEERS_TIMEOUT_MS = 5000;

/**
 * The longest round trip of a ping from which the clock skew is still estimated. After a longer
 * one, it is too uncertain when the server read its clock.
 */
const CLOCK_ANSWER_MS_MAX = 2000;

const SERVING_STATES: readonly ServingState[] = ['serving', 'uncertain', 'not-serving'];

interface PingOptions {
  readonly usesTls: boolean;
  /** Gets the size of its datacenter from each server that answers; see {@link PingAnswer}. */
  readonly onSize?: (server: RouterServer, memberCount: number) => void;
}

async function ping(
  connections: ConnectionPool,
  server: RouterServer,
  { usesTls, onSize }: PingOptions,
): Promise<PingAnswer> {
  const { endpoint, datacenter, useTls } = server;
  const peer = { ...endpoint, datacenter, useTls: useTls ?? usesTls };
  const question = { request: {}, timeoutMs: PING_TIMEOUT_MS };
  const answer = await askServer(connections, peer, statusPing, question);
  onSize?.(server, answer.memberCount);
  return answer;
}

/**
 * How far a server's clock is ahead of this machine's; undefined if the server answers too
 * slowly. Rejects if the server does not answer.
 */
export async function askAheadMs(
  connections: ConnectionPool,
  server: RouterServer,
  { clock, ...options }: PingOptions & { readonly clock: Clock },
): Promise<number | undefined> {
  const startedMs = clock.nowMs();
  const reported = await ping(connections, server, options);
  const tookMs = clock.nowMs() - startedMs;
  if (tookMs > CLOCK_ANSWER_MS_MAX) return undefined;
  return reported.wallMs + tookMs / 2 - clock.wallMs();
}

/**
 * Asks a server whether it can serve. A server that refuses this agent's certificate counts as alive.
 * Rejects if the server does not answer.
 */
export async function pingServer(
  connections: ConnectionPool,
  server: RouterServer,
  options: PingOptions,
): Promise<ServingReport> {
  try {
    const answer = await ping(connections, server, options);
    const serving = SERVING_STATES.find((state) => state === answer.serving) ?? 'uncertain';
    return { serving, leaderDelay: answer.leaderDelay };
  } catch (error) {
    // A server that refuses this agent's certificate is alive; the next real call reports the
    // refusal.
    if (!isCertificateRefused(error)) throw error;
    return { serving: 'uncertain' };
  }
}

/** The number of members of a server's Raft group. Rejects if the server does not answer. */
export async function countPeers(connections: ConnectionPool, peer: Peer): Promise<number> {
  const question = { request: {}, timeoutMs: PEERS_TIMEOUT_MS };
  return (await askServer(connections, peer, statusPeers, question)).length;
}
