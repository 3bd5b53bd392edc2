import type {
  FederationRecord,
  RoleAction,
  RoleState,
  WriteOperation,
} from '@konsul/replicator/core';
import { hostOutputs, seededRng, silentLogger } from '@konsul/runtime/internal';
import { VirtualClock } from '@konsul/simulation';
import type { AgentContext } from '../../src/cluster/agent-context.js';
import type { ServerModule } from '../../src/cluster/server-module.js';
import type { AreaSettings } from '../../src/config/area-settings.js';
import type { FederationResult } from '../../src/features/global/federation/reduce.js';
import { federationRoleTable, roleOf } from '../../src/features/global/federation/table.js';
import { stateSchema } from '../../src/features/state-machine.js';
import type { AclDemand, AclPermissions } from '../../src/request/access-rule.js';
import { Call } from '../../src/request/call.js';
import type { Endpoint } from '../../src/request/endpoint.js';
import { StateHolder } from '../../src/store/state-holder.js';
import { StateTransaction } from '../../src/store/state-transaction.js';
import { silentConditions } from '../../src/telemetry/conditions.js';
import { type Command, encodeCommand } from '../support/commands.js';

export const SECRET: string = '5'.repeat(32);
export const ELECTED = { group: { generation: 1, id: '1111111111111111' } } as const;

export function homeAt(datacenter: string, defaultPolicy?: 'deny'): Partial<FederationRecord> {
  return { home: { datacenter, source: 'named', cuts: 0, epoch: 1, revision: 0, defaultPolicy } };
}

/** The state of dc1. A test sets its role directly, instead of running a federation. */
export class Datacenter extends StateHolder {
  readonly clock: VirtualClock = new VirtualClock();

  /** With `record`, dc1 has founded a federation of three, and then these fields have changed. */
  constructor(record?: Partial<FederationRecord>) {
    super(stateSchema);
    if (record === undefined) return;
    this.act({ type: 'found', secret: SECRET });
    this.setRecord({ members: ['dc1', 'dc2', 'dc3'], ...record });
  }

  get role(): RoleState {
    return roleOf(this.state);
  }

  context(settings: object = {}): AgentContext {
    const config = {
      datacenter: 'dc1',
      primaryDatacenter: 'dc1',
      settings: {},
      globalData: {},
      performance: { rpcHoldTimeoutMs: 1_000 },
      limits: { rpcClientTimeoutMs: 10_000 },
      acl: { isEnabled: false, tokens: {} },
      areas: [],
      configEntries: { bootstrap: [] },
      retryJoinWan: [],
      startJoinWan: [],
      ports: { serfWan: 8302 },
      ...settings,
    };
    return {
      config,
      clock: this.clock,
      conditions: silentConditions,
      rng: seededRng(1),
      ...hostOutputs({ logger: silentLogger }),
    } as never;
  }

  run(command: Command): unknown {
    const result = this.apply(encodeCommand(command), this.appliedIndex + 1);
    if (result.type === 'failure') throw new Error(result.message);
    return result.type === 'value' ? result.value : undefined;
  }

  act(action: RoleAction): FederationResult {
    const command = { action, random: `${this.appliedIndex + 1}`.padStart(16, '0'), pool: [] };
    return this.run({ type: 'federation', datacenter: 'dc1', command }) as FederationResult;
  }

  write(...operations: readonly WriteOperation[]): FederationResult {
    return this.act({ type: 'write', claim: undefined, id: undefined, operations });
  }

  edit(change: (transaction: StateTransaction) => void): void {
    const transaction = new StateTransaction(this.state, this.appliedIndex + 1);
    change(transaction);
    this.advance(
      { ...transaction.commit(), result: { type: 'ignored' } } as never,
      transaction.index,
    );
  }

  setRole(fields: Partial<RoleState>): void {
    this.edit((transaction) =>
      transaction.table(federationRoleTable).put({ ...this.role, ...fields }),
    );
  }

  setRecord(fields: Partial<FederationRecord>): void {
    this.setRole({ record: { ...this.role.record!, ...fields } });
  }

  addTenant(peerDatacenter: string): void {
    const id = `aaaaaaaa-0000-4000-8000-${`${this.appliedIndex}`.padStart(12, '0')}`;
    const area = { id, peerDatacenter, datacenter: 'dc1', retryJoin: [], useTls: true };
    this.run({ type: 'area-create-with-trust', ...area, isTenant: true });
  }
}

/** An `area` block for one peer. */
export function blockOf(peer: string, keys: Partial<AreaSettings> = {}): AreaSettings {
  const defaults = { retryJoin: [], relayTo: [], isTenant: false, hasTokenInOverviews: undefined };
  return { peerDatacenters: [peer], ...defaults, ...keys };
}

/** The rights of a token that is allowed the demands which `isAllowed` accepts. */
export function rights(
  isAllowed: (demand: AclDemand) => boolean,
  more: object = {},
): AclPermissions {
  return Object.assign(isAllowed, { bearer: { accessorId: 'a', isAnonymous: false } }, more);
}

export function callOf(endpoint: object, request: object, options: object = {}): Call {
  const call = Call.ofRequest(endpoint as Endpoint, request, {});
  Object.assign(call.options, options);
  return call;
}

export function kvSet(key: string): {
  type: 'kv-set';
  key: string;
  value: Uint8Array;
  flags: bigint;
} {
  return { type: 'kv-set', key, value: new Uint8Array(1), flags: 0n };
}

/** Calls the handler that a server module has for an endpoint. */
export async function serveBy(
  module: ServerModule,
  name: string,
  request: unknown,
  caller: object = {},
): Promise<unknown> {
  const [, handler] = module.answers!.find(([own]) => own === name)!;
  return await handler(request as never, caller as never);
}
