import { drawId } from '@konsul/replicator/core';
import { bind, type ServerModule, type ServerParts } from '../../../../cluster/server-module.js';
import { RequestError } from '../../../../request/request-error.js';
import { federationServer } from '../../../global/federation/server/federation-server.js';
import { type ImagePiece, snapshotCheck, snapshotRestore, snapshotSave } from '../endpoints.js';
import { importWait } from './import-wait.js';
import { restoreBlocker } from './restore-blocker.js';
import { StateImages } from './state-images.js';

/** Creates images of the whole replicated state, and restores them. */
export function snapshotServer(server: ServerParts): ServerModule {
  const { context, group, holder, clusterId, formatBlocker } = server;
  const { federation } = server.use(federationServer);
  server.use(importWait);
  const images = new StateImages({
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
  });
  return {
    answers: [
      // The cast is safe: the server streams the iterable in parts, and the caller receives the
      // list that the endpoint's type describes.
      bind(snapshotSave, () => images.save() as unknown as readonly ImagePiece[]),
      bind(snapshotCheck, () => ({})),
      bind(snapshotRestore, (piece) => {
        // A backup goes through the log, where it would use up the space that is left for elections.
        const reason = server.whyNoSpace();
        if (reason !== undefined) throw new RequestError('INTERNAL', reason);
        const election = piece.isForced === true ? undefined : federation.election;
        const blocker = restoreBlocker(context.config.datacenter, election);
        if (blocker !== undefined) throw new RequestError('INVALID', blocker);
        return images.take(piece);
      }),
    ],
  };
}
