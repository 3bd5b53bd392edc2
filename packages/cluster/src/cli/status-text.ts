import { escapeControls } from '@konsul/runtime';
import { formatTable } from '@konsul/runtime/command-line';
import type { GroupReport, MemberReport, ServerReport, StatusReport } from './status-report.js';

const SERVER_TITLES = ['Role', 'Applied', 'Committed', 'Lag'];

/** The report for a terminal. */
export function statusText({
  cluster,
  group,
  store,
  members,
  problems,
  notes,
}: StatusReport): string {
  const head = [
    ['Cluster', cluster],
    ...linesOf(group, ['Leader', 'Voters', 'Missing voters']),
    ...linesOf(store, ["Store's leader", "Store's voters", "Store's missing voters"]),
  ];
  const titles = [
    'Member',
    'State',
    'Ready',
    'Can stop',
    ...(group === null ? [] : SERVER_TITLES),
    ...(store === null ? [] : ["Store's role", ...SERVER_TITLES.slice(1)]),
  ];
  const rows = members.map((member) => cellsOf(member, group !== null));
  const lines = problems.map((problem) => `- ${escapeControls(problem)}`);
  const end = problems.length === 0 ? 'No problems.' : ['Problems:', ...lines].join('\n');
  return [formatTable(head), formatTable([titles, ...rows]), ...notes, end].join('\n\n');
}

function linesOf(group: GroupReport | null, titles: readonly [string, string, string]): string[][] {
  if (group === null) return [];
  const listed = (names: readonly string[]): string => names.join(', ') || 'none';
  return [
    [titles[0], group.leader === null ? 'none' : `${group.leader} (term ${group.term})`],
    [titles[1], listed(group.voters)],
    [titles[2], listed(group.missingVoters)],
  ];
}

function cellsOf(member: MemberReport, hasGroup: boolean): readonly string[] {
  const { name, state, isReady, canStop, store } = member;
  const partOf = (server: ServerReport | null): readonly unknown[] =>
    server === null ? [] : [server.role, server.appliedIndex, server.commitIndex, server.lag];
  const values = [
    name,
    state,
    isReady,
    canStop,
    ...partOf(hasGroup ? member : null),
    ...partOf(store),
  ];
  return values.map((value) => {
    if (typeof value === 'boolean') return value ? 'yes' : 'no';
    return String(value ?? '-');
  });
}
