import type * as api from '@konsul/client/api';
import { booleanFlags, valueFlags } from '@konsul/runtime/command-line/internal';
import { AgentError } from '../../errors.js';
import { type CauseName, causeTable, causeText } from '../../features/operations/explain/causes.js';
import { type Outcome, stateOf } from '../../features/operations/explain/verdict.js';
import { apiErrorOf, refuseMore } from '../attempt.js';
import { serverFlags } from '../client-flags.js';
import type { CliCommand } from '../command.js';
import { oneLine } from '../printable.js';

/**
 * The timeout of the request. A running agent answers sooner than this, whatever else is broken.
 */
const TIMEOUT_MS = 8500;

/** `explain`. */
export const explain: CliCommand = {
  usage: '[options] [DATACENTER | SERVICE | NODE]',
  help: 'Finds out why a datacenter, a service or a node does not work, and says how to fix it. Without a name, the command examines the datacenter of the agent. It exits with 1 if it finds any fault, even one that does not stop the subject from working. A note on something that can be intended changes no exit code.',
  flags: [
    ...serverFlags,
    ...valueFlags({ format: 'pretty, or json for tools.' }),
    ...booleanFlags({
      dial: 'Let the agent connect to up to 16 instances of the service, and count a failure as a fault. By default it tries 3, and a failure is only a note. With -dial=false it tries none.',
    }),
  ],
  async run({ client, flags, positionals, say }) {
    refuseMore(positionals, 1);
    const [name = ''] = positionals;
    const signal = AbortSignal.timeout(TIMEOUT_MS);
    const query = {
      dial: flags.isOn('dial'),
      'try-dial': name !== '' && flags.text('dial') === undefined,
    };
    const found = await client
      .call('GET /v1/internal/explain/*name', { params: { name }, query, signal })
      .catch((error: unknown) => withoutAgent(error, signal.aborted));
    if (flags.text('format') === 'json') say(JSON.stringify(found, undefined, 2));
    else for (const line of linesOf(found)) say(oneLine(line));
    return found.Causes.length === 0 ? 0 : 1;
  },
};

/**
 * Builds the explanation to print if the request to the agent has failed, so that the agent cannot
 * supply one. Rethrows usage errors and unexpected errors.
 */
function withoutAgent(error: unknown, isLate: boolean): api.Explanation {
  if (!(error instanceof AgentError) || error.code === 'INVALID_USAGE') throw error;
  const { detail } = error;
  const cause = causeOf(error, isLate);
  const subject = cause === 'denied' || cause === 'hub-hidden' ? 'the cause' : 'the agent';
  const words = { Text: causeText({ cause, subject }), Cure: causeTable[cause].cure };
  const shown = { Cause: cause, Subject: subject, ...words, Evidence: [detail] };
  return { Name: 'agent', Kinds: ['agent'], Working: false, Causes: [shown] };
}

function causeOf(error: AgentError, isLate: boolean): CauseName {
  if (isLate) return 'agent-silent';
  if (error.code === 'UNREACHABLE') {
    const { code } = (error.cause ?? {}) as NodeJS.ErrnoException;
    return code === 'ECONNREFUSED' || code === 'ENOENT' ? 'agent-down' : 'agent-unreachable';
  }
  const { status, code } = apiErrorOf(error) ?? {};
  if (code === 'CLOSED_TO_TENANTS') return 'hub-hidden';
  if (status === 401 || status === 403) return 'denied';
  return status === 404 ? 'version' : 'agent-unreachable';
}

function outcomeOf({ Working, Causes }: api.Explanation): Outcome {
  return { isWorking: Working, causes: Causes.map(({ Cause }) => ({ cause: Cause })) };
}

function linesOf(found: api.Explanation): readonly string[] {
  const { Causes: causes, Verdicts = [], Suggestion, Checked = [], Unchecked = [] } = found;
  const headline = found.Headline ?? `${found.Name} ${stateOf(outcomeOf(found))}`;
  const scope = [
    ...Checked.map((what) => `Checked: ${what}.`),
    ...Unchecked.map((what) => `Not checked: ${what}.`),
  ];
  const sidecars = Object.entries(found.Sidecars ?? {}).map(([one, count]) => `${count} ${one}`);
  return [
    `${headline}.`,
    ...Verdicts.filter(({ Title }) => Title !== headline).map(({ Title, Detail }) =>
      `${Title}. ${Detail}`.trim(),
    ),
    ...(Suggestion === undefined ? [] : [`Did you mean ${Suggestion}?`]),
    ...(sidecars.length === 0 ? [] : [`Sidecars: ${sidecars.join(', ')}.`]),
    ...causes.flatMap((cause) => causeLines(cause, '')),
    ...(found.Notes ?? []).flatMap((note) => causeLines(note, 'Note: ')),
    ...(scope.length === 0 ? [] : ['', ...scope]),
  ];
}

function causeLines(cause: api.ExplanationCause, label: string): readonly string[] {
  return [
    '',
    `${label}${cause.Text} (${cause.Cause}).`,
    `  Cure: ${cause.Cure}`,
    ...cause.Evidence.map((evidence) => `  Seen: ${evidence}`),
  ];
}
