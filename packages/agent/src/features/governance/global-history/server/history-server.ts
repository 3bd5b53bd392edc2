import type { WriteOperation } from '@konsul/replicator';
import { bind, type ServerModule, type ServerParts } from '../../../../cluster/server-module.js';
import { denial } from '../../../../request/access-rule.js';
import { RequestError } from '../../../../request/request-error.js';
import type { RequestCaller } from '../../../../request/server-role.js';
import { isFailure } from '../../../../store/apply-entry.js';
import { treeOf } from '../../../../store/state.js';
import { tokensOf } from '../../../access/acl/lookup.js';
import { federationServer } from '../../../global/federation/server/federation-server.js';
import type { Author } from '../../../global/federation/server/write-gate.js';
import { isFederated, roleOf } from '../../../global/federation/table.js';
import { isIsolated } from '../../../links/isolation/table.js';
import { REGION_KIND, REGIONS_CHANGE_ALONE } from '../../../mesh/config-entries/region-entry.js';
import { entryKey } from '../../../mesh/config-entries/table.js';
import { tokenType } from '../acl-types.js';
import { historyUndo } from '../endpoints.js';
import { cannotUndo, EntryHistory } from '../entry-history.js';
import { globalHistoryHead } from '../global-kinds.js';
import type { UndoOutcome, UndoRequest } from '../messages.js';
import { CHANGE_PREFIX, HEAD_KEY, headCodec, headTable } from '../table.js';

/**
 * The server part of the history: records the time and the author of the primary's writes, and
 * executes undo requests.
 */
export function historyServer(server: ServerParts): ServerModule {
  const stamper = new Stamper(server);
  server.use(federationServer).federation.addGate(stamper);
  return {
    answers: [bind(historyUndo, (request, asker) => undo(server, request, asker))],
    stop: server.holder.onChanged((touched) => stamper.noteChange(touched === undefined)),
  };
}

async function undo(
  server: ServerParts,
  request: UndoRequest,
  { token, may, isDurable, onDurable }: RequestCaller,
): Promise<UndoOutcome> {
  const { holder, use } = server;
  if (!isFederated(holder.state)) {
    throw new RequestError(
      'INVALID',
      cannotUndo('this datacenter belongs to no federation').message,
    );
  }
  const history = new EntryHistory(holder.state, request.entry);
  if (history.key.startsWith(entryKey(REGION_KIND))) {
    throw new RequestError('INVALID', cannotUndo(REGIONS_CHANGE_ALONE).message);
  }
  const isFromBackup = history.shown.at(-1)?.state === 'present';
  if (history.key.startsWith(tokenType.prefix) && isFromBackup && forgetsBackup(server)) {
    const reason = 'this is an isolated copy, and the token was issued in production';
    throw new RequestError('INVALID', cannotUndo(reason).message);
  }
  // The last change is the one that this datacenter shows. Nobody here has seen a later one.
  const shown = history.presentNumber;
  const expected = request.expected ?? (request.to === undefined ? shown : undefined);
  const checkAgain = (): void => {
    const refusal = historyUndo.rule.authorise(request, holder.state, may);
    if (refusal !== undefined) throw denial(refusal, may);
  };
  const { requests } = use(federationServer).federation;
  const written = await requests.write(
    historyUndo,
    { ...request, expected },
    { token, isDurable, checkAgain },
  );
  if (written.isDurable === true) onDurable?.();
  const { answer, isHeld, rolloutId = '' } = written;
  if (isFailure(answer)) throw new RequestError('INVALID', answer.message);
  return { ...answer, isPending: !isHeld, rolloutId };
}

/** An undo in an isolated copy must not bring back the secrets of production. */
function forgetsBackup({ holder, context }: ServerParts): boolean {
  return isIsolated(holder.state) && context.config.globalData.history !== 'on';
}

/** Adds the writer and the time to each write while the history is on. */
class Stamper {
  readonly #server: ServerParts;
  #wasFederated: boolean;
  /** Whether the history is still that of a backup which was restored in isolation. */
  #isOfBackup = false;

  constructor(server: ServerParts) {
    this.#server = server;
    this.#wasFederated = isFederated(server.holder.state);
  }

  beforeCommit(author: Author): readonly WriteOperation[] {
    const { holder, context } = this.#server;
    const { history, historyBytes: bytesMax } = context.config.globalData;
    const { state } = holder;
    if (history === 'off' || this.#isOfBackup) {
      if (treeOf(state, headTable).size === 0) return [];
      return [
        { type: 'delete', key: HEAD_KEY },
        { type: 'delete-prefix', prefix: CHANGE_PREFIX },
      ];
    }
    const { token = '', datacenter = context.config.datacenter, rolloutId = '' } = author;
    const accessorId = author.accessorId ?? tokensOf(state).bySecret(token)?.accessorId ?? '';
    const timeMs = Math.round(context.clock.wallMs());
    const value = headCodec.encode({ timeMs, accessorId, datacenter, rolloutId, bytesMax });
    return [{ type: 'set', key: HEAD_KEY, kind: globalHistoryHead.number, value }];
  }

  /**
   * Makes an empty write, which starts the history of a federation that this leader has created, or
   * drops that of an isolated restore.
   */
  noteChange(isRestored: boolean): void {
    const { holder, context, consensus, use } = this.#server;
    const { record } = roleOf(holder.state);
    const isDue = isRestored ? forgetsBackup(this.#server) : !this.#wasFederated;
    this.#wasFederated = record !== undefined;
    this.#isOfBackup &&= treeOf(holder.state, headTable).size > 0;
    if (!isDue || !consensus.isLeading || record?.primary !== context.config.datacenter) return;
    this.#isOfBackup = isRestored && treeOf(holder.state, headTable).size > 0;
    context.clock.defer(() => {
      if (this.beforeCommit({}).length === 0) return;
      // Ignore a failure: the next write has the same effect.
      use(federationServer)
        .federation.writeAsPrimary([])
        .catch(() => undefined);
    });
  }
}
