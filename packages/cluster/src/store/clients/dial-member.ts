import {
  type ConnectionPool,
  createConnectionPool,
  dial,
  isRpcError,
  PACING_CAPABILITY,
  type Peer,
  POOLING_CAPABILITY,
  type TlsCredentials,
} from '@konsul/rpc/internal';
import {
  Cancellation,
  type CancelSignal,
  type Endpoint,
  formatEndpoint,
  type Network,
  shuffle,
  silentLogger,
  systemReason,
  toAbortSignal,
} from '@konsul/runtime/internal';
import { someOf } from '../../core/member.js';
import { placeBehind, portsOf } from '../../core/peer-addresses.js';
import { ClusterError, type ClusterErrorCode, failureOf, reasonOf } from '../../errors.js';
import { chainFault } from '../../node/certificate-chain.js';
import { chainIn } from '../../node/certificate-watch.js';
import type { Host } from '../../node/host.js';
import { isNotHere } from '../../node/links.js';
import type { PeerResolver } from '../../node/peer-resolver.js';
import { NAME_PROTOCOL } from '../../node/port.js';
import { SAME_SECRET, tlsRefusalOf } from '../../node/tls-refusal.js';
import { abortOn, sleep } from '../../node/waiting.js';
import { CLIENT_PROTOCOL, decodeBody, HELLO_METHOD, type Hello } from './protocol.js';

const DIAL_MS = 3_000;
/** The system asks its next name server after 5 s, and again after 10 s. */
const LOOKUP_GRACE_MS = 6_000;
/** A silent address holds up the next one for this long. Source: Happy Eyeballs, RFC 8305. */
const HEAD_START_MS = 250;
/** The order in which causes decide the code of an error. */
const CODES: readonly ClusterErrorCode[] = [
  'OVERLOADED',
  'TIMEOUT',
  'WRONG_SECRET',
  'INVALID_CERTIFICATE',
];

export interface DialParts {
  readonly clusterName: string;
  /** The name that members see. */
  readonly ownName: string;
  readonly resolver: PeerResolver;
  /** An address with this port stands for the first few ports of its machine. */
  readonly firstPort: number;
  /** @throws ClusterError INVALID_CONFIG */
  readonly credentials: () => TlsCredentials | undefined;
  readonly network: Network | undefined;
  readonly host: Host;
}

/** A connection to a member that has a store. */
export interface Link {
  readonly pool: ConnectionPool;
  readonly peer: Peer;
  readonly hello: Hello;
}

/** The reason why one address gave no link. `TIMEOUT` stands for a member whose store does not work yet. */
interface Miss {
  readonly at: Endpoint;
  readonly code: ClusterErrorCode;
  readonly text: string;
  readonly isOtherCluster?: boolean;
}

/**
 * Dials the peers in a random order, and gives the first member that answers.
 *
 * @param avoided - is tried last.
 * @throws ClusterError with the cause for each peer.
 */
export async function dialMember(
  parts: DialParts,
  avoided: Endpoint | undefined,
  closed: CancelSignal,
): Promise<Link> {
  const { resolver, firstPort, host } = parts;
  const tls = parts.credentials();
  const { addresses, unresolved } = await resolver.resolve(closed, LOOKUP_GRACE_MS);
  const ports = shuffle(host.rng, addresses).map((address) => portsOf(address, firstPort));
  const all = [
    ...ports.flatMap((list) => list.slice(0, 1)),
    ...ports.flatMap((list) => list.slice(1)),
  ];
  const isAvoided = (at: Endpoint): boolean =>
    at.host === avoided?.host && at.port === avoided.port;
  const done = new Cancellation();
  const stopListening = abortOn(done, [closed]);
  const misses: Miss[] = [];
  const tries: Promise<void>[] = [];
  let found: Link | undefined;
  const tryFrom = async (at: Endpoint): Promise<void> => {
    const result = await tryAddress(at, { tls, done, ...parts });
    if (!('pool' in result)) {
      misses.push(result);
      const isWholeMachine = addresses.some(
        (one) => one.host === at.host && one.port === firstPort,
      );
      const behind = result.isOtherCluster && isWholeMachine && placeBehind(at, firstPort);
      if (behind && !done.aborted) await tryFrom(behind);
    } else if (done.aborted) void result.pool.close();
    else {
      found = result;
      done.abort();
    }
  };
  for (const at of [...all.filter((one) => !isAvoided(one)), ...all.filter(isAvoided)]) {
    if (done.aborted) break;
    const trying = tryFrom(at);
    tries.push(trying);
    await Promise.race([trying, sleep(host.clock, HEAD_START_MS, done)]);
  }
  if (found === undefined) await Promise.all(tries);
  stopListening();
  done.abort();
  if (found !== undefined) return found;
  throw errorOf(misses, unresolved, addresses, parts.clusterName);
}

interface TryParts extends DialParts {
  readonly tls: TlsCredentials | undefined;
  /** Fires when no further link is wanted. */
  readonly done: CancelSignal;
}

async function tryAddress(at: Endpoint, parts: TryParts): Promise<Link | Miss> {
  const { clusterName, ownName, tls, network, done } = parts;
  const { clock, rng } = parts.host;
  const peer = { host: at.host, port: at.port, datacenter: clusterName };
  const pool = createConnectionPool({
    identity: {
      datacenter: clusterName,
      nodeName: ownName,
      capabilities: [POOLING_CAPABILITY, PACING_CAPABILITY],
    },
    callProtocol: CLIENT_PROTOCOL,
    keepsProcessAlive: false,
    dialTimeoutMs: DIAL_MS,
    tls,
    network,
    clock,
    rng,
    logger: silentLogger,
  });
  try {
    const limits = { timeoutMs: DIAL_MS, cancellation: done };
    const hello = decodeBody<Hello>(await pool.call(peer, HELLO_METHOD, new Uint8Array(0), limits));
    return { pool, peer, hello };
  } catch (error) {
    void pool.close();
    return { at, ...(await causeOf(error, { pool, peer }, parts)) };
  }
}

async function causeOf(
  error: unknown,
  tried: Omit<Link, 'hello'>,
  parts: TryParts,
): Promise<Omit<Miss, 'at'>> {
  const unreachable = (text: string): Omit<Miss, 'at'> => ({ code: 'UNREACHABLE', text });
  if (!isRpcError(error)) return unreachable(reasonOf(error));
  if (isNotHere(error)) return { code: 'TIMEOUT', text: failureOf(error).message };
  if (error.refusalCode === 'UNEXPECTED_PEER' || error.refusalCode === 'BUSY')
    return { code: 'OVERLOADED', text: reasonOf(error.cause ?? error) };
  if (error.code === 'DIAL_FAILED')
    return unreachable(
      failureOf(error.cause).code === 'ECONNREFUSED'
        ? 'the port is closed'
        : systemReason(error.cause ?? error.detail),
    );
  if (error.code === 'DIAL_TIMEOUT' || error.code === 'DEADLINE_EXCEEDED')
    return unreachable(`no answer within ${DIAL_MS / 1_000} s`);
  if (error.code !== 'HANDSHAKE_FAILED') return unreachable(reasonOf(error));
  // The secret's authority depends on the cluster's name, so a wrong name looks like a wrong secret.
  const name = await clusterNameAt(tried, parts);
  if (name === undefined) return unreachable('the port is open, but no member answers there');
  if (name !== parts.clusterName) {
    const text = `a member of another cluster, ${JSON.stringify(name)}; check the name`;
    return { isOtherCluster: true, ...unreachable(text) };
  }
  if (error.refusalCode === 'UNKNOWN_PROTOCOL')
    return {
      code: 'TIMEOUT',
      text: 'the member has not opened the store, or closes',
    };
  const { tls, host } = parts;
  const refusal = tlsRefusalOf('', error, tls && chainFault(chainIn(tls), host.clock.wallMs()));
  if (refusal === undefined) return unreachable(reasonOf(error));
  const text = refusal.detail
    .replace('the member at  ', 'the member ')
    .replaceAll('this member', 'this client')
    .replace(SAME_SECRET, "Give this client the members' secret, or a certificate from their CA");
  return { code: refusal.code, text };
}

/** Asks without TLS, as members do. */
async function clusterNameAt(
  { pool, peer }: Omit<Link, 'hello'>,
  parts: TryParts,
): Promise<string | undefined> {
  const { network, host, done } = parts;
  try {
    const { stream, identity } = await dial({
      peer: { host: peer.host, port: peer.port },
      protocol: NAME_PROTOCOL,
      identity: pool.identity,
      timeoutMs: DIAL_MS,
      signal: toAbortSignal(done),
      clock: host.clock,
      network,
    });
    stream.destroy();
    return identity.datacenter;
  } catch {
    return undefined;
  }
}

function errorOf(
  misses: readonly Miss[],
  unresolved: readonly string[],
  addresses: readonly Endpoint[],
  clusterName: string,
): ClusterError {
  const given = new Set(
    addresses.map((address) => formatEndpoint({ host: address.host, port: address.port })),
  );
  const byText = new Map<string, string[]>();
  for (const { at, code, text } of misses) {
    const address = formatEndpoint({ host: at.host, port: at.port });
    // Of a machine's further ports, only those with a member are news.
    if (code !== 'UNREACHABLE' || given.has(address))
      byText.set(text, [...(byText.get(text) ?? []), address]);
  }
  const causes = [
    ...unresolved.map((name) => `the name ${JSON.stringify(name)} does not resolve`),
    ...[...byText].map(([text, places]) => `${someOf(places.sort())}: ${text}`),
  ];
  const code = CODES.find((one) => misses.some((miss) => miss.code === one)) ?? 'UNREACHABLE';
  const subject = `no member of the cluster ${JSON.stringify(clusterName)} serves its store`;
  return new ClusterError(code, `${subject}. ${causes.join('. ')}`);
}
