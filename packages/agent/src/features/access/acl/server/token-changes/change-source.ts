import { covers, isPrimary } from '@konsul/replicator/core/internal';
import { paceOf } from '@konsul/runtime/internal';
import { bind, type ServerModule, type ServerParts } from '../../../../../cluster/server-module.js';
import { RequestError } from '../../../../../request/request-error.js';
import type { State } from '../../../../../store/state.js';
import { roleOf } from '../../../../global/federation/table.js';
import {
  type SealedMessage,
  type TokenChanges,
  type TokenChangesRequest,
  tokenChanges,
  tokenChangesCodec,
  tokenChangesRequestCodec,
} from '../../token-changes.js';
import { findChanges } from './find-changes.js';
import { RecentChanges } from './recent-changes.js';
import { seal, unseal } from './seals.js';
import { WaitingReports } from './waiting-reports.js';

type Parts = Pick<ServerParts, 'context' | 'holder'>;

/**
 * Tells other members of changed tokens, while this server leads. The primary tells the secondaries that
 * lag, and a secondary tells a primary that was restored from a backup.
 */
export class ChangeSource implements ServerModule {
  readonly answers: NonNullable<ServerModule['answers']> = [
    bind(tokenChanges, (message) => this.#answer(message)),
  ];
  readonly waiting: WaitingReports;
  readonly #parts: Parts;
  readonly #recent: RecentChanges;

  constructor(parts: Parts) {
    this.#parts = parts;
    this.#recent = new RecentChanges(parts.holder, parts.context.clock);
    this.waiting = new WaitingReports(parts.context.clock);
  }

  end(): void {
    this.#recent.stop();
  }

  async #answer(message: SealedMessage): Promise<SealedMessage> {
    const { holder, context } = this.#parts;
    const [own, caller] = [context.config.datacenter, message.from];
    const inbound = { from: caller, to: own, codec: tokenChangesRequestCodec };
    const request = unseal(holder.state, inbound, message);
    const changes = await this.#find(request);
    if (isPrimary(roleOf(holder.state), own)) this.waiting.note(caller, changes.waiting);
    const outbound = { from: own, to: caller, codec: tokenChangesCodec, answers: request.nonce };
    return seal(holder.state, outbound, changes);
  }

  async #find(request: TokenChangesRequest): Promise<TokenChanges> {
    const { state, keys } = await this.#recent.since(request.held);
    this.#requireAllData(state, request);
    const steps = findChanges(state, keys, request);
    const pace = paceOf(this.#parts.context.clock);
    for (let step = steps.next(); ; step = steps.next()) {
      if (step.done === true) return step.value;
      if (pace.isDue()) await pace.next();
    }
  }

  /**
   * A primary that still collects the data of the others does not know which tokens are valid. A secondary
   * must have all that the caller knows, or its answer could undo a later change.
   */
  #requireAllData(state: State, { held, cursors }: TokenChangesRequest): void {
    const { datacenter } = this.#parts.context.config;
    const role = roleOf(state);
    if (isPrimary(role, datacenter) && role.closed === undefined) return;
    const hasCopy = !isPrimary(role, datacenter) && role.catchUp === undefined;
    if (hasCopy && covers(role.line, held) && covers(role.line, cursors?.asOf ?? held)) return;
    const text = `"${datacenter}" is not a primary that takes writes, and has no newer copy`;
    throw new RequestError('INVALID', text);
  }
}

export function changeSource(server: ServerParts): ChangeSource {
  return new ChangeSource(server);
}
