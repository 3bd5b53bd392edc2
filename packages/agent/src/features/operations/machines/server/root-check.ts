import { X509Certificate } from 'node:crypto';
import type { Peer } from '@konsul/rpc';
import type { Serf } from '@konsul/serf';
import { decodeServerTags } from '../../../../cluster/gossip/member-tags.js';
import { reasonOf } from '../../../../cluster/other-servers.js';
import type { ServerParts } from '../../../../cluster/server-module.js';
import { dialsWithTls } from '../../../../config/tls-material.js';
import { RequestError } from '../../../../request/request-error.js';
import { type AgentFinding, nodeNameOf } from '../../../agent-findings.js';
import { isBelow, ROOT_QUERY, type RootAnswer } from './root-query.js';

const DIAL_TIMEOUT_MS = 5_000;
/** Their fingerprints must fit into one gossip query. */
const ROOT_COUNT_MAX = 8;
/** The reply to a query is one datagram, which may be lost or late. */
const QUERY_COUNT_MAX = 2;

type Verdict = Pick<AgentFinding, 'status' | 'reason'>;

const VERDICTS: Readonly<Record<RootAnswer, Verdict>> = {
  ready: { status: 'ready', reason: '' },
  'root-missing': { status: 'cut-off', reason: 'the new root is not loaded' },
  'certificate-old': { status: 'cut-off', reason: 'the certificate is below an old root' },
};
const FAILED: Verdict = { status: 'unchecked', reason: 'not running' };
const SILENT: Verdict = {
  status: 'unchecked',
  reason: 'no answer, as from an agent without a security_file',
};

/**
 * Finds the agents that need another root than the given ones: those of this datacenter, and the servers
 * that it is directly linked with. Open connections prove nothing, since they outlive their roots.
 */
export async function checkRoots(
  server: ServerParts,
  pems: readonly string[],
): Promise<readonly AgentFinding[]> {
  const roots = readRoots(pems);
  const { context, connections, lan, segments } = server;
  const { datacenter } = context.config;
  if (!connections.usesTls)
    return [{ name: '', datacenter, status: 'unchecked', reason: 'its servers use no TLS' }];
  const ofServers = serversOf(server).map(async ({ name, peer }) => ({
    name,
    datacenter: peer.datacenter,
    ...(await dial(server, peer, roots)),
  }));
  const ofClients = [lan, ...segments.values()].map(async (pool) =>
    Array.from(await askClients(pool, roots), ([name, verdict]) => ({
      name,
      datacenter,
      ...verdict,
    })),
  );
  return (await Promise.all([...ofServers, ...ofClients])).flat();
}

function readRoots(pems: readonly string[]): readonly X509Certificate[] {
  if (pems.length === 0 || pems.length > ROOT_COUNT_MAX) {
    const text = `Roots must hold 1 to ${ROOT_COUNT_MAX} certificates, got ${pems.length}`;
    throw new RequestError('INVALID', text);
  }
  try {
    return pems.map((pem) => new X509Certificate(pem));
  } catch {
    throw new RequestError('INVALID', 'Roots must hold certificates in PEM');
  }
}

interface NamedServer {
  readonly name: string;
  readonly peer: Peer & { readonly datacenter: string };
}

/** This server is among them. A server that is called without TLS needs no root. */
function serversOf({ context, lanServers, router }: ServerParts): readonly NamedServer[] {
  const { config } = context;
  const own = lanServers().flatMap(({ name, status, endpoint, tags }) => {
    const port = decodeServerTags(tags)?.rpcPort;
    if (status === 'left' || port === undefined) return [];
    return [{ name, peer: { host: endpoint.host, port, datacenter: config.datacenter } }];
  });
  const linked = router
    .datacenters()
    .filter(({ datacenter }) => datacenter !== config.datacenter)
    .flatMap(({ servers }) => servers)
    .filter(({ useTls }) => useTls ?? dialsWithTls(config));
  // Several pools may list the same server.
  const byName = new Map(linked.map((one) => [one.name, one]));
  const others = Array.from(byName.values(), ({ name, datacenter, endpoint }) => ({
    name: nodeNameOf(name, datacenter),
    peer: { ...endpoint, datacenter },
  }));
  return [...own, ...others];
}

/** A server takes its authority and its roots from one file, so its certificate shows both. */
async function dial(
  { connections }: ServerParts,
  peer: Peer,
  roots: readonly X509Certificate[],
): Promise<Verdict> {
  try {
    const options = { dialTimeoutMs: DIAL_TIMEOUT_MS };
    const { stream, peerCertificates } = await connections.open(peer, 'rpc', options);
    const shown = peerCertificates?.() ?? [];
    stream.destroy();
    const chain = shown.map((bytes) => new X509Certificate(bytes));
    return VERDICTS[isBelow(chain, roots) ? 'ready' : 'certificate-old'];
  } catch (error) {
    return { status: 'unchecked', reason: reasonOf(error) };
  }
}

/** Client agents have no port that a server could dial. */
async function askClients(
  pool: Serf,
  roots: readonly X509Certificate[],
): Promise<ReadonlyMap<string, Verdict>> {
  const verdicts = new Map<string, Verdict>();
  const awaited = new Set<string>();
  for (const { name, status, tags } of pool.members()) {
    if (status === 'left' || decodeServerTags(tags) !== undefined) continue;
    verdicts.set(name, status === 'failed' ? FAILED : SILENT);
    if (status !== 'failed') awaited.add(name);
  }
  const payload = Buffer.from(roots.map(({ fingerprint256 }) => fingerprint256).join(' '));
  for (let count = 0; count < QUERY_COUNT_MAX && awaited.size > 0; count += 1) {
    const query = await pool.query(ROOT_QUERY, { payload });
    await collectVerdicts(query, awaited, verdicts);
  }
  return verdicts;
}

/** Removes each agent that replies from `awaited`. */
async function collectVerdicts(
  query: Awaited<ReturnType<Serf['query']>>,
  awaited: Set<string>,
  verdicts: Map<string, Verdict>,
): Promise<void> {
  for await (const reply of query) {
    if (reply.type === 'ack' || !awaited.delete(reply.from)) continue;
    const answer = Buffer.from(reply.payload).toString();
    if (Object.hasOwn(VERDICTS, answer)) verdicts.set(reply.from, VERDICTS[answer as RootAnswer]);
    if (awaited.size === 0) query.cancel();
  }
}
