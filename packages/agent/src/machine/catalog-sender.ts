import { AGENT_SERVICES } from '../config/agent-services.js';
import type { DeregisterCommand, RegisterCommand } from '../features/data/catalog/commands.js';
import { catalogDeregister, catalogRegister } from '../features/data/catalog/endpoints.js';
import type { NodeDefinition } from '../features/data/catalog/model.js';
import {
  type CheckOutput,
  healthCheckOutputs,
  OUTPUT_COUNT_MAX,
} from '../features/data/health/check-outputs.js';
import { healthNodeReport } from '../features/data/health/node-report.js';
import { hasReason, RequestError, type RequestErrorCode } from '../request/request-error.js';
import type { Requester } from '../request/requester.js';
import { tableKey } from '../store/byte-string.js';
import type { LocalState } from './local-state.js';
import type { SyncOperation } from './sync-plan.js';

/** Error codes that concern a single operation. The following operations can still be sent. */
const refusals: ReadonlySet<string> = new Set<RequestErrorCode>([
  'DENIED',
  'INVALID',
  'NOT_FOUND',
  'INTERNAL',
  'TOO_LARGE',
  'TOKEN_LIMITED',
]);

/** A batch ends with the output that brings it to this many characters. */
const BATCH_LENGTH_MAX = 64 * 1024;

export interface CatalogSenderOptions {
  readonly requester: Requester;
  readonly state: LocalState;
  /** The secret of the agent's own token; empty: it has none. */
  readonly agentToken: () => string;
  /** The secret for services and their checks if they have no token of their own; empty: none. */
  readonly defaultToken: () => string;
  /** The secret for the services of configuration files that have no token; empty: none. */
  readonly machineToken?: () => string;
  /** Aborts when the agent stops. */
  readonly signal: AbortSignal;
}

/** The catalogue's refusal of an operation with its own token. */
export interface Refusal {
  readonly error: RequestError;
  /**
   * What became of the health in the operation. `current`: another token wrote it. `limited`: the
   * agent's token was accepted, but may not write this status. `lost`: no token was accepted.
   */
  readonly health: 'unaffected' | 'current' | 'limited' | 'lost';
  /** The reason for `lost`. It names no service. */
  readonly whyLost?: string;
}

type Registering = SyncOperation & { readonly type: 'register' };

/** Sends the changes of this machine's services and checks to the catalogue, each with its token. */
export class CatalogSender {
  readonly #options: CatalogSenderOptions;

  constructor(options: CatalogSenderOptions) {
    this.#options = options;
  }

  /**
   * Sends one operation. If it is refused, sends its checks' results with the agent's other tokens.
   *
   * @returns undefined if the catalogue has accepted it.
   * @throws an error that is not specific to this operation, since further operations would fail as
   * well.
   */
  async send(operation: SyncOperation): Promise<Refusal | undefined> {
    const error = await this.#sendWithOwnTokens(operation);
    if (error === undefined) return undefined;
    if (operation.type === 'register') return { error, ...(await this.#sendTrusted(operation)) };
    if (operation.type !== 'register-node') {
      return {
        error,
        health: 'lost',
        whyLost: 'the servers refuse the removal of a service or check',
      };
    }
    // Another machine may be using the node's name, so do not go on to its services and checks.
    if (error.code !== 'DENIED') throw error;
    return { error, health: 'unaffected' };
  }

  /**
   * Sends one batch of the outputs that are due. Those that the servers do not take are left to
   * ordinary registrations, which handle refused tokens.
   *
   * @returns false if the batch was refused because of load; its outputs are then still due.
   * @throws as {@link send} does.
   */
  async sendOutputs(): Promise<boolean> {
    const { state, requester, signal, agentToken } = this.#options;
    const { node, checks, heldOutputs } = state;
    const outputs = this.#takeBatch();
    const ids = outputs.map(({ check }) => check.checkId);
    const isKept = (id: string): boolean => checks.has(id);
    try {
      const leftOut = await tryTokens([agentToken()], (token) =>
        requester.serve(healthCheckOutputs, { node, outputs }, { token, signal }),
      );
      for (const id of (leftOut instanceof RequestError ? ids : leftOut).filter(isKept))
        heldOutputs.unbatch(id);
      return true;
    } catch (error) {
      for (const id of ids.filter(isKept)) heldOutputs.putBack(id);
      if (error instanceof RequestError && error.code === 'RATE_LIMITED') return false;
      throw error;
    }
  }

  /** An output that changes while its batch is under way is held anew. */
  #takeBatch(): readonly CheckOutput[] {
    const { checks, services, heldOutputs } = this.#options.state;
    const outputs: CheckOutput[] = [];
    let length = 0;
    for (const id of heldOutputs.due) {
      heldOutputs.delete(id);
      const record = checks.get(id);
      if (record === undefined) continue;
      const { check } = record;
      const service = services.get(check.serviceId);
      const own = { checks: [record], token: record.token, ...(service && { service }) };
      const [token = ''] = this.#tokensFor({ type: 'register', ...own });
      outputs.push({ check, token });
      length += check.output.length + check.notes.length;
      if (length >= BATCH_LENGTH_MAX || outputs.length === OUTPUT_COUNT_MAX) break;
    }
    return outputs;
  }

  /**
   * Leaves out the failures of aliases that read the catalogue with the refused token. They fail
   * because of that token, whatever the health of their targets.
   */
  async #sendTrusted(operation: Registering): Promise<Omit<Refusal, 'error'>> {
    // Take the present records: a first result may have arrived since the operation was planned.
    const present = operation.checks.flatMap(
      ({ check }) => this.#options.state.checks.get(check.checkId) ?? [],
    );
    const checks = present.filter(
      ({ registration, token, check }) =>
        tableKey(registration.aliasNode || check.node) === tableKey(check.node) ||
        token !== operation.token ||
        check.status !== 'critical',
    );
    const outcome = await this.#sendHealth({ ...operation, checks });
    if (checks.length === present.length) return outcome;
    return { health: 'lost', whyLost: 'the token with which an alias check reads is refused' };
  }

  async #sendHealth(operation: Registering): Promise<Omit<Refusal, 'error'>> {
    const { state, requester, signal, agentToken, defaultToken } = this.#options;
    const checks = operation.checks
      .map(({ check }) => check)
      .filter(({ checkId }) => !state.lacksResult(checkId));
    if (checks.length === 0) return { health: 'unaffected' };
    const { service } = operation;
    const nodeTokens = [agentToken(), defaultToken() || agentToken()];
    if (checks.every(({ serviceId }) => serviceId === '')) {
      const error = await this.#sendAsAny(nodeTokens, operation);
      return error === undefined ? { health: 'current' } : lostBy(error);
    }
    if (service !== undefined && service.token !== operation.token) {
      const tokens = this.#tokensFor({ ...operation, token: service.token });
      if ((await this.#sendAsAny(tokens, operation)) === undefined) return { health: 'current' };
    }
    const differing = await tryTokens(nodeTokens, (token) =>
      requester.serve(healthNodeReport, { node: state.node, checks }, { token, signal }),
    );
    if (differing instanceof RequestError) return lostBy(differing);
    return { health: differing.length === 0 ? 'current' : 'limited' };
  }

  /** Prefers the refusal of the machine's token, which says how to list the service. */
  async #sendWithOwnTokens(operation: SyncOperation): Promise<RequestError | undefined> {
    const tokens = this.#tokensFor(operation);
    const machineToken = this.#machineTokenFor(operation);
    if (machineToken === '' || tokens[0] !== machineToken)
      return await this.#sendAsAny(tokens, operation);
    const error = await this.#sendAsAny([machineToken], operation);
    if (error?.code !== 'DENIED') return error;
    return (await this.#sendAsAny(tokens.slice(1), operation)) && error;
  }

  /** Empty unless all of the operation comes from files, so that no caller of the API gets its rights. */
  #machineTokenFor(operation: SyncOperation): string {
    if (operation.type !== 'register' || operation.token !== '') return '';
    const isOfFiles = [operation.service, ...operation.checks].every(
      (record) => record?.origin === 'file',
    );
    return isOfFiles ? (this.#options.machineToken?.() ?? '') : '';
  }

  #sendAsAny(
    tokens: readonly string[],
    operation: SyncOperation,
  ): Promise<RequestError | undefined> {
    return tryTokens(tokens, (token) => this.#sendAs(token, operation));
  }

  async #sendAs(token: string, operation: SyncOperation): Promise<undefined> {
    const { requester, signal } = this.#options;
    const { node } = this.#options.state;
    const options = { token, signal };
    if (operation.type === 'register' || operation.type === 'register-node') {
      const command = registerCommand(node, operation);
      await requester.write(catalogRegister, command, options);
    } else {
      const command = deregisterCommand(node, operation);
      await requester.write(catalogDeregister, command, options);
    }
  }

  /**
   * The tokens to try, in this order. A removal falls back to the agent's own token, because the
   * service's token may have been deleted already.
   */
  #tokensFor(operation: SyncOperation): readonly string[] {
    const { agentToken, defaultToken } = this.#options;
    if (operation.type === 'register-node') return [agentToken()];
    if (operation.type === 'register') {
      const { token, service } = operation;
      if (token !== '') return [token];
      if (service === undefined) return [agentToken()];
      const isOwn = AGENT_SERVICES.includes(service.service.service);
      if (isOwn) return [agentToken(), defaultToken()];
      const machineToken = this.#machineTokenFor(operation);
      if (machineToken === '') return [defaultToken()];
      return defaultToken() === '' ? [machineToken, ''] : [defaultToken(), machineToken];
    }
    return operation.token === ''
      ? [agentToken(), defaultToken()]
      : [operation.token, agentToken()];
  }
}

/**
 * Makes a call with one token after the other, until one is not denied.
 * @returns its answer, or the last refusal.
 */
async function tryTokens<Answer>(
  [token = '', ...others]: readonly string[],
  call: (token: string) => Promise<Answer>,
): Promise<Answer | RequestError> {
  try {
    return await call(token);
  } catch (error) {
    if (!(error instanceof RequestError) || !refusals.has(error.code)) throw error;
    if (hasReason(error, 'CONFLICT')) throw error;
    const untried = others.filter((other) => other !== token);
    return error.code === 'DENIED' && untried.length > 0 ? await tryTokens(untried, call) : error;
  }
}

function lostBy(error: RequestError): Omit<Refusal, 'error'> {
  if (hasReason(error, 'HEAP_FULL')) {
    return { health: 'lost', whyLost: `a new check is refused, because ${error.detail}` };
  }
  const whyLost = `the token of a check is refused, and so is the agent's token: ${error.detail}`;
  return { health: 'lost', whyLost };
}

function registerCommand(
  node: NodeDefinition,
  operation: SyncOperation & { readonly type: 'register' | 'register-node' },
): RegisterCommand {
  if (operation.type === 'register-node') {
    return { type: 'register', node, skipNodeUpdate: false, checks: [] };
  }
  return {
    type: 'register',
    node,
    skipNodeUpdate: true,
    checks: operation.checks.map(({ check }) => check),
    ...(operation.service === undefined ? {} : { service: operation.service.service }),
  };
}

function deregisterCommand(
  node: NodeDefinition,
  { type, id }: SyncOperation & { readonly type: 'deregister-service' | 'deregister-check' },
): DeregisterCommand {
  return {
    type: 'deregister',
    node: node.node,
    serviceId: type === 'deregister-service' ? id : '',
    checkId: type === 'deregister-check' ? id : '',
    datacenter: node.datacenter,
  };
}
