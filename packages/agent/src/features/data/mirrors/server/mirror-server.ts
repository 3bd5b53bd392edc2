import { bind, type ServerModule, type ServerParts } from '../../../../cluster/server-module.js';
import type { CallRule } from '../../../../request/call-rule.js';
import { commandError } from '../../../../request/command-error.js';
import { RequestError } from '../../../../request/request-error.js';
import { tableKey } from '../../../../store/byte-string.js';
import { entryOf } from '../../../../store/command-set.js';
import { treeOf } from '../../../../store/state.js';
import {
  acceptSource,
  createAdoptingMirror,
  createMirror,
  deleteMirror,
  mirrorMissing,
  refuseTwin,
  updateMirror,
} from '../commands.js';
import { definitionProblem, destinationOf, quoted } from '../definition.js';
import {
  type MirrorReport,
  mirrorAccept,
  mirrorAdopt,
  mirrorCreate,
  mirrorDelete,
  mirrorList,
  mirrorUpdate,
  type SourceCheck,
} from '../endpoints.js';
import { copyBlocker } from '../ownership.js';
import { type Mirror, type MirrorDefinition, mirrorTable } from '../table.js';
import { checkSources, sourcesOf } from './ask-source.js';
import { Copies } from './copies.js';
import { createPublisher, reportMirrors } from './report.js';
import { sourceRule } from './source.js';

/** Every question to a source carries the token, also while nothing changes. */
const TOKEN_BYTES_MAX = 1024;

export interface MirrorModule extends ServerModule {
  readonly callRule: CallRule;
  report(): readonly MirrorReport[];
}

/** Answers the mirrors of other datacenters, and runs those of this one while it leads. */
export function mirrorServer(server: ServerParts): MirrorModule {
  const publish = createPublisher(server.context);
  const report = (): readonly MirrorReport[] => reportMirrors(server, copies);
  const copies: Copies = new Copies(server, () => publish(copies.isRunning ? report() : []));
  const commit = async (entry: Uint8Array, onCommitted?: () => void): Promise<true> => {
    const result = await server.consensus.propose(entry);
    if (result.type === 'failure') throw commandError(result);
    onCommitted?.();
    await copies.review();
    return true;
  };
  const create = async (
    mirror: MirrorDefinition,
    mayAdopt: boolean,
  ): Promise<readonly SourceCheck[]> => {
    requireDefinable(server, mirror, mayAdopt);
    const checks = await checkSources(server, mirror);
    requireReadable(mirror, checks);
    await commit(entryOf(mayAdopt ? createAdoptingMirror : createMirror, mirror));
    return checks;
  };
  return {
    callRule: sourceRule(server),
    report,
    answers: [
      bind(mirrorList, report),
      bind(mirrorCreate, (mirror) => create(mirror, false)),
      bind(mirrorAdopt, (mirror) => create(mirror, true)),
      bind(mirrorUpdate, async ({ id, token, isTokenGiven, bytesMax }) => {
        requireShortToken(token);
        const change = { ...(isTokenGiven && { token }), ...(bytesMax > 0 && { bytesMax }) };
        const asked = { ...mirrorWith(server, id), ...change };
        const checks = await checkSources(server, asked);
        if (isTokenGiven) requireReadable(asked, checks);
        // Read the mirror again, since another change may have come during the checks.
        await commit(entryOf(updateMirror, { ...mirrorWith(server, id), ...change }));
        return checks;
      }),
      bind(mirrorAccept, (request) => {
        const key = destinationOf(mirrorWith(server, request.id), request.datacenter.toLowerCase());
        return commit(entryOf(acceptSource, request), () => copies.driverOf(key)?.stop());
      }),
      bind(mirrorDelete, (request) => {
        mirrorWith(server, request.id);
        return commit(entryOf(deleteMirror, request));
      }),
    ],
    begin: () => copies.begin(),
    end: () => copies.end(),
  };
}

/** @throws RequestError NOT_FOUND, so that a datacenter without mirrors never logs their format. */
function mirrorWith({ holder }: ServerParts, id: string): Mirror {
  const mirror = treeOf(holder.state, mirrorTable).get(tableKey(id));
  if (mirror === undefined) throw commandError(mirrorMissing(id));
  return mirror;
}

function requireDefinable(server: ServerParts, mirror: MirrorDefinition, mayAdopt: boolean): void {
  const problem = definitionProblem(mirror, server.context.config.datacenter);
  if (problem !== undefined) throw new RequestError('INVALID', problem);
  requireShortToken(mirror.token);
  const twin = refuseTwin(server.holder.state, mirror);
  if (twin !== undefined) throw commandError(twin);
  for (const source of sourcesOf(server, mirror)) {
    const blocker = copyBlocker(
      server.holder.state,
      mirror.id,
      destinationOf(mirror, source),
      mayAdopt,
    );
    if (blocker !== undefined) throw new RequestError('INVALID', blocker, { reason: 'CONFLICT' });
  }
}

function requireShortToken(token: string): void {
  const bytes = Buffer.byteLength(token);
  if (bytes <= TOKEN_BYTES_MAX) return;
  throw new RequestError(
    'INVALID',
    `Token must have at most ${TOKEN_BYTES_MAX} bytes, got ${bytes}`,
  );
}

/** Refuses a token that works nowhere. One source that denies it must not stop the others. */
function requireReadable({ prefix }: MirrorDefinition, checks: readonly SourceCheck[]): void {
  const answered = checks.filter(({ result }) => result !== 'unchecked');
  const [first] = answered;
  if (first === undefined || answered.some(({ result }) => result !== 'denied')) return;
  const others = answered.length > 1 ? ` and ${answered.length - 1} more` : '';
  throw new RequestError(
    'INVALID',
    `nothing was changed, because the mirror could not read ${quoted(prefix)} in "${first.datacenter}"${others}: ${first.reason}`,
  );
}
