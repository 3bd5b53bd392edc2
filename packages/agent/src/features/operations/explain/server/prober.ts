import { connect } from 'node:net';
import type { FederationRouter, RouterServer } from '@konsul/federation-router';
import type { ConnectionPool, Peer } from '@konsul/rpc';
import {
  type Endpoint,
  formatEndpoint,
  lookUpHost,
  parseEndpoint,
  sourceAddress,
  streamSocket,
  timeoutSignal,
} from '@konsul/runtime/internal';
import type { Serf } from '@konsul/serf';
import type { AgentContext } from '../../../../cluster/agent-context.js';
import { askServer } from '../../../../cluster/ask-server.js';
import { findingPool } from '../../../../cluster/finding-pool.js';
import { withGatewayHint, withPortHint } from '../../../../cluster/gossip/join-reason.js';
import { answerWithin } from '../../../../cluster/promises.js';
import { isJoinQuery, withoutSecrets } from '../../../../config/join-query.js';
import { fromRpcError } from '../../../../request/remote-failure.js';
import { statusCondition } from '../endpoints.js';
import { isOfAddress } from '../explain-gateways.js';
import type {
  DatacenterFindings,
  GatewayFinding,
  JoinFinding,
  LinkFailure,
  ServerFinding,
} from '../findings.js';
import { type AddressAnswer, withAnswer } from './area-answer.js';
import { despiteCalls, isOverloadedAtPresent, isUnanswered, linkFailure } from './link-cause.js';
import { withOwnCertificate } from './own-certificate-cause.js';

const DIAL_TIMEOUT_MS = 2000;
/**
 * The timeout of a dial-back. It is shorter than the normal dial timeout, because the server that
 * requested the dial-back is waiting for the result.
 */
const DIAL_BACK_TIMEOUT_MS = 1500;
const TOUCH_TIMEOUT_MS = 500;
const ANSWER_TIMEOUT_MS = 2500;
const JOIN_TIMEOUT_MS = 3000;
/** The time limit for probing one server. */
const LOOK_TIMEOUT_MS = 4500;
/** The most servers and addresses of a datacenter that are tried. */
const TRIED_COUNT_MAX = 9;

/**
 * A gossip pool and the addresses through which a datacenter can be joined. `pool` is undefined
 * while the pool is not running yet.
 */
export interface JoinTarget {
  readonly pool: Pick<Serf, 'join'> | undefined;
  readonly addresses: readonly string[];
  readonly useTls?: boolean;
}

/** The parts of an agent that the prober uses to test other agents. */
export interface ProberParts {
  readonly context: Pick<AgentContext, 'config' | 'clock' | 'rng' | 'logger'>;
  readonly connections: ConnectionPool;
  readonly router: FederationRouter;
  readonly lan: Serf;
  readonly wan: Serf | undefined;
  readonly usesTls: boolean;
}

/**
 * Probes the servers of datacenters over new connections, since a pooled connection can hide a
 * fault.
 */
export class Prober {
  readonly #parts: ProberParts;

  constructor(parts: ProberParts) {
    this.#parts = parts;
  }

  /**
   * Probes a datacenter's known servers. If no other server is known, also tests
   * the configured addresses. Never rejects, and takes a few seconds at most.
   *
   * @param joinTargets pools and addresses through which to join it, besides the configured addresses.
   */
  async lookAt(
    datacenter: string,
    joinTargets: readonly JoinTarget[] = [],
  ): Promise<DatacenterFindings> {
    const known = this.#serversOf(datacenter);
    const others = known.filter(({ name }) => !this.#isSelf(name));
    const joins = others.length === 0 ? await this.#tryJoins(datacenter, joinTargets) : [];
    // The agent's own retries may have found servers meanwhile.
    const servers = others.length === 0 ? this.#serversOf(datacenter) : known;
    const [findings, gateways] = await Promise.all([
      Promise.all(servers.map((one) => this.look(one))),
      this.#tryGateways(servers),
    ]);
    const isLost = findings.length > 0 && findings.every(({ failure }) => isOfAddress(failure));
    const inside = isLost ? await this.#otherAddress(servers, joinTargets) : undefined;
    return { datacenter, joins, gateways, servers: [...findings, ...(inside ?? [])] };
  }

  /**
   * Dials every server through each of its gateways separately, since a working gateway would
   * otherwise hide a broken one.
   */
  #tryGateways(servers: readonly RouterServer[]): Promise<readonly GatewayFinding[]> {
    const { connections } = this.#parts;
    const tries = new Map<string, Promise<LinkFailure | undefined>[]>();
    for (const server of servers) {
      for (const gateway of connections.gateways.of(server.name).slice(0, TRIED_COUNT_MAX)) {
        const peer = { ...this.#peerOf(server), gateways: [gateway] };
        const tried = connections
          .open(peer, 'rpc', { dialTimeoutMs: DIAL_TIMEOUT_MS })
          .then(({ stream }) => void stream.destroy(), linkFailure);
        const address = formatEndpoint(gateway);
        tries.set(address, [...(tries.get(address) ?? []), tried]);
      }
    }
    return Promise.all(
      Array.from(tries, async ([address, all]) => ({ address, outcomes: await Promise.all(all) })),
    );
  }

  /**
   * Tries the configured addresses of a datacenter whose servers cannot be reached at their
   * advertised addresses. A server behind a NAT often advertises its private address.
   */
  async #otherAddress(
    servers: readonly RouterServer[],
    joinTargets: readonly JoinTarget[],
  ): Promise<readonly ServerFinding[]> {
    const { connections, usesTls, context } = this.#parts;
    const { config } = context;
    const [first] = servers;
    if (first === undefined || first.datacenter === config.datacenter) return [];
    const { datacenter, endpoint } = first;
    const announced = new Set(servers.map((server) => server.endpoint.host));
    const configured = [...config.startJoinWan, ...config.retryJoinWan];
    const hosts = [...configured, ...joinTargets.flatMap(({ addresses }) => addresses)]
      .filter((address) => !isJoinQuery(address))
      .flatMap((address) => parseEndpoint(address, 0)?.host ?? [])
      .filter((host) => !announced.has(host))
      .slice(0, TRIED_COUNT_MAX);
    const tries = hosts.map(async (host): Promise<readonly ServerFinding[]> => {
      const peer = { host, port: endpoint.port, datacenter, useTls: first.useTls ?? usesTls };
      const limits = { dialTimeoutMs: DIAL_BACK_TIMEOUT_MS };
      try {
        const { stream, identity } = await connections.open(peer, 'rpc', limits);
        stream.destroy();
        const detail = `it announces ${[...announced].join(', ')}, and answers at ${host}`;
        const name = `${identity.nodeName}.${datacenter}`;
        return [{ name, address: host, failure: { cause: 'address-private', detail } }];
      } catch {
        return [];
      }
    });
    return (await Promise.all(tries)).flat();
  }

  /**
   * Dials a server that requested a dial-back.
   * @returns why the connection failed; undefined: it succeeded.
   */
  async dialBack(server: RouterServer): Promise<LinkFailure | undefined> {
    return (await this.#dial(server, DIAL_BACK_TIMEOUT_MS)).failure;
  }

  /** Opens a new connection to a server and closes it again. */
  async #dial(
    server: RouterServer,
    dialTimeoutMs: number,
  ): Promise<Pick<ServerFinding, 'failure' | 'isCertified'>> {
    const { connections, context } = this.#parts;
    try {
      const { stream, certifiedDatacenter } = await connections.open(this.#peerOf(server), 'rpc', {
        dialTimeoutMs,
      });
      stream.destroy();
      return { isCertified: certifiedDatacenter !== undefined };
    } catch (error) {
      const failure = this.#failureOf(error);
      if (failure.cause === 'refused') return { failure: await this.#withGossip(failure, server) };
      const isSilent = failure.cause === 'no-answer' && server.endpoint.name === undefined;
      if (!isSilent || (await touch(server.endpoint, context, TOUCH_TIMEOUT_MS)))
        return { failure };
      return {
        failure: { cause: 'overloaded', detail: `${failure.detail}, though the port is open` },
      };
    }
  }

  /** A refused connection fits a stopped agent, and one whose server port is on another address. */
  async #withGossip(failure: LinkFailure, { name, endpoint }: RouterServer): Promise<LinkFailure> {
    // The refusal is that of a gateway, and says nothing about the server port.
    if (endpoint.name !== undefined) return failure;
    const { wan, lan } = this.#parts;
    const member = wan?.member(name) ?? lan.member(name);
    if (member?.status !== 'alive' || (await this.touch(member.endpoint, TOUCH_TIMEOUT_MS)))
      return failure;
    const seen = `its agent runs, since its gossip port ${formatEndpoint(member.endpoint)} accepts connections`;
    return {
      ...failure,
      detail: `${failure.detail}; ${seen}; the server port listens only on bind_addr`,
    };
  }

  /** Asks which server, of any datacenter, listens at an address of an area. */
  async identify(address: string): Promise<AddressAnswer | undefined> {
    const { connections, usesTls } = this.#parts;
    const endpoint = this.#endpointOf(address);
    if (endpoint === undefined) return undefined;
    try {
      const limits = { dialTimeoutMs: DIAL_BACK_TIMEOUT_MS };
      const peer = { ...endpoint, useTls: usesTls };
      const { stream, identity } = await connections.open(peer, 'rpc', limits);
      stream.destroy();
      return identity;
    } catch (error) {
      return { ...linkFailure(error), isUnanswered: isUnanswered(error, usesTls) };
    }
  }

  #endpointOf(address: string): Endpoint | undefined {
    const { ports } = this.#parts.context.config;
    return isJoinQuery(address) ? undefined : parseEndpoint(address, ports.server);
  }

  async #areaFailure(given: LinkFailure, peer: string, address: string): Promise<LinkFailure> {
    const endpoint = this.#endpointOf(address);
    if (endpoint === undefined) return given;
    const answer = isOfAddress(given) ? undefined : await this.identify(address);
    const failure = answer === undefined ? given : withAnswer(given, peer, answer);
    const detail = isOfAddress(given) ? withGatewayHint(given.detail, address) : failure.detail;
    return { ...failure, detail: withPortHint(detail, endpoint) };
  }

  #failureOf(error: unknown): LinkFailure {
    const { config, clock } = this.#parts.context;
    const failure = linkFailure(error);
    return this.#parts.usesTls
      ? withOwnCertificate(failure, config.tls.internalRpc, clock.wallMs())
      : failure;
  }

  /** Known servers of a datacenter, each once, although several areas may lead to it. */
  #serversOf(datacenter: string): readonly RouterServer[] {
    const places = this.#parts.router.datacenters().filter((one) => one.datacenter === datacenter);
    const servers = places.flatMap((place) => place.servers);
    const byAddress = new Map(servers.map((server) => [formatEndpoint(server.endpoint), server]));
    return [...byAddress.values()].slice(0, TRIED_COUNT_MAX);
  }

  #isSelf(name: string): boolean {
    const { nodeName, datacenter } = this.#parts.context.config;
    return name === nodeName || name === `${nodeName}.${datacenter}`;
  }

  /** Tries a TCP port. @returns the reason if nothing accepts a connection there. */
  touch(endpoint: Endpoint, timeoutMs: number = DIAL_TIMEOUT_MS): Promise<LinkFailure | undefined> {
    return touch(endpoint, this.#parts.context, timeoutMs);
  }

  /** Connects to a server and asks for its condition. */
  async look(server: RouterServer): Promise<ServerFinding> {
    const { context, connections } = this.#parts;
    const { config, clock } = context;
    const dialled = await this.#dial(server, DIAL_TIMEOUT_MS);
    const place = { name: server.name, address: formatEndpoint(server.endpoint), ...dialled };
    const { failure } = place;
    if (failure !== undefined && failure.cause !== 'interrupted') return place;
    const peer = this.#peerOf(server);
    const back = config.isServer
      ? { backNode: config.nodeName, backDatacenter: config.datacenter }
      : { backNode: '', backDatacenter: '' };
    const ask = async (): Promise<ServerFinding> => {
      const askedAtMs = clock.nowMs();
      const question = { request: back, timeoutMs: ANSWER_TIMEOUT_MS };
      const condition = await askServer(connections, peer, statusCondition, question);
      const tookMs = clock.nowMs() - askedAtMs;
      const aheadMs = condition.wallMs + tookMs / 2 - clock.wallMs();
      return { ...place, condition, aheadMs };
    };
    // A server at its limit of connections closes new ones, while calls over open ones pass.
    if (failure !== undefined)
      return await answerWithin(ANSWER_TIMEOUT_MS, clock, ask).then(
        (found) => ({ ...found, failure: despiteCalls(failure) }),
        () => place,
      );
    try {
      // If the call fails, renew the pooled connection and retry. The pool may still be backing off
      // after an earlier failure, although the probe has just connected successfully.
      return await answerWithin(LOOK_TIMEOUT_MS, clock, () =>
        ask().catch(async (error) => {
          if (isOverloadedAtPresent(error) || isClosedToTenants(error)) throw error;
          await connections.renew(peer);
          return await ask();
        }),
      );
    } catch (error) {
      if (isClosedToTenants(error)) return { ...place, isHub: true };
      return { ...place, failure: linkFailure(error) };
    }
  }

  #peerOf({ endpoint, datacenter, useTls }: RouterServer): Peer {
    return { ...endpoint, datacenter, useTls: useTls ?? this.#parts.usesTls };
  }

  /**
   * Makes a dry run of a join through each configured address, so that no pool changes. Returns a
   * finding for each address that failed.
   */
  async #tryJoins(
    datacenter: string,
    joinTargets: readonly JoinTarget[],
  ): Promise<readonly JoinFinding[]> {
    const { context, lan, wan } = this.#parts;
    const { config, clock } = context;
    const isOwn = datacenter === config.datacenter;
    const pool = isOwn ? lan : wan;
    const addresses = isOwn
      ? [...config.startJoin, ...config.retryJoin]
      : [...config.startJoinWan, ...config.retryJoinWan];
    const tries = [{ pool, addresses, useTls: false }, ...joinTargets]
      .flatMap((joinTarget) =>
        [...new Set(joinTarget.addresses)].map((address) => [joinTarget, address] as const),
      )
      .slice(0, TRIED_COUNT_MAX);
    const joins = tries.map(async ([joinTarget, address]) => {
      const through = joinTarget.pool;
      try {
        const finding =
          through && findingPool(through, context, timeoutSignal(clock, JOIN_TIMEOUT_MS));
        await answerWithin(JOIN_TIMEOUT_MS, clock, async () =>
          finding?.join([address], { isDryRun: true }),
        );
        return [];
      } catch (error) {
        const failure = this.#failureOf(error);
        const ofArea = {
          ...failure,
          isUnanswered: isUnanswered(error, joinTarget.useTls === true),
        };
        const found = joinTargets.includes(joinTarget)
          ? await this.#areaFailure(ofArea, datacenter, address)
          : failure;
        return [{ address: withoutSecrets(address), ...found }];
      }
    });
    return (await Promise.all(joins)).flat();
  }
}

function isClosedToTenants(error: unknown): boolean {
  return fromRpcError(error).reason === 'CLOSED_TO_TENANTS';
}

/**
 * Opens a connection to a port and closes it without sending data. The operating system accepts the
 * connection even if the listening process hangs.
 *
 * @returns the reason if the connection fails.
 */
function touch(
  { host, port }: Endpoint,
  { config, network }: Pick<AgentContext, 'config' | 'network'>,
  timeoutMs: number,
): Promise<LinkFailure | undefined> {
  return new Promise((resolve) => {
    const localAddress = sourceAddress(config.bindAddress, host);
    const from = localAddress === undefined ? {} : { localAddress };
    const socket =
      network === undefined
        ? connect({ host, port, lookup: lookUpHost, timeout: timeoutMs, ...from })
        : streamSocket(network.stream(0).connect({ host, port }, { timeoutMs }));
    const end = (failure: LinkFailure | undefined): void => {
      socket.destroy();
      resolve(failure);
    };
    socket.once('connect', () => end(undefined));
    socket.once('timeout', () =>
      end({ cause: 'no-answer', detail: `no answer from port ${port} of ${host}` }),
    );
    socket.once('error', (error) => end(linkFailure(error)));
  });
}
