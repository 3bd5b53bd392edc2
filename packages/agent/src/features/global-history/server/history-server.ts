import type { WriteOperation } from '@konsul/replicator';
import { bind, type ServerHalf, type ServerParts } from '../../../cluster/server-half.js';
import { RequestError } from '../../../request/request-error.js';
import { writtenFormat } from '../../../store/log-format.js';
import { treeOf } from '../../../store/state.js';
import { tokensOf } from '../../acl/lookup.js';
import { federationServer } from '../../federation/server/federation-server.js';
import type { Author } from '../../federation/server/write-gate.js';
import { isFederated, roleOf } from '../../federation/table.js';
import { historyUndo } from '../endpoints.js';
import { EntryHistory } from '../entry-history.js';
import { globalHistoryHead } from '../global-kinds.js';
import type { UndoOutcome, UndoRequest } from '../messages.js';
import { CHANGE_PREFIX, HEAD_KEY, HISTORY_FORMAT, headCodec, headTable } from '../table.js';

/**
 * The server part of the history: records the time and the author of the primary's writes, and
 * executes undo requests.
 */
export function historyServer(server: ServerParts): ServerHalf {
  const stamper = new Stamper(server);
  server.use(federationServer).federation.addGate(stamper);
  return {
    answers: [bind(historyUndo, (request, { token }) => undo(server, request, token))],
    stop: server.holder.onChanged((touched) => stamper.noteChange(touched === undefined)),
  };
}

async function undo(
  { holder, context, use }: ServerParts,
  request: UndoRequest,
  token: string,
): Promise<UndoOutcome> {
  const history = new EntryHistory(holder.state, request.entry);
  const plan = history.planUndo(request, context.clock.wallMs());
  if (plan.type === 'refused') throw new RequestError('INVALID', `Cannot undo: ${plan.reason}`);
  const unchanged = {
    isDone: false,
    restored: 0,
    isChanged: false,
    isPending: false,
    rolloutId: '',
  };
  if (plan.type === 'conflict') return unchanged;
  const { restored, operations } = plan;
  if (operations.length === 0) return { ...unchanged, isDone: true, restored };
  const { federation } = use(federationServer);
  const { isDone, isHeld, rolloutId = '' } = await federation.write(operations, token);
  return { isDone, restored, isChanged: isDone, isPending: !isHeld, rolloutId };
}

/**
 * Adds the writer and the time to each write while the history is on.
 *
 * The history needs a log format that older releases cannot read. The setting `auto` therefore
 * leaves it off in a federation that was upgraded from such a release, so that its servers can
 * still be downgraded.
 */
class Stamper {
  readonly #server: ServerParts;
  #wasFederated: boolean;
  /** Whether this server was the leader that created the federation. */
  #isFounder = false;

  constructor(server: ServerParts) {
    this.#server = server;
    this.#wasFederated = isFederated(server.holder.state);
  }

  beforeCommit(author: Author): readonly WriteOperation[] {
    const { holder, context, objectionToFormat } = this.#server;
    const { history, historyBytes: bytesMax } = context.config.globalData;
    const { state } = holder;
    if (history === 'off') {
      if (treeOf(state, headTable).size === 0) return [];
      return [
        { type: 'delete', key: HEAD_KEY },
        { type: 'delete-prefix', prefix: CHANGE_PREFIX },
      ];
    }
    const isWanted = history === 'on' || this.#isFounder || writtenFormat(state) >= HISTORY_FORMAT;
    if (!isWanted || objectionToFormat(HISTORY_FORMAT) !== undefined) return [];
    const { token = '', datacenter = context.config.datacenter, rolloutId = '' } = author;
    const accessorId = author.accessorId ?? tokensOf(state).bySecret(token)?.accessorId ?? '';
    const timeMs = Math.round(context.clock.wallMs());
    const value = headCodec.encode({ timeMs, accessorId, datacenter, rolloutId, bytesMax });
    return [{ type: 'set', key: HEAD_KEY, kind: globalHistoryHead.number, value }];
  }

  /** Starts the history with an empty write as soon as this leader has created a federation. */
  noteChange(isRestored: boolean): void {
    const { holder, context, consensus, use } = this.#server;
    const { record } = roleOf(holder.state);
    const isNew = !this.#wasFederated && !isRestored && consensus.isReadyLeader;
    this.#wasFederated = record !== undefined;
    if (!isNew || record?.primary !== context.config.datacenter) return;
    this.#isFounder = true;
    context.clock.defer(() => {
      if (this.beforeCommit({}).length === 0) return;
      // Ignore a failure: the next write starts the history as well.
      use(federationServer)
        .federation.writeAsPrimary([])
        .catch(() => undefined);
    });
  }
}
