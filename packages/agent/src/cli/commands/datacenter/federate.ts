import { valueFlags } from '@konsul/runtime/command-line/internal';
import { AgentError } from '../../../errors.js';
import { apiErrorOf, refuseMore } from '../../attempt.js';
import type { CliCommand, CommandContext } from '../../command.js';
import { isConfirmed } from '../../confirm.js';
import { datacenterNames } from '../../name-lists.js';
import { type Member, memberOf } from '../cluster/member.js';
import { changeFlags, report, statusOf } from './federation-status.js';
import { planUnion, type UnionStep } from './union-plan.js';
import { carryOut, checkSteps, wordsOfSteps } from './union-steps.js';

/** Advice by the code of a refusal. */
const ADVICE: ReadonlyMap<string | undefined, string> = new Map([
  ['DENIED', 'Federating needs acl:write and operator:write'],
  [
    'UNKNOWN_TOKEN',
    'Both datacenters must accept the token. If their security files were written without -primary, run "konsul secure federate" first, and use the bootstrap token of the primary',
  ],
]);

/** `datacenter federate`. */
export const datacenterFederate: CliCommand = {
  usage: '[options] -primary=DATACENTER',
  help: 'Brings two datacenters into one federation, in which they share global data. If only one of the two belongs to a federation, the other joins it: the joining datacenter takes over the global data, and sets aside its own global items that differ. If -primary and -secondary are the same datacenter, it creates a federation with itself as the only member.',
  flags: [
    ...changeFlags,
    ...valueFlags({
      primary: 'The datacenter that is the primary.',
      secondary:
        'The secondary datacenter, by default that of the agent. If this flag is given and the federation has a different primary, that one hands its role over to -primary.',
    }),
  ],
  async run(context) {
    try {
      return await federate(context);
    } catch (error) {
      const advice = ADVICE.get(apiErrorOf(error)?.code);
      if (!(error instanceof AgentError) || advice === undefined) throw error;
      throw new AgentError(error.code, `${error.detail}. ${advice}`, { cause: error });
    }
  },
};

async function federate(context: CommandContext): Promise<number> {
  const { client, flags, positionals } = context;
  refuseMore(positionals, 0);
  const primary = flags.text('primary')?.toLowerCase();
  if (primary === undefined) throw new AgentError('INVALID_USAGE', '-primary is missing');
  const own = await statusOf(client);
  const ownName = own.Datacenter;
  const named = flags.text('secondary')?.toLowerCase();
  context.suggestions.ifFailed(datacenterNames, primary, named);
  const secondary = named ?? ownName;
  const placeOf = (name: string): string | undefined => (name === ownName ? undefined : name);
  const before = secondary === ownName ? own : await statusOf(client, secondary);
  if (before.Primary === primary) {
    report(context, before);
    return 0;
  }
  const steps = await stepsTo(context, { primary, follower: memberOf(before), placeOf });
  await checkSteps(context, steps, placeOf);
  if (!(await isConfirmed(context, await wordsOfSteps(context, steps, placeOf)))) return 2;
  await carryOut(context, steps, placeOf);
  report(context, await statusOf(client, placeOf(secondary)));
  return 0;
}

async function stepsTo(
  { client, flags }: CommandContext,
  request: {
    readonly primary: string;
    readonly follower: Member;
    readonly placeOf: (name: string) => string | undefined;
  },
): Promise<readonly UnionStep[]> {
  const { primary, follower, placeOf } = request;
  const ask = async (name: string): Promise<Member> =>
    memberOf(await statusOf(client, placeOf(name)));
  const leader = primary === follower.name ? follower : await ask(primary);
  const answering = new Set([leader.name, follower.name]);
  for (const name of new Set([leader.primary, follower.primary])) {
    if (name === '' || answering.has(name)) continue;
    const isThere = await ask(name).then(
      // Check that the datacenter is still the primary: it is not if it has lost its data.
      ({ primary: current }) => current === name,
      () => false,
    );
    if (isThere) answering.add(name);
  }
  const mustLead = flags.text('secondary') !== undefined;
  const plan = planUnion({ primary: leader, secondary: follower, answering, mustLead });
  if (typeof plan !== 'string') return plan;
  throw new AgentError('INVALID_USAGE', plan);
}
