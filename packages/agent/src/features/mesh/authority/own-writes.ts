import { outcomeCodec } from '../../../kit/plain-codecs.js';
import { count, fieldCodec } from '../../../store/message.js';
import { type OwnWrite, ownWrite } from '../../global/federation/requests/own-write.js';
import { activateRoot, forgetRoots, type NewRoot } from './commands.js';
import { rootKey } from './table.js';

/** Replaces the active root. Its signer is no global data, and needs a command of its own. */
export const rootWrite: OwnWrite<NewRoot, boolean> = ownWrite(activateRoot, outcomeCodec, {
  subjects: ({ root }) => [{ type: 'change', key: rootKey(root.id) }],
  isMet: (isMet) => isMet,
});

/** Deletes former roots. */
export const forgettingWrite: OwnWrite<{ readonly ids: readonly string[] }, number> = ownWrite(
  forgetRoots,
  fieldCodec(count(1)),
  { subjects: ({ ids }) => ids.map((id) => ({ type: 'change', key: rootKey(id) })) },
);
