import { type Command, defineCommand } from '../../../store/command.js';
import { count, messageCodec, text } from '../../../store/message.js';
import { globalKindsOf } from '../../global/federation/kinds.js';
import { isSameRollout, type RolloutName } from './model.js';
import { stageRollouts, takeBack } from './staging.js';
import { localStatusTable, ROLLOUT_FORMAT } from './table.js';

/** A datacenter's decision to revert a rollout locally. */
export interface TakeBack extends RolloutName {
  /** The datacenter whose log contains this command. */
  readonly datacenter: string;
  readonly reason: string;
}

/**
 * Reverts a rollout in this datacenter, so that readers see the old values again. It needs no
 * contact with other datacenters.
 */
export const takeBackCommand: Command<'rollout-take-back', TakeBack> = defineCommand({
  type: 'rollout-take-back',
  number: 60,
  growth: 'none',
  format: () => ROLLOUT_FORMAT,
  body: messageCodec<TakeBack>({
    id: text(1),
    startedAtMs: count(2),
    datacenter: text(3),
    reason: text(4),
  }),
  reduce(transaction, { datacenter, reason, ...name }) {
    const localStatus = transaction.table(localStatusTable).get(name.id);
    if (localStatus === undefined || !isSameRollout(localStatus, name)) return undefined;
    takeBack(transaction, name, reason);
    stageRollouts(transaction, { datacenter, kinds: globalKindsOf(transaction) });
    return undefined;
  },
});
