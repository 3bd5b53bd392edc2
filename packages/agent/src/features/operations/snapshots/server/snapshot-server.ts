import { drawId } from '@konsul/replicator/core/internal';
import { paceOf } from '@konsul/runtime/internal';
import { bind, type ServerModule, type ServerParts } from '../../../../cluster/server-module.js';
import { RequestError } from '../../../../request/request-error.js';
import { dataLossServer } from '../../../global/federation/server/data-loss-server.js';
import { federationServer } from '../../../global/federation/server/federation-server.js';
import {
  type ImagePiece,
  type RestorePiece,
  snapshotCheck,
  snapshotPlan,
  snapshotRestore,
  snapshotRestoreIsolated,
  snapshotSave,
} from '../endpoints.js';
import type { RestorePlan } from '../restore-plan.js';
import { BeforeRestore } from './before-restore.js';
import { importWait } from './import-wait.js';
import { memberWait } from './member-wait.js';
import { planRestore } from './plan-restore.js';
import { restoreBlocker } from './restore-blocker.js';
import { dialledAddresses, otherClusterRefusal, requireIsolable } from './restore-links.js';
import { StateImages } from './state-images.js';

/** Creates images of the whole replicated state, and restores them. */
export function snapshotServer(server: ServerParts): ServerModule {
  const { context, group, holder, clusterId, formatBlocker } = server;
  const { federation } = server.use(federationServer);
  server.use(importWait);
  const options = {
    datacenter: context.config.datacenter,
    clusterId,
    formatBlocker,
    heaps: server.heaps,
    schema: group.replicated.schema,
    raft: group.raft,
    holder,
    turns: context.turns,
    clock: context.clock,
    logger: context.logger,
    drawId: () => drawId(context.rng),
    possibleMembers: () => server.use(dataLossServer).possibleMembers(),
    awaitMember: server.use(memberWait).awaitMember,
  };
  const { dataDirectory } = context.config;
  const directory = `${dataDirectory}/before-restore`;
  const images = new StateImages({
    ...options,
    refusal: (restored, last) =>
      last.isRecovery === true ? undefined : otherClusterRefusal(server, restored, last.clusterId),
    beforeRestore: dataDirectory
      ? new BeforeRestore({ ...context, owner: context.config, directory })
      : undefined,
  });
  // A plan has a receiver of its own, so that it cannot cancel a restore whose parts are arriving.
  const planned = new StateImages(options);
  // A backup goes through the log, where it would use up the space that is left for elections.
  const requireSpace = (): void => {
    const reason = server.whyNoSpace();
    if (reason !== undefined) throw new RequestError('INTERNAL', reason);
  };
  const plan = async (piece: RestorePiece): Promise<readonly RestorePlan[]> => {
    const rehearsal = await planned.rehearse(piece);
    if (rehearsal === undefined) return [];
    const facts = {
      datacenter: context.config.datacenter,
      running: holder.state,
      clusterId: clusterId() ?? '',
      restored: rehearsal.state,
      savedFederation: rehearsal.savedFederation,
      election: federation.election,
      silent: federation.status()?.silent ?? [],
      dialled: dialledAddresses(server, rehearsal.state),
      needsRecover: otherClusterRefusal(server, rehearsal.state, piece.clusterId) ?? '',
    };
    return [await planRestore(facts, paceOf(context.clock))];
  };
  return {
    answers: [
      // The cast is safe: the server streams the iterable in parts, and the caller receives the
      // list that the endpoint's type describes.
      bind(snapshotSave, () => images.save() as unknown as readonly ImagePiece[]),
      bind(snapshotCheck, () => ({})),
      bind(snapshotPlan, (piece) => {
        requireSpace();
        if (piece.isIsolated === true) requireIsolable(server);
        const { heaps } = server;
        const isLast = piece.offset + piece.bytes.length >= piece.sizeBytes;
        return isLast && heaps ? heaps.withSecondState(() => plan(piece)) : plan(piece);
      }),
      bind(snapshotRestore, (piece) => {
        requireSpace();
        const election = piece.isForced === true ? undefined : federation.election;
        const blocker = restoreBlocker(context.config.datacenter, election);
        if (blocker !== undefined) throw new RequestError('INVALID', blocker);
        return images.take({ ...piece, isIsolated: false });
      }),
      bind(snapshotRestoreIsolated, (piece) => {
        requireSpace();
        requireIsolable(server);
        return images.take({ ...piece, isIsolated: true });
      }),
    ],
  };
}
