import { connect } from 'node:net';
import { networkInterfaces } from 'node:os';
import { type Endpoint, formatEndpoint } from '@konsul/runtime';
import type { CheckRegistration } from '../config/definitions.js';
import type { Conditions, Failure } from '../telemetry/conditions.js';
import { parseGrpcAddress, parseProbeAddress, parseProbeUrl } from './checks/probe-target.js';
import type { LocalState } from './local-state.js';
import type { ServiceRecord } from './records.js';

const LOOPBACK_HOSTS: readonly string[] = ['127.0.0.1', '::1', 'localhost'];
const CONNECT_TIMEOUT_MS = 1000;

export interface LoopbackListenersOptions {
  readonly state: Pick<LocalState, 'node' | 'services' | 'checks' | 'checkIdsOf'>;
  readonly conditions: Conditions;
  /** Whether a connection to the endpoint is refused. Never rejects. */
  readonly isRefused: (endpoint: Endpoint) => Promise<boolean>;
}

/**
 * Raises `listens-on-loopback` for services that pass their checks on loopback, but refuse
 * connections at the address that callers get. A service that accepts one is not tried again until
 * it fails or is registered anew.
 */
export class LoopbackListeners {
  readonly #options: LoopbackListenersOptions;
  #accepting: ReadonlySet<ServiceRecord> = new Set();
  #isLooking = false;

  constructor(options: LoopbackListenersOptions) {
    this.#options = options;
  }

  async look(): Promise<void> {
    if (this.#isLooking) return;
    this.#isLooking = true;
    const { conditions, isRefused } = this.#options;
    const accepting = new Set<ServiceRecord>();
    const failures: Failure[] = [];
    for (const { record, endpoint } of this.#suspects()) {
      if (this.#accepting.has(record) || !(await isRefused(endpoint))) {
        accepting.add(record);
        continue;
      }
      const { id, service } = record.service;
      const evidence = `its check passes on loopback, but ${formatEndpoint(endpoint)} refuses connections`;
      failures.push({ subject: id, service, evidence });
    }
    this.#accepting = accepting;
    this.#isLooking = false;
    conditions.replace('listens-on-loopback', failures);
  }

  #suspects(): readonly { record: ServiceRecord; endpoint: Endpoint }[] {
    const { state } = this.#options;
    const records = [...state.services.values()];
    // A service behind a proxy is meant to listen on loopback.
    const proxied = new Set(records.map(({ service }) => service.proxy?.destinationServiceName));
    return records.flatMap((record) => {
      const { id, service, address, port } = record.service;
      const host = address || state.node.address;
      if (proxied.has(service) || LOOPBACK_HOSTS.includes(host)) return [];
      const checks = state.checkIdsOf(id).flatMap((checkId) => state.checks.get(checkId) ?? []);
      const isSuspect =
        checks.every(({ check }) => check.status === 'passing') &&
        checks.some(({ registration }) => loopbackPortOf(registration) === port);
      return isSuspect ? { record, endpoint: { host, port } } : [];
    });
  }
}

function loopbackPortOf(check: CheckRegistration): number | undefined {
  const target = targetOf(check);
  return target && LOOPBACK_HOSTS.includes(target.host) ? target.port : undefined;
}

function targetOf({ http, grpc, tcp, h2ping }: CheckRegistration): Endpoint | undefined {
  if (grpc !== undefined) return parseGrpcAddress(grpc)?.endpoint;
  const url = http === undefined ? undefined : parseProbeUrl(http);
  const named = url && `${url.hostname}:${url.port || url.protocol.slice(0, -1)}`;
  return parseProbeAddress(named ?? tcp ?? h2ping ?? '');
}

/** Whether an address of this machine refuses a connection. Other addresses are not tried. */
export function isRefusedHere({ host, port }: Endpoint): Promise<boolean> {
  if (!isOwnAddress(host)) return Promise.resolve(false);
  return new Promise((resolve) => {
    const socket = connect({ host, port, timeout: CONNECT_TIMEOUT_MS }).unref();
    const end = (error?: NodeJS.ErrnoException): void => {
      socket.destroy();
      resolve(error?.code === 'ECONNREFUSED');
    };
    socket.once('connect', end).once('timeout', end).on('error', end);
  });
}

function isOwnAddress(host: string): boolean {
  if (/^127(?:\.\d+){3}$/.test(host)) return true;
  try {
    return Object.values(networkInterfaces()).some((all) =>
      all?.some(({ address }) => address === host),
    );
  } catch {
    // Some sandboxes do not let a process list the interfaces.
    return false;
  }
}
