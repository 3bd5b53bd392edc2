import type * as api from '@konsul/client/api';
import { formatTable } from '@konsul/runtime/command-line/internal';
import { attempt, refuseMore } from '../../attempt.js';
import { serverFlags } from '../../client-flags.js';
import type { CliCommand } from '../../command.js';
import { formatFlag, sayJson, wantsJson } from '../../json-output.js';

const ROW_COUNT_MAX = 10;
const COSTS = ['Time', 'Calls/s', 'Refused/s', 'KB/s'];

/** One row of a server, and the time that it covers. */
type Row = api.LoadCost & Pick<api.ServerLoad, 'Server' | 'SpanMs'>;

export const operatorTop: CliCommand = {
  usage: '[options]',
  help: 'Shows the callers and endpoints that have cost the servers most in the last 30 to 60 s. "Time" is the estimated share of one server\'s time. A caller is the accessor of a token; "konsul acl token read -accessor-id=ID" tells whose it is. Responses that come from a cache are not counted.',
  flags: [...serverFlags, ...formatFlag],
  async run({ client, flags, positionals, say }) {
    refuseMore(positionals, 0);
    const isJson = wantsJson(flags);
    const loads = await attempt('Error reading the load', client.call('GET /v1/operator/top'));
    if (isJson) return sayJson(say, loads);
    const callers = costliest(loads, 'Callers').map((row) => [
      callerOf(row),
      originOf(row),
      row.Endpoint || '-',
      row.Server,
      ...costsOf(row),
    ]);
    const endpoints = costliest(loads, 'Endpoints').map((row) => [
      row.Endpoint || '(others)',
      row.Server,
      ...costsOf(row),
    ]);
    const tables = [
      [['Server', 'Waiting', 'Longest delay'], ...loads.map(serverRow)],
      [['Caller', 'Mostly from', 'Mostly', 'Server', ...COSTS], ...callers],
      [['Endpoint', 'Server', ...COSTS], ...endpoints],
    ];
    say(tables.map((rows) => formatTable(rows)).join('\n\n'));
    for (const { Server, Error: error } of loads) {
      if (error !== '') say(`\n${Server} could not be asked: ${error}`);
    }
    return 0;
  },
};

function serverRow({ Server, Error: error, Waiting, LagMs }: api.ServerLoad): readonly string[] {
  return error === '' ? [Server, String(Waiting), `${LagMs} ms`] : [Server, 'unknown', 'unknown'];
}

function costliest(
  loads: readonly api.ServerLoad[],
  list: 'Callers' | 'Endpoints',
): readonly Row[] {
  return loads
    .flatMap(({ Server, SpanMs, [list]: rows }) =>
      rows.map((row) => ({ Server, SpanMs: Math.max(1, SpanMs), ...row })),
    )
    .sort((a, b) => b.TimeMs / b.SpanMs - a.TimeMs / a.SpanMs)
    .slice(0, ROW_COUNT_MAX);
}

function callerOf({ AccessorID, Endpoint }: Row): string {
  return AccessorID || (Endpoint === '' ? '(others)' : '(no token)');
}

function originOf({ Node, Datacenter }: Row): string {
  return Datacenter === '' ? Node || '-' : `datacenter ${Datacenter}`;
}

function costsOf({ TimeMs, Calls, Refused, Bytes, SpanMs }: Row): readonly string[] {
  const rate = (count: number): string => ((1000 * count) / SpanMs).toFixed(1);
  return [
    `${((100 * TimeMs) / SpanMs).toFixed(1)}%`,
    rate(Calls),
    rate(Refused),
    rate(Bytes / 1000),
  ];
}
