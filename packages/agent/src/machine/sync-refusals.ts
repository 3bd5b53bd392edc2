import type { Logger } from '@konsul/runtime';
import { tableKey } from '../store/byte-string.js';
import type { Failure } from '../telemetry/conditions.js';
import type { Refusal } from './catalog-sender.js';
import type { LocalState } from './local-state.js';
import type { SyncOperation } from './sync-plan.js';

/** The node, or a service or check whose token an operation uses. */
interface Item {
  readonly kind: 'node' | 'service' | 'check';
  readonly id: string;
}

interface Entry extends Item, Refusal {
  readonly operation: SyncOperation;
  isLogged: boolean;
}

const CONSEQUENCES: Readonly<Record<Refusal['health'], string>> = {
  unaffected: '',
  current: 'Its health is written with another token of the agent. ',
  limited: "The catalog lacks it or has another status, which the agent's token may not correct. ",
  lost: 'Its health cannot be written. ',
};

/**
 * The writes that the catalogue refuses. Each is kept until it succeeds or its item is gone, since a
 * comparison misses it if the agent's token cannot read the item, or has written its status.
 */
export class SyncRefusals {
  readonly #state: LocalState;
  readonly #logger: Logger;
  readonly #entries = new Map<string, Entry>();

  constructor(state: LocalState, logger: Logger) {
    this.#state = state;
    this.#logger = logger;
  }

  /** Notes the outcome of an operation. The same error is logged only once. */
  record(operation: SyncOperation, refusal: Refusal | undefined): void {
    for (const item of itemsOf(operation)) {
      const key = `${item.kind} ${item.id}`;
      if (refusal === undefined) {
        this.#entries.delete(key);
        continue;
      }
      const { error } = refusal;
      const last = this.#entries.get(key);
      this.#entries.set(key, { operation, isLogged: true, ...item, ...refusal });
      if (last?.isLogged && last.error.detail === error.detail) continue;
      const fields = { error, operation: operation.type, [item.kind]: item.id };
      this.#logger.warn('the catalog refused a registration', fields);
    }
  }

  tokensChanged(): void {
    for (const entry of this.#entries.values()) entry.isLogged = false;
  }

  /** Marks refused items as out of sync: all of them, or those that were registered again. */
  retry(which: 'all' | 'changed'): void {
    const state = this.#state;
    for (const [key, { kind, id, operation }] of this.#entries) {
      if (kind === 'node' || operation.type === 'register-node') {
        if (which === 'all') state.markStale('node', id);
        continue;
      }
      const record = (kind === 'service' ? state.services : state.checks).get(id);
      if (operation.type !== 'register') {
        if (record !== undefined) this.#entries.delete(key);
        else if (which === 'all') state.markGone(operation);
        continue;
      }
      const isObsolete = record?.token !== operation.token || this.#goesWithService({ kind, id });
      if (isObsolete) this.#entries.delete(key);
      const isChanged = isObsolete || (kind === 'service' && record !== operation.service);
      if (record !== undefined && (isChanged || which === 'all')) state.markStale(kind, id);
    }
  }

  /**
   * Whether the catalogue has refused a check that does not pass, of this service or, for an empty
   * id, of the node. Removing an old check could then make a dead instance look healthy.
   *
   * @param serviceId - undefined stands for any.
   */
  hasUnwrittenFailure(serviceId: string | undefined): boolean {
    const state = this.#state;
    return [...this.#entries.values()].some(({ operation, health }) => {
      if (operation.type !== 'register') return false;
      return operation.checks.some(({ check: { checkId } }) => {
        const check = state.checks.get(checkId)?.check;
        if (check === undefined || check.status === 'passing') return false;
        if (serviceId !== undefined && tableKey(serviceId) !== tableKey(check.serviceId))
          return false;
        return health === 'lost' || state.lacksResult(checkId);
      });
    });
  }

  /** Whether the catalogue is known to show a wrong health. */
  get isHealthWrong(): boolean {
    return [...this.#entries.values()].some(
      ({ health }) => health === 'limited' || health === 'lost',
    );
  }

  /** Why some health cannot be written with any token. The text names no service. */
  whyHealthIsLost(): string | undefined {
    return [...this.#entries.values()].find(({ health }) => health === 'lost')?.whyLost;
  }

  /** Leaves out removals: the names of their services, which decide who may see them, are gone. */
  failures(): readonly Failure[] {
    return [...this.#entries].flatMap(([subject, { operation, error, health }]): Failure[] => {
      const evidence = `${CONSEQUENCES[health]}The servers said: ${error.detail}`;
      if (operation.type === 'register-node') return [{ evidence }];
      if (operation.type !== 'register') return [];
      const service = operation.service?.service.service ?? operation.checks[0]?.check.serviceId;
      return [{ subject, service, evidence }];
    });
  }

  #goesWithService({ kind, id }: Item): boolean {
    const record = kind === 'check' ? this.#state.checks.get(id) : undefined;
    return (
      record !== undefined &&
      this.#state.services.get(record.check.serviceId)?.token === record.token
    );
  }
}

function itemsOf(operation: SyncOperation): readonly Item[] {
  switch (operation.type) {
    case 'register-node':
      return [{ kind: 'node', id: operation.node.node }];
    case 'deregister-service':
      return [{ kind: 'service', id: operation.id }];
    case 'deregister-check':
      return [{ kind: 'check', id: operation.id }];
    case 'register': {
      const { service, checks, token } = operation;
      if (service?.token === token) return [{ kind: 'service', id: service.service.id }];
      return checks
        .filter((record) => record.token === token)
        .map(({ check }) => ({ kind: 'check', id: check.checkId }));
    }
  }
}
