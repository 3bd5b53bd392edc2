/** The texts and times of one kind of condition. */
export interface ConditionKind {
  /** Continues a sentence that begins with the node's name, or with "SUBJECT on NODE". */
  readonly text: string;
  readonly cure: string;
  /** The time that the failure must last before it counts. Default 0. */
  readonly afterMs?: number;
  /**
   * For a failure whose end nobody observes: the condition ends this long after it was last raised.
   * Default: it lasts until it is cleared.
   */
  readonly lifetimeMs?: number;
  /** Whether it concerns every service of the node, so that their explanations show it. */
  readonly affectsServices?: boolean;
}

/**
 * All kinds of conditions by their names, on which programs can rely. Kinds that can lead to others
 * come first.
 */
export const conditionKinds = {
  'join-failing': {
    text: 'cannot join a gossip pool',
    cure: 'Correct the addresses to join, start the agents there, or fix the problem that the evidence names.',
    afterMs: 10_000,
  },
  'health-out-of-date': {
    text: 'cannot update the catalogue, so the health of its services is out of date',
    cure: 'Let the agent reach the server port (ports.server), and give it an agent token with node:write. Until then callers get its instances as they last were.',
    afterMs: 10_000,
    affectsServices: true,
  },
  'backup-failing': {
    text: 'cannot make backups',
    cure: 'Fix the problem that the evidence names; the directory of the backups must be writable and have space.',
  },
  'task-failing': {
    text: 'keeps failing',
    cure: 'Fix the problem that the evidence names. The agent tries again by itself.',
    afterMs: 20_000,
  },
} as const;

export type ConditionName = keyof typeof conditionKinds;

/** Returns undefined for a name that only another release knows. */
export function conditionKindOf(name: string): ConditionKind | undefined {
  return Object.hasOwn(conditionKinds, name) ? conditionKinds[name as ConditionName] : undefined;
}
