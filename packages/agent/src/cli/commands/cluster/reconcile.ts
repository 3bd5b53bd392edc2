import { booleanFlags, formatTable } from '@konsul/runtime/command-line/internal';
import { AgentError } from '../../../errors.js';
import { attempt, refuseMore } from '../../attempt.js';
import type { CliCommand, CommandContext } from '../../command.js';
import { isConfirmed } from '../../confirm.js';
import type { CommandClient } from '../../http-client.js';
import { leftOutState, leftOutText } from '../../left-out.js';
import { change, changeFlags, silentState, statusOf } from '../datacenter/federation-status.js';
import {
  adviceOf,
  type FederationView,
  foreignWordsOf,
  isDeserted,
  isInSync,
  isReconciled,
  viewFederation,
  waitingMember,
  wordsOf,
} from './federation-view.js';
import { type Member, memberOf } from './member.js';

/** Maximum time to wait for a comparison of all data. */
const COMPARE_WAIT_MS = 60_000;
const LOOK_INTERVAL_MS = 500;
const COLUMNS = ['Datacenter', 'Primary', 'Epoch', 'State', 'Proven', 'Set aside', 'Error'];

/** `cluster reconcile`. */
export const clusterReconcile: CliCommand = {
  usage: '[options]',
  help: 'Checks whether the datacenters of a federation have the same primary and the same global data, and makes them agree again, for example after a network failure or two promotions. Each reachable secondary compares all its global data with that of the primary. The exit code is 1 if a datacenter does not answer, or if they do not agree within a minute.',
  flags: [
    ...changeFlags,
    ...booleanFlags({
      force:
        'Like -yes. In addition, a primary that waits for datacenters that do not answer continues without them. Never use it on a test copy, whose writes can then reach production.',
    }),
  ],
  async run(context) {
    const { client, flags, positionals } = context;
    refuseMore(positionals, 0);
    const leftOut = new Set<string>();
    const before = await lookAround(client, leftOut);
    for (const reason of leftOut) context.host.stderr(`${reason}\n`);
    const isForced = flags.isOn('force');
    if (!(await isConfirmed(context, wordsOf(before), isForced))) return 2;
    if (isForced) await goOn(client, before);
    const { after, uncompared } = await untilReconciled(context, before);
    report(context, after, uncompared);
    return isReconciled(after) && after.silent.length + uncompared.length === 0 ? 0 : 1;
  },
};

/** @param leftOut - collects the reasons why datacenters were not asked. */
async function lookAround(client: CommandClient, leftOut?: Set<string>): Promise<FederationView> {
  const status = await statusOf(client);
  const own = memberOf(status);
  if (own.primary === '') {
    const detail = `${own.name} belongs to no federation. To join one, run "konsul datacenter federate -primary=DATACENTER"`;
    throw new AgentError('INVALID_USAGE', detail);
  }
  // With no other member to ask, this warning is the only sign of lost data.
  if (status.Members.length === 1 && status.State === 'open' && status.LastError !== '') {
    leftOut?.add(`Warning: ${status.LastError}`);
  }
  const known = await attempt(
    'Error listing datacenters',
    client.call('GET /v1/catalog/datacenters'),
  );
  const names = [...status.Members, ...known];
  const others = [...new Set(names)].filter((name) => name !== own.name);
  const asked = await Promise.all(
    others.map((name) =>
      askMember(client, name, { isMember: status.Members.includes(name), leftOut }),
    ),
  );
  return viewFederation(own, [own, ...asked.flat().filter(({ state }) => state !== 'consul')]);
}

async function askMember(
  client: CommandClient,
  name: string,
  { isMember, leftOut }: { readonly isMember: boolean; readonly leftOut: Set<string> | undefined },
): Promise<readonly Member[]> {
  try {
    // Members are told to compare their data, so they need the token on whichever route.
    return [memberOf(await statusOf(client, name, { overview: !isMember }))];
  } catch (error) {
    if (!isMember && leftOutState(error) !== undefined) {
      leftOut?.add(leftOutText(error));
      return [];
    }
    const reason = ignoreRefusal(error);
    const state = error instanceof AgentError ? silentState(error) : silentMember.state;
    return [{ ...silentMember, name, state, error: reason }];
  }
}

const silentMember: Omit<Member, 'name' | 'error'> = {
  federation: '',
  primary: '',
  listed: [],
  epoch: 0,
  removals: 0,
  state: 'unreachable',
  heard: [],
  proofAge: '',
  setAsideCount: 0,
  itemCount: 0,
};

/**
 * Returns the text of an `AgentError`, which means that a request failed. Any other error is a bug
 * in this program, and is rethrown.
 */
function ignoreRefusal(error: unknown): string {
  if (!(error instanceof AgentError)) throw error;
  return error.cause instanceof AgentError ? error.cause.detail : error.detail;
}

async function goOn(client: CommandClient, before: FederationView): Promise<void> {
  const closed = waitingMember(before);
  if (closed === undefined) return;
  await change(client, 'promote', {
    dc: closed.name,
    epoch: closed.epoch,
    without: 'silent',
  });
}

/**
 * Asks each secondary once to compare its data, also one that begins to answer only later, and waits
 * for the results.
 *
 * @returns the last view, and a sentence for each secondary that could not be made to compare.
 */
async function untilReconciled(
  { client, host }: CommandContext,
  before: FederationView,
): Promise<{ readonly after: FederationView; readonly uncompared: readonly string[] }> {
  host.progress?.describe('Waiting until all datacenters hold the same global data');
  const comparing = new Set<string>();
  const missing = ({ members, leading }: FederationView): readonly string[] =>
    members
      .map(({ name }) => name)
      .filter((name) => name !== leading.primary && !comparing.has(name));
  const errors = new Map<string, string>();
  const compare = (name: string): Promise<unknown> =>
    change(client, 'compare', { dc: name }).then(
      () => comparing.add(name),
      (error: unknown) => {
        // A token that lacks the right would fail again and again.
        if (error instanceof AgentError && silentState(error) === 'refused') throw error;
        errors.set(name, ignoreRefusal(error));
      },
    );
  for (let after = before, waitedMs = 0; ; waitedMs += LOOK_INTERVAL_MS) {
    await Promise.all(missing(after).map(compare));
    after = await lookAround(client);
    const isDone = isInSync(after) && missing(after).length === 0;
    const needsOperator = isDeserted(after) || after.leading.dataLoss !== undefined;
    if (isDone || needsOperator || waitedMs >= COMPARE_WAIT_MS) {
      const failed = missing(after).filter((name) => errors.has(name));
      return {
        after,
        uncompared: failed.map((name) => `${name} has not compared its data: ${errors.get(name)}`),
      };
    }
    await host.pause(LOOK_INTERVAL_MS);
  }
}

function report(
  { flags, say }: CommandContext,
  after: FederationView,
  uncompared: readonly string[],
): void {
  const all = [...after.members, ...after.foreign, ...after.silent];
  const isDone = isReconciled(after) && uncompared.length === 0;
  if (flags.text('format') === 'json') {
    const outcome = {
      IsReconciled: isDone,
      Datacenters: all.map(objectOf),
      Advice: [...uncompared, ...adviceOf(after), ...unlinkAdviceOf(after)],
    };
    say(JSON.stringify(outcome, undefined, 2));
    return;
  }
  const rows = all.map((one) => [
    one.name,
    one.primary || '-',
    String(one.epoch),
    one.state,
    one.proofAge === '' ? '-' : `${one.proofAge} ago`,
    String(one.setAsideCount),
    one.error || '-',
  ]);
  const isAside = all.some(({ setAsideCount }) => setAsideCount > 0);
  say(
    [
      formatTable([COLUMNS, ...rows]),
      '',
      ...(uncompared.length > 0 ? uncompared : [outcomeOf(after)]),
      ...foreignWordsOf(after),
      ...unlinkAdviceOf(after),
      ...(isAside
        ? [
            'Some writes were set aside. Run "konsul datacenter set-aside" in each datacenter that has any, to review them.',
          ]
        : []),
    ].join('\n'),
  );
}

/** A removal keeps the links, and a linked datacenter that is silent fails this command. */
function unlinkAdviceOf({ leading, silent }: FederationView): readonly string[] {
  if (leading.removals === 0) return [];
  return silent
    .filter(({ name, state }) => state === 'unreachable' && !leading.listed.includes(name))
    .map(
      ({ name }) =>
        `${name} is no member, but is still linked. If it will not return, run "konsul force-leave -wan -prune SERVER.${name}" for each of its servers, or delete its network areas.`,
    );
}

function outcomeOf(after: FederationView): string {
  const { primary, unanswered } = after.leading;
  if (isReconciled(after)) return `All datacenters that answer are in sync with ${primary}.`;
  if (after.leading.dataLoss !== undefined) return `${primary} is not in its former federation.`;
  if (unanswered !== undefined) {
    return `${primary} knows no other member, and has no answer from ${unanswered.join(', ')}. If it has lost its data, check these links, and restore the backup of ${primary} with -recover, even if you already have. Without a backup, run "konsul datacenter admit" at each member that refuses it. If it is meant to stand alone, remove these links.`;
  }
  if (isDeserted(after))
    return `This federation has no primary: ${primary} belongs to another one.`;
  return isInSync(after)
    ? `The members of this federation are in sync with ${primary}, but there is another federation.`
    : 'The datacenters are not in sync yet. Run this command again; "konsul datacenter list" shows the last error of each.';
}

function objectOf(one: Member): Readonly<Record<string, unknown>> {
  return {
    Datacenter: one.name,
    Primary: one.primary,
    Epoch: one.epoch,
    State: one.state,
    ProofAge: one.proofAge,
    SetAside: one.setAsideCount,
    Error: one.error,
  };
}
