/** The state of the data that all datacenters share. */
export interface GlobalData {
  /** The name of the primary datacenter; empty if this datacenter belongs to no federation. */
  readonly Primary: string;
  readonly State: string;
  readonly Reason: string;
  readonly LagSeconds: number | null;
}

/** Whether global data is current, or the datacenter has none. */
export function isGlobalDataWell({ Primary, State }: GlobalData): boolean {
  return Primary === '' || State === 'open' || State === 'level';
}

/** The state of global data in words. */
export function globalSentence(
  own: string,
  { Primary, State, LagSeconds }: Omit<GlobalData, 'Reason'>,
): string {
  if (State === 'leaderless') return 'Nobody leads here, so the state of global data is unknown.';
  if (Primary === own) {
    return State === 'open'
      ? `${own} is the primary: it takes all changes of global data.`
      : `${own} is the primary, but global data cannot be changed now.`;
  }
  if (State === 'level') return `Global data is up to date with the primary, ${Primary}.`;
  const behind = LagSeconds === null ? '' : ` ${Math.round(LagSeconds)} s`;
  return `Global data is${behind} behind the primary, ${Primary}.`;
}
