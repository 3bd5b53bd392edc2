import type * as api from '@konsul/client/api';
import { listSidecars } from '../../sidecars/agent/list-sidecars.js';
import { type Evidence, inWords } from '../explanation.js';
import type { SentCause } from '../messages.js';
import { countOf } from '../verdict.js';
import { gather, type Inquiry } from './inquiry.js';
import { lookupCause } from './lookup-causes.js';

const STATES = ['connected', 'closed', 'absent', 'unknown'] as const;
/** The most sidecars of one state that are named. */
const SHOWN_COUNT_MAX = 10;

/** Counts the sidecars of a service by their states, and names those that are not connected. */
export function sidecarEvidence(inquiry: Inquiry): Promise<Evidence> {
  const { context, name, token } = inquiry;
  return gather(inquiry, 'the states of the sidecars', async (options) => {
    const may = await context.local.authorizer.permissionsOf(token);
    if (!may({ resource: 'service', name, access: 'read' })) return {};
    const all = await listSidecars(context, { service: name, node: '' }, options);
    const inState = (state: api.SidecarState['State']): readonly api.InstanceSidecar[] =>
      all.filter(({ State }) => State === state);
    if (all.length === 0) return {};
    const found = STATES.map((state) => [state, inState(state).length] as const);
    return {
      sidecars: Object.fromEntries(found.filter(([, count]) => count > 0)),
      causes: [
        ...causesOf('sidecar-closed', inState('closed')),
        ...causesOf('sidecar-absent', inState('absent')),
      ],
      unchecked: gapsOf(inState('unknown')),
    };
  });
}

function causesOf(
  name: 'sidecar-closed' | 'sidecar-absent',
  sidecars: readonly api.InstanceSidecar[],
): readonly SentCause[] {
  const shown = sidecars.slice(0, SHOWN_COUNT_MAX);
  const restCount = sidecars.length - shown.length;
  return shown.map((sidecar, at) => {
    const { State, Since, Reason } = sidecar;
    const isLast = at === shown.length - 1 && restCount > 0;
    const evidence = [
      ...(Reason === undefined ? [] : [Reason]),
      ...(Since === undefined ? [] : [`${State} since ${Since}`]),
      ...(isLast ? [`the same holds for ${countOf(restCount, 'more sidecar')}`] : []),
    ];
    const subject = subjectOf(sidecar);
    return name === 'sidecar-closed'
      ? inWords({ cause: name, subject, evidence })
      : lookupCause(name, subject, ...evidence);
  });
}

/** One line for each reason. */
function gapsOf(sidecars: readonly api.InstanceSidecar[]): readonly string[] {
  const byReason = new Map<string, { readonly first: api.InstanceSidecar; count: number }>();
  for (const sidecar of sidecars) {
    const group = byReason.get(sidecar.Reason ?? '') ?? { first: sidecar, count: 0 };
    group.count += 1;
    byReason.set(sidecar.Reason ?? '', group);
  }
  return [...byReason].slice(0, SHOWN_COUNT_MAX).map(([reason, { first, count }]) => {
    const others = count === 1 ? '' : ` and of ${countOf(count - 1, 'more sidecar')}`;
    return `the state of ${subjectOf(first)}${others}${reason && ` (${reason})`}`;
  });
}

function subjectOf({ ProxyID, Node }: api.InstanceSidecar): string {
  return `${ProxyID} on ${Node}`;
}
