import { connect, isIPv4 } from 'node:net';
import { type Endpoint, formatEndpoint, machineAddresses } from '@konsul/runtime/internal';
import type { CheckRegistration } from '../config/definitions.js';
import type { ServiceDefinition } from '../features/data/catalog/model.js';
import { parseGrpcAddress, parseProbeAddress, parseProbeUrl } from '../probes/probe-target.js';
import type { Conditions, Failure } from '../telemetry/conditions.js';
import type { LocalState } from './local-state.js';

const LOOPBACK_ADDRESSES: readonly string[] = ['127.0.0.1', '::1'];
const LOOPBACK_HOSTS: readonly string[] = [...LOOPBACK_ADDRESSES, 'localhost'];
const CONNECT_TIMEOUT_MS = 1000;
/** The most services that one look tries. The others wait for later looks. */
const TRIED_COUNT_MAX = 32;

/** The end of a connection attempt; `unknown` if none was made, or it failed in another way. */
export type Dialled = 'accepted' | 'refused' | 'unknown';

export interface LoopbackListenersOptions {
  readonly state: Pick<LocalState, 'node' | 'services' | 'checks' | 'checkIdsOf'>;
  readonly conditions: Conditions;
  /** Opens a connection, and closes it at once. Never rejects. */
  readonly dial: (endpoint: Endpoint) => Promise<Dialled>;
}

/** A service whose checks pass, and of which one uses loopback in place of the service's address. */
interface Suspect {
  readonly service: ServiceDefinition;
  readonly address: Endpoint;
  readonly checkedHost: string;
}

/** `down`: it accepts no connection at all, and its check has yet to notice. */
type Finding = 'not-refused' | 'loopback-only' | 'down';

/**
 * Raises `listens-on-loopback` for services that accept connections on loopback, but refuse them at
 * the address that callers get. Some servers ban a host that keeps connecting without a request, so
 * an address that did not refuse is tried again only after the service has failed.
 */
export class LoopbackListeners {
  readonly #options: LoopbackListenersOptions;
  /** By the service's id and address, the least recently tried first. */
  readonly #findings = new Map<string, Finding>();
  #isLooking = false;
  #isStopped = false;

  constructor(options: LoopbackListenersOptions) {
    this.#options = options;
  }

  async look(): Promise<void> {
    if (this.#isLooking) return;
    this.#isLooking = true;
    const findings = this.#findings;
    const suspects = this.#suspects();
    for (const key of findings.keys()) if (!suspects.has(key)) findings.delete(key);
    const due = [
      ...[...suspects.keys()].filter((key) => !findings.has(key)),
      ...[...findings.keys()].filter((key) => findings.get(key) !== 'not-refused'),
    ];
    for (const key of due.slice(0, TRIED_COUNT_MAX)) {
      const finding = await this.#try(suspects.get(key) as Suspect);
      if (this.#isStopped) return;
      findings.delete(key);
      findings.set(key, finding);
    }
    this.#isLooking = false;
    const found = [...suspects].filter(([key]) => findings.get(key) === 'loopback-only');
    const failures = found.map(([, suspect]) => failureOf(suspect));
    this.#options.conditions.replace('listens-on-loopback', failures);
  }

  /** Ends a look after its present connection attempt. */
  stop(): void {
    this.#isStopped = true;
  }

  async #try({ address, checkedHost }: Suspect): Promise<Finding> {
    const { dial } = this.#options;
    if ((await dial(address)) !== 'refused') return 'not-refused';
    for (const host of checkedHost === 'localhost' ? LOOPBACK_ADDRESSES : [checkedHost]) {
      if (this.#isStopped) break;
      if ((await dial({ host, port: address.port })) === 'accepted') return 'loopback-only';
    }
    return 'down';
  }

  #suspects(): ReadonlyMap<string, Suspect> {
    const { state } = this.#options;
    const services = Array.from(state.services.values(), ({ service }) => service);
    // A service behind a proxy is meant to listen on loopback.
    const proxied = new Set(services.map(({ proxy }) => proxy?.destinationServiceName));
    const suspects = new Map<string, Suspect>();
    for (const service of services) {
      const address = { host: service.address || state.node.address, port: service.port };
      if (proxied.has(service.service) || LOOPBACK_HOSTS.includes(address.host)) continue;
      const checks = state.checkIdsOf(service.id).flatMap((id) => state.checks.get(id) ?? []);
      if (checks.some(({ check }) => check.status !== 'passing')) continue;
      const checked = checks
        .flatMap(({ registration }) => targetOf(registration) ?? [])
        .find(({ host, port }) => port === address.port && LOOPBACK_HOSTS.includes(host));
      const key = `${service.id} ${formatEndpoint(address)}`;
      if (checked !== undefined) suspects.set(key, { service, address, checkedHost: checked.host });
    }
    return suspects;
  }
}

function failureOf({ service: { id, service }, address }: Suspect): Failure {
  const evidence = `its check passes on loopback, but ${formatEndpoint(address)} refuses connections`;
  return { subject: id, service, evidence };
}

function targetOf({ http, grpc, tcp, h2ping }: CheckRegistration): Endpoint | undefined {
  if (grpc !== undefined) return parseGrpcAddress(grpc)?.endpoint;
  const url = http === undefined ? undefined : parseProbeUrl(http);
  const named = url && `${url.hostname}:${url.port || url.protocol.slice(0, -1)}`;
  return parseProbeAddress(named ?? tcp ?? h2ping ?? '');
}

/** Connects to an address of this machine. Other addresses, and host names, are not tried. */
export function dialHere({ host, port }: Endpoint): Promise<Dialled> {
  if (!isOwnAddress(host)) return Promise.resolve('unknown');
  return new Promise((resolve) => {
    const socket = connect({ host, port, timeout: CONNECT_TIMEOUT_MS }).unref();
    const end = (dialled: Dialled): void => {
      socket.destroy();
      resolve(dialled);
    };
    socket.once('connect', () => end('accepted')).once('timeout', () => end('unknown'));
    socket.on('error', ({ code }: NodeJS.ErrnoException) =>
      end(code === 'ECONNREFUSED' ? 'refused' : 'unknown'),
    );
  });
}

/** Node would look up a text such as `127.0.0.256` as a name, which can lead to any machine. */
export function isOwnAddress(host: string): boolean {
  if (isIPv4(host) && host.startsWith('127.')) return true;
  try {
    return machineAddresses().some(({ address }) => address === host);
  } catch {
    // Some sandboxes do not let a process list the interfaces.
    return false;
  }
}
