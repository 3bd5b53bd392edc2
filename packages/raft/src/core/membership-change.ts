/**
 * One change of the membership.
 *
 * - `add-learner`: adds a server that receives the log and does not vote.
 * - `add-voter`: adds a learner that becomes a voter by itself once it has caught up; a server that
 *   is a learner already is marked for promotion.
 * - `promote`: makes a learner a voter now; refused while it is far behind.
 * - `demote`: makes a voter a learner.
 * - `remove`: ends a server's membership.
 * - `set-address`: gives a member a new address.
 * - `set-voters`: replaces the whole set of voters; voters not named leave, learners stay.
 */
export type MembershipChange =
  | { readonly type: 'add-learner'; readonly id: string; readonly address: string }
  | { readonly type: 'add-voter'; readonly id: string; readonly address: string }
  | { readonly type: 'promote'; readonly id: string }
  | { readonly type: 'demote'; readonly id: string }
  | { readonly type: 'remove'; readonly id: string }
  | { readonly type: 'set-address'; readonly id: string; readonly address: string }
  | {
      readonly type: 'set-voters';
      readonly voters: readonly { readonly id: string; readonly address: string }[];
    };
