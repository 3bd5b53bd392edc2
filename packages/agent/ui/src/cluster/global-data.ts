import type * as api from '@konsul/client/api';
/** Whether global data is current, or the datacenter has none. */
export function isGlobalDataWell({ Primary, State }: api.UiGlobalData): boolean {
  return Primary === '' || State === 'open' || State === 'level';
}

/** The state of global data in words. */
export function globalSentence(
  own: string,
  { Primary, State, LagSeconds }: Omit<api.UiGlobalData, 'Reason'>,
): string {
  if (State === 'leaderless')
    return 'There is no leader here, so the state of global data is unknown.';
  if (Primary === own) {
    return State === 'open'
      ? `${own} is the primary: it takes all changes of global data.`
      : `${own} is the primary, but global data cannot be changed now.`;
  }
  if (State === 'level') return `Global data is in sync with the primary, ${Primary}.`;
  const behind = LagSeconds === null ? '' : ` ${Math.round(LagSeconds)} s`;
  return `Global data is${behind} behind the primary, ${Primary}.`;
}
