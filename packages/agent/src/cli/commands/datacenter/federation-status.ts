import type * as api from '@konsul/client/api';
import type { CallOptions } from '@konsul/client/fetch';
import type { FlagSpec } from '@konsul/runtime/command-line';
import { AgentError } from '../../../errors.js';
import { LEADERLESS } from '../../../features/global/federation/messages.js';
import { apiErrorOf, attempt } from '../../attempt.js';
import { serverFlags } from '../../client-flags.js';
import type { CommandContext } from '../../command.js';
import { confirmFlags } from '../../confirm.js';
import type { CommandClient } from '../../http-client.js';

/** Flags of commands that change the primary or the members of a federation. */
export const changeFlags: readonly FlagSpec[] = [...serverFlags, ...confirmFlags];

/**
 * The state of a datacenter in its federation, as reported by its leader. Without a leader, the
 * request fails. Use this before changes, which also need a leader.
 */
export async function statusOf(
  client: CommandClient,
  datacenter?: string,
  purpose: api.OverviewQuery = {},
): Promise<api.FederationStatus> {
  const status = await lastKnownStatusOf(client, datacenter, purpose);
  if (status.State !== LEADERLESS) return status;
  // Ask again with a consistent read, which waits for a leader: an election may be running.
  return await ask(client, datacenter, { ...purpose, consistent: true });
}

/**
 * The state of a datacenter in its federation. Without a leader, the remaining servers report the
 * last state that they know.
 */
export function lastKnownStatusOf(
  client: CommandClient,
  datacenter?: string,
  purpose: api.OverviewQuery = {},
): Promise<api.FederationStatus> {
  return ask(client, datacenter, purpose);
}

function ask(
  client: CommandClient,
  dc: string | undefined,
  query: api.OverviewQuery & api.ConsistencyQuery,
): Promise<api.FederationStatus> {
  const call = client.call('GET /v1/operator/federation', { query: { ...query, dc } });
  return attempt(`Error reading the state of ${dc ?? 'the datacenter'}`, call);
}

/** The state to show for a datacenter whose request failed. */
export function silentState(error: AgentError): 'consul' | 'refused' | 'unready' | 'unreachable' {
  const { status, code } = apiErrorOf(error) ?? {};
  if (code === 'RUNS_CONSUL') return 'consul';
  if (status === 403) return 'refused';
  return code === 'NO_LEADER' || code === 'NOT_READY' ? 'unready' : 'unreachable';
}

/**
 * Query parameters of a change to the federation. `dc` is the datacenter that executes the change;
 * the default is the agent's datacenter.
 */
export type ChangeQuery = NonNullable<CallOptions<'PUT /v1/operator/federation/join'>['query']>;

/** The word for an action in messages. Operators request `found` with `datacenter federate`. */
function commandFor(action: api.FederationAction | 'compare'): string {
  return action === 'found' ? 'federate' : action;
}

/** Changes the federation. @returns the new state of the datacenter that executed the change. */
export async function change(
  client: CommandClient,
  action: api.FederationAction | 'compare',
  query: ChangeQuery = {},
): Promise<api.FederationStatus> {
  const call = client.call(`PUT /v1/operator/federation/${action}`, { query });
  const code = apiErrorOf(await call.catch((error: unknown) => error))?.code;
  const mayHaveRun = code === 'NOT_DURABLE' || code === 'UNKNOWN_OUTCOME';
  return await attempt(
    `Error: ${commandFor(action)} ${mayHaveRun ? 'is not confirmed' : 'was refused'}`,
    call,
  );
}

/**
 * Asks the servers whether they would refuse a {@link change}. Changes nothing.
 *
 * @param isAboutRights ignore every reason except missing rights.
 * @throws AgentError with the reason.
 */
export async function checkChange(
  client: CommandClient,
  action: api.FederationAction,
  query: ChangeQuery = {},
  isAboutRights: boolean = false,
): Promise<void> {
  const words = `Error: ${commandFor(action)} would be refused`;
  const call = client.call('GET /v1/operator/federation/check', { query: { ...query, action } });
  const { Refusal: refusal } = await attempt(words, call);
  if (refusal !== '' && !isAboutRights)
    throw new AgentError('UNEXPECTED_RESPONSE', `${words}: ${refusal}`);
}

/**
 * The state of the primary. `dc` is the datacenter to send further requests to, or undefined for
 * the agent's own.
 */
export interface PrimaryStatus {
  readonly dc: string | undefined;
  readonly status: api.FederationStatus;
}

/** Asks the primary for its state. Only the primary can hand over its role and remove members. */
export async function askPrimary(
  client: CommandClient,
  own: api.FederationStatus,
): Promise<PrimaryStatus> {
  const { Datacenter: datacenter, Primary: primary } = own;
  if (primary === '') {
    throw new AgentError(
      'INVALID_USAGE',
      `${datacenter} belongs to no federation. Run the command in a datacenter that does; "konsul datacenter list" shows them`,
    );
  }
  if (primary === datacenter) return { dc: undefined, status: own };
  return { dc: primary, status: await statusOf(client, primary) };
}

/** Prints the state of the datacenter after the change. */
export function report({ flags, say }: CommandContext, status: api.FederationStatus): void {
  const { Datacenter: name, Role: role, Epoch: epoch, State: state } = status;
  say(
    flags.text('format') === 'json'
      ? JSON.stringify({ Datacenter: name, Role: role, Epoch: epoch, State: state })
      : `${name} is ${role === 'none' ? 'in no federation' : role}, epoch ${epoch}, ${state}.`,
  );
}

/** Like {@link report}, and says first if the home has moved. */
export function reportWithHome(
  context: CommandContext,
  before: api.FederationStatus,
  after: api.FederationStatus,
): void {
  const { Home: from } = before;
  const { Home: to } = after;
  const isMoved = from !== undefined && to !== undefined && from !== to;
  if (isMoved && context.flags.text('format') !== 'json') {
    context.say(`The home has moved from ${from} to ${to}.`);
  }
  report(context, after);
}

/** Whether the primary is another datacenter than the home. */
export function isAway({ Primary, Home = Primary }: api.FederationStatus): boolean {
  return Home !== Primary;
}

/** Describes a move of the home, for the operator to confirm. Empty if it stays. */
export function planOfHome({ Home: from }: api.FederationStatus, to: string): readonly string[] {
  if (from === undefined || from === to) return [];
  return [
    `${to} becomes the home in place of ${from}: its local tokens, and the policies scoped to it, apply to global data.`,
    `Those of ${from} apply only in ${from}, and its auth methods stop issuing global tokens.`,
  ];
}

/**
 * Reports that the datacenter is already the primary. This is not an error, since users may repeat
 * a request.
 */
export function reportAlreadyPrimary(context: CommandContext, status: api.FederationStatus): void {
  if (context.flags.text('format') !== 'json') {
    context.say(`${status.Primary} is the primary already; nothing was changed.`);
  }
  report(context, status);
}

/**
 * Refuses the name of a datacenter that is no member of the federation. @param status - the
 * primary's state.
 */
export function requireMember(status: api.FederationStatus, name: string): void {
  const own = status.Datacenter;
  const others = status.Members.filter((member) => member !== own);
  if (others.includes(name)) return;
  const detail = `${name} is not a secondary of this federation; the secondaries are: ${others.join(', ') || 'none'}`;
  const advice =
    name === own ? `. ${own} is the primary; "konsul datacenter switch" moves that role` : '';
  throw new AgentError('INVALID_USAGE', detail + advice);
}

/** The single datacenter that a command's arguments must name, in lower case. */
export function namedDatacenter(positionals: readonly string[], what: string): string {
  const [name, ...more] = positionals;
  if (name === undefined || more.length > 0) {
    throw new AgentError('INVALID_USAGE', `Name one datacenter: ${what}`);
  }
  return name.toLowerCase();
}
