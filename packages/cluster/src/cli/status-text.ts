import { formatTable } from '@konsul/runtime/command-line/internal';
import { escapeControls } from '@konsul/runtime/internal';
import type { GroupReport, MemberReport, ServerReport, StatusReport } from './status-report.js';

const SERVER_TITLES = ['Role', 'Applied', 'Committed', 'Lag'];
const PLACE_TITLES = { region: 'Region', zone: 'Zone' };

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
    ...linesOf(group, ['Leader', 'Voters', 'Missing voters', 'Survives']),
    ...linesOf(store, [
      "Store's leader",
      "Store's voters",
      "Store's missing voters",
      'Store survives',
    ]),
  ];
  const placeKeys = (['region', 'zone'] as const).filter((key) => members.some((one) => one[key]));
  const titles = [
    'Member',
    ...placeKeys.map((key) => PLACE_TITLES[key]),
    'State',
    'Ready',
    'Can stop',
    ...(group === null ? [] : SERVER_TITLES),
    ...(store === null ? [] : ["Store's role", ...SERVER_TITLES.slice(1)]),
  ];
  const rows = members.map((member) => cellsOf(member, group !== null, placeKeys));
  const lines = problems.map((problem) => `- ${escapeControls(problem)}`);
  const end = problems.length === 0 ? 'No problems.' : ['Problems:', ...lines].join('\n');
  const shownNotes = notes.map((note) => escapeControls(note));
  return [formatTable(head), formatTable([titles, ...rows]), ...shownNotes, end].join('\n\n');
}

function linesOf(
  group: GroupReport | null,
  titles: readonly [string, string, string, string],
): string[][] {
  if (group === null) return [];
  const listed = (names: readonly string[]): string => names.join(', ') || 'none';
  return [
    [titles[0], group.leader === null ? 'none' : `${group.leader} (term ${group.term})`],
    [titles[1], listed(group.voters)],
    [titles[2], listed(group.missingVoters)],
    [titles[3], lossText(group)],
  ];
}

function lossText({ survives }: GroupReport): string {
  if (survives === null) return 'unknown';
  return survives === 'nothing' ? 'nothing' : `the loss of a ${survives}`;
}

function cellsOf(
  member: MemberReport,
  hasGroup: boolean,
  placeKeys: readonly ('region' | 'zone')[],
): readonly string[] {
  const { name, state, isReady, canStop, store } = member;
  const partOf = (server: ServerReport | null): readonly unknown[] =>
    server === null ? [] : [server.role, server.appliedIndex, server.commitIndex, server.lag];
  const values = [
    name,
    ...placeKeys.map((key) => member[key]),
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
