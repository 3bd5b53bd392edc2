import { booleanFlags, type Command, valueFlags } from '@konsul/runtime/command-line/internal';
import { suggestion } from '@konsul/runtime/core/internal';
import { DEFAULT_PAGE_LENGTH } from '../store/api/limits.js';
import type { JobState } from '../store/api/queue.js';
import { CommandError, type Context, EXIT_FAILED, jsonText } from './context.js';
import { type Answer, JobActions, type JobPage } from './job-actions.js';
import { STATES } from './job-text.js';
import { limitOf, ofKind } from './list-commands.js';
import { CONNECTION_FLAGS, CREDENTIALS_HELP } from './settings.js';
import { argumentsOf, withStore } from './with-store.js';

const ACTIONS = ['list', 'get', 'retry', 'cancel', 'pause', 'resume'] as const;

const PAGE_FLAGS = {
  state: `For list: only the jobs of one state, of ${STATES.join(', ')}.`,
  after: 'For list: the cursor that the previous page has printed.',
  limit: `For list: the most jobs to list. Default: ${DEFAULT_PAGE_LENGTH}.`,
};

export const jobsCommand: Command<Context> = {
  usage: '[options] [list|pause|resume QUEUE | get|retry|cancel QUEUE ID]',
  help:
    'Without arguments, lists the queues that hold jobs or are paused. The exit code is 1 if get, retry or cancel finds ' +
    `no job to which it applies, or resume no paused queue, and 2 after an error. ${CREDENTIALS_HELP}`,
  flags: [
    ...CONNECTION_FLAGS,
    ...booleanFlags({ json: 'Print JSON, with whole values.' }),
    ...valueFlags(PAGE_FLAGS),
  ],
  errorCode: EXIT_FAILED,
  async run(context) {
    const act = actionOf(context);
    return withStore(context, async (client, limits) => {
      const queues = ofKind(await client.parts(limits), 'queue');
      const { text, json, note, isMiss } = await act(new JobActions(client.store, queues, limits));
      if (text !== undefined) context.say(context.flags.isOn('json') ? jsonText(json) : text);
      if (note !== undefined) context.complain(note);
      return isMiss ? 1 : 0;
    });
  },
};

/** Checks the command line before a member is dialled. */
function actionOf(context: Context): (actions: JobActions) => Promise<Answer> {
  const [word, ...positionals] = context.positionals;
  const rest = { ...context, positionals };
  const action = word === undefined ? undefined : oneOf(ACTIONS, word, 'the first argument');
  if (action === 'list') {
    const [name] = argumentsOf(rest, 'QUEUE');
    const page = pageOf(context);
    return (actions) => actions.list(name, page);
  }
  const unused = Object.keys(PAGE_FLAGS).find((flag) => context.flags.text(flag));
  if (unused !== undefined) throw new CommandError(`-${unused} applies only to jobs list QUEUE`);
  if (action === undefined) return (actions) => actions.queues();
  if (action === 'pause' || action === 'resume') {
    const [name] = argumentsOf(rest, 'QUEUE');
    return (actions) => actions[action](name);
  }
  const [name, id] = argumentsOf(rest, 'QUEUE', 'ID');
  return (actions) => actions[action](name, id);
}

function pageOf({ flags }: Context): JobPage {
  const state = flags.text('state');
  return {
    state: state ? oneOf<JobState>(STATES, state, '-state') : undefined,
    after: flags.text('after') || undefined,
    limit: limitOf(flags.text('limit') || undefined),
  };
}

function oneOf<Word extends string>(words: readonly Word[], text: string, subject: string): Word {
  const found = words.find((word) => word === text.trim().toLowerCase());
  if (found !== undefined) return found;
  throw new CommandError(
    `${subject} must be one of ${words.join(', ')}; it is "${text}"${suggestion(text, words)}`,
  );
}
