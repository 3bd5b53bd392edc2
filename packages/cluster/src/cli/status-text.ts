import { escapeControls } from '@konsul/runtime';
import { formatTable } from '@konsul/runtime/command-line';
import type { MemberReport, StatusReport } from './status-report.js';

/** The report for a terminal. */
export function statusText({ cluster, group, members, problems }: StatusReport): string {
  const listed = (names: readonly string[]): string => names.join(', ') || 'none';
  const head = [['Cluster', cluster]];
  const titles = ['Member', 'State', 'Ready', 'Can stop'];
  if (group !== null) {
    head.push(
      ['Leader', group.leader === null ? 'none' : `${group.leader} (term ${group.term})`],
      ['Voters', listed(group.voters)],
      ['Missing voters', listed(group.missingVoters)],
    );
    titles.push('Role', 'Applied', 'Committed', 'Lag');
  }
  const rows = members.map((member) => cellsOf(member).slice(0, titles.length));
  const lines = problems.map((problem) => `- ${escapeControls(problem)}`);
  const end = problems.length === 0 ? 'No problems.' : ['Problems:', ...lines].join('\n');
  return [formatTable(head), formatTable([titles, ...rows]), end].join('\n\n');
}

function cellsOf(member: MemberReport): readonly string[] {
  const { name, state, isReady, canStop, role, appliedIndex, commitIndex, lag } = member;
  return [name, state, isReady, canStop, role, appliedIndex, commitIndex, lag].map((value) => {
    if (typeof value === 'boolean') return value ? 'yes' : 'no';
    return String(value ?? '-');
  });
}
