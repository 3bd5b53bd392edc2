import type { ServerParts } from '../../../../cluster/server-module.js';
import { dataLossServer } from '../../../global/federation/server/data-loss-server.js';
import { diallersServer } from '../../../global/federation/server/diallers.js';
import { joinStateOf } from '../../../global/federation/server/join-state.js';
import { reachServer } from '../../../links/reach/server/reach-server.js';
import type { Diagnosis } from '../explain-datacenter.js';
import { noteOf } from '../notes.js';
import { someNames } from '../verdict.js';

/** Finds the signs that this datacenter is a member of a federation, and has lost its data. */
export function inquireDataLoss(
  { holder, context, use }: ServerParts,
  neighbour: string | undefined,
): readonly Diagnosis[] {
  // A datacenter that names another primary has causes of its own, and is listed while it joins.
  if (joinStateOf(holder.state, context.config) !== 'settled') return [];
  const subject = context.config.datacenter;
  const listedBy = use(dataLossServer).listedBy();
  if (listedBy !== undefined) {
    const evidence = use(reachServer).mayLearn(neighbour, listedBy)
      ? [`${listedBy} lists it as a member`]
      : [`an agent of ${subject} tells more`];
    return [{ isWorking: true, causes: [{ cause: 'global-data-lost', subject, evidence }] }];
  }
  const diallers = neighbour === undefined ? use(diallersServer).unlinked() : [];
  if (diallers.length === 0) return [];
  const note = noteOf('dialled-without-area', subject, [`dialled by ${someNames(diallers)}`]);
  return [{ isWorking: true, causes: [], notes: [note] }];
}
