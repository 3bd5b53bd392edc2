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
  /** Whether it counts only if it is raised again after `afterMs`, since one failure proves little. */
  readonly needsRepeat?: boolean;
  /** Whether it is no fault of the agent, so that alerts and the datacenter's verdict ignore it. */
  readonly isRoutine?: boolean;
  /** Whether it is shown only for a service that has no instance left. */
  readonly explainsAbsence?: boolean;
  /** Whether it concerns every service of the node, so that their explanations show it. */
  readonly affectsServices?: boolean;
  /** Whether it concerns every service with an instance without an agent, so that their explanations show it. */
  readonly affectsAgentless?: boolean;
  /** Whether its subject or evidence can name other datacenters. Those then stay in this one. */
  readonly namesDatacenters?: boolean;
  /** The subject that other datacenters see. Without one, the text is about the node itself. */
  readonly hiddenSubject?: string;
}
