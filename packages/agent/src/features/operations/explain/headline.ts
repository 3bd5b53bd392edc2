/** The connections that the asked agent has tried to the instances of a service. */
export interface Dialled {
  readonly triedCount: number;
  readonly acceptedCount: number;
  /** A proxy accepts connections even if the service behind it is dead. */
  readonly isToProxies?: boolean;
}

/**
 * Adds to a state that begins with "works" what that claim rests on. Every headline passes through
 * here, so that a fault for which no cause exists cannot make one untrue.
 */
export function withBasis(state: string, kinds: readonly string[], dialled?: Dialled): string {
  if (!state.startsWith('works')) return state;
  const [claim = '', ...limits] = state.split(', ');
  const basis = state.includes('as far as') ? [] : [basisOf(kinds, dialled)];
  const { triedCount = 0, acceptedCount = 0 } = dialled ?? {};
  const said = [claim, ...basis, ...limits].join(', ');
  if (acceptedCount === triedCount) return said;
  const failed =
    acceptedCount === 0
      ? 'no connection from this agent succeeded'
      : `${triedCount - acceptedCount} of ${triedCount} connections from this agent failed`;
  return `${said}, ${state.includes(', but') ? 'and' : 'but'} ${failed}`;
}

function basisOf(kinds: readonly string[], dialled: Dialled | undefined): string {
  if (!kinds.includes('service')) return 'as far as was checked';
  return dialled !== undefined && dialled.acceptedCount > 0
    ? `as far as its checks and a TCP connection${dialled.isToProxies ? ' to its proxy' : ''} tell`
    : 'as far as its checks tell';
}
