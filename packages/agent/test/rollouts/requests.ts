import type { CheckStatus } from '../../src/features/catalog/model.js';
import { kvApply } from '../../src/features/kv/endpoints.js';
import { type KvPair, kvTable } from '../../src/features/kv/table.js';
import {
  rolloutPrefixApply,
  rolloutStart,
  rolloutSteer,
} from '../../src/features/rollouts/endpoints.js';
import type { Overview, StartRequest, SteerAction } from '../../src/features/rollouts/messages.js';
import type { RolloutRecord } from '../../src/features/rollouts/model.js';
import { findRollout } from '../../src/features/rollouts/records.js';
import {
  type RequestedWrite,
  requestedWrite,
} from '../../src/features/rollouts/requested-writes.js';
import type { RequestOptions } from '../../src/request/gateway.js';
import { type State, treeOf } from '../../src/store/state.js';
import { encodeCommand } from '../support/commands.js';
import { checkWith, serviceWith } from '../support/definitions.js';
import type { Site } from './site.js';

const HOLD_MS = 1000;
const decoder = new TextDecoder();

type KvRequest = Parameters<typeof kvApply.command>[0];

/** The request that writes a key; undefined deletes it. */
export function setting(key: string, value: string | undefined): KvRequest {
  if (value === undefined) return { type: 'kv-delete', key };
  return { type: 'kv-set', key, value: new TextEncoder().encode(value), flags: 0n };
}

/** The request that writes a key if it is still at this index. */
export function swapping(key: string, value: string, expectedIndex: number): KvRequest {
  return { type: 'kv-cas', key, value: new TextEncoder().encode(value), flags: 0n, expectedIndex };
}

/** The writes of a rollout that set keys; undefined deletes a key. */
export function keys(
  values: Readonly<Record<string, string | undefined>>,
): readonly RequestedWrite[] {
  return Object.entries(values).map(([key, value]) => requestedWrite(kvApply, setting(key, value)));
}

export function write(site: Site, request: KvRequest, options?: RequestOptions): Promise<boolean> {
  return site.path.write(kvApply, request, options);
}

/** Starts a rollout. By default it has the id `r` and sets `global/app` to `new`, first in dc2. */
export function start(
  site: Site,
  request: Partial<StartRequest> = {},
  token = '',
): Promise<Overview> {
  const names = { id: 'r', description: '' };
  const schedule = { waves: [['dc2']], holdMs: HOLD_MS, hasHold: true };
  const switches = { allowsOlder: false, isDryRun: false };
  const whole = {
    ...names,
    ...schedule,
    ...switches,
    writes: keys({ 'global/app': 'new' }),
    ...request,
  };
  return site.path.serve(rolloutStart, whole, { token });
}

export function steer(
  site: Site,
  action: SteerAction,
  id = 'r',
  token = '',
): Promise<RolloutRecord> {
  return site.path.serve(rolloutSteer, { id, action, conflictCount: 0 }, { token });
}

/** Lets the keys below a prefix change in waves, first in dc2. */
export function setPrefix(site: Site, prefix: string, isDeletion = false): Promise<boolean> {
  const request = { prefix, waves: [['dc2']], holdMs: HOLD_MS, allowsOlder: true, isDeletion };
  return site.path.serve(rolloutPrefixApply, request);
}

export function pairOf(
  { state }: { readonly state: State },
  key = 'global/app',
): KvPair | undefined {
  return treeOf(state, kvTable).get(key);
}

/** The value that clients of a datacenter read. */
export function shown(site: { readonly state: State }, key = 'global/app'): string | undefined {
  const pair = pairOf(site, key);
  return pair && decoder.decode(pair.value);
}

export function rolloutAt({ state }: Site, id = 'r'): RolloutRecord | undefined {
  return findRollout(state, id);
}

/** The state of a service instance with one check. Absent fields get those of a healthy `web`. */
export interface Instance {
  readonly node?: string;
  readonly service?: string;
  readonly checkId?: string;
  readonly status?: CheckStatus;
  readonly output?: string;
}

/** Registers or updates an instance and its check. */
export function register(site: Site, instance: Instance = {}): Promise<unknown> {
  const { node = 'n1', service = 'web', status = 'passing', output = status } = instance;
  const { checkId = `${service}-check` } = instance;
  const place = { id: '', address: '10.0.0.1', datacenter: '', taggedAddresses: {}, meta: {} };
  return site.propose(
    encodeCommand({
      type: 'register',
      node: { node, ...place },
      skipNodeUpdate: false,
      ...(service === '' ? {} : { service: serviceWith({ id: service, service }) }),
      checks: [checkWith({ node, checkId, serviceId: service, status, output })],
    }),
  );
}

export function deregister(
  site: Site,
  { node = 'n1', service = 'web' }: Instance = {},
): Promise<unknown> {
  const what = { node, serviceId: service, checkId: '', datacenter: '' };
  return site.propose(encodeCommand({ type: 'deregister', ...what }));
}
