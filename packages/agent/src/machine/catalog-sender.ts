import type { Logger } from '@konsul/runtime';
import { AGENT_SERVICES } from '../config/agent-services.js';
import type { DeregisterCommand, RegisterCommand } from '../features/data/catalog/commands.js';
import { catalogDeregister, catalogRegister } from '../features/data/catalog/endpoints.js';
import type { NodeDefinition } from '../features/data/catalog/model.js';
import { RequestError, type RequestErrorCode } from '../request/request-error.js';
import type { Requester } from '../request/requester.js';
import type { SyncOperation } from './sync-plan.js';

/** Error codes that concern a single operation. The following operations can still be sent. */
const refusals: ReadonlySet<string> = new Set<RequestErrorCode>([
  'DENIED',
  'INVALID',
  'NOT_FOUND',
  'INTERNAL',
  'TOO_LARGE',
]);

export interface CatalogSenderOptions {
  readonly requester: Requester;
  /** This machine's entry in the catalogue. */
  readonly node: () => NodeDefinition;
  /** The secret of the agent's own token; empty: it has none. */
  readonly agentToken: () => string;
  /** The secret for services and their checks if they have no token of their own; empty: none. */
  readonly defaultToken: () => string;
  readonly logger: Logger;
  /** Aborts when the agent stops. */
  readonly signal: AbortSignal;
}

/** Sends the changes of this machine's services and checks to the catalogue, each with its token. */
export class CatalogSender {
  readonly #options: CatalogSenderOptions;
  /**
   * The last error of the catalogue for each service and check. The same error is only logged once.
   */
  #refusals = new Map<string, string>();
  /** The errors from before the last comparison. */
  #formerRefusals = new Map<string, string>();

  constructor(options: CatalogSenderOptions) {
    this.#options = options;
  }

  /** Called when the agent's rights have changed. */
  tokensChanged(): void {
    this.#refusals.clear();
    this.#formerRefusals.clear();
  }

  /**
   * Called after each comparison with the catalogue. A comparison repeats all refused operations,
   * so an error that did not return is about a service or check that is gone.
   */
  compared(): void {
    this.#formerRefusals = this.#refusals;
    this.#refusals = new Map();
  }

  /**
   * Sends one operation.
   *
   * @returns `done`, `denied` if the token lacks a right, or `refused` for any other error that
   * concerns only this operation.
   * @throws an error that is not specific to this operation, since further operations would fail as
   * well.
   */
  async send(operation: SyncOperation): Promise<'done' | 'denied' | 'refused'> {
    try {
      await this.#try(operation);
      const subject = subjectOf(operation);
      this.#refusals.delete(subject);
      this.#formerRefusals.delete(subject);
      return 'done';
    } catch (error) {
      if (!(error instanceof RequestError) || !isRefusal(error, operation)) throw error;
      this.#reportRefusal(operation, error);
      return error.code === 'DENIED' ? 'denied' : 'refused';
    }
  }

  /**
   * Logs an error from the catalogue, including any missing rights that it names. An error that is
   * the same as last time is not logged, since every comparison would repeat it.
   */
  #reportRefusal(operation: SyncOperation, error: RequestError): void {
    const subject = subjectOf(operation);
    const last = this.#refusals.get(subject) ?? this.#formerRefusals.get(subject);
    this.#refusals.set(subject, error.detail);
    if (last === error.detail) return;
    const { logger } = this.#options;
    logger.warn('the catalogue refused a registration', { error, ...describe(operation) });
  }

  async #try(operation: SyncOperation): Promise<void> {
    const [first = '', second] = this.#tokensFor(operation);
    try {
      await this.#sendAs(first, operation);
    } catch (error) {
      const isDenied = error instanceof RequestError && error.code === 'DENIED';
      if (!isDenied || second === undefined) throw error;
      await this.#sendAs(second, operation);
    }
  }

  async #sendAs(token: string, operation: SyncOperation): Promise<void> {
    const { requester, signal } = this.#options;
    const node = this.#options.node();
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
      return isOwn ? [...new Set([agentToken(), defaultToken()])] : [defaultToken()];
    }
    const tokens =
      operation.token === '' ? [agentToken(), defaultToken()] : [operation.token, agentToken()];
    return [...new Set(tokens)];
  }
}

/** Whether the error concerns only this operation, so that the next ones can be sent. */
function isRefusal({ code }: RequestError, { type }: SyncOperation): boolean {
  // If the node cannot be registered, another machine may be using its name, so do not go on to
  // send its services and checks. The exception is a denial for missing rights.
  return type === 'register-node' ? code === 'DENIED' : refusals.has(code);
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

/** The service, check or node that an operation concerns, as a key. */
function subjectOf(operation: SyncOperation): string {
  return JSON.stringify(describe(operation));
}

function describe(operation: SyncOperation): Readonly<Record<string, unknown>> {
  switch (operation.type) {
    case 'register-node':
      return { operation: operation.type };
    case 'register':
      return {
        operation: operation.type,
        service: operation.service?.service.id,
        checks: operation.checks.map(({ check }) => check.checkId),
      };
    default:
      return { operation: operation.type, id: operation.id };
  }
}
