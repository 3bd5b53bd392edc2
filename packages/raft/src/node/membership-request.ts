import { checkOptions, type OptionRule, type OptionRules, option } from '@konsul/runtime/internal';
import { allMembers, type Configuration } from '../core/membership.js';
import { foundingDefect } from '../core/membership-bounds.js';
import type { MembershipChange } from '../core/membership-change.js';
import { RaftError, refuseOption } from '../errors.js';

/** The membership that a group begins with. Lists that are left out are empty. */
export type FoundingConfiguration = Pick<Configuration, 'voters'> & Partial<Configuration>;

const plainText = option.rule('a string', (value) => typeof value === 'string');
const list = option.rule('a list', Array.isArray);
const server = texts('id', 'address');

const foundingRules: OptionRules<FoundingConfiguration> = {
  required: { voters: servers },
  optional: { votersOutgoing: servers, learners: servers },
};

/** The fields that each kind of change needs, for callers without a type checker. */
const changeRules: Readonly<Record<MembershipChange['type'], OptionRule>> = {
  'add-learner': server,
  'add-voter': server,
  promote: texts('id'),
  demote: texts('id'),
  remove: texts('id'),
  'set-address': server,
  'set-voters': (change, key) => servers(Reflect.get(Object(change), 'voters'), `${key}.voters`),
};

/**
 * Refuses a malformed list of changes: the core relies on the types of its inputs. The core itself
 * decides whether a change is possible.
 *
 * @throws RaftError REFUSED naming what is wrong and its value.
 */
export function requireChanges(changes: readonly MembershipChange[]): void {
  const problem = list(changes, 'changes') ?? firstProblem(changes, changeProblem);
  if (problem !== undefined) throw new RaftError('REFUSED', problem);
}

/**
 * Fills in and validates the initial configuration of a new group.
 *
 * @param own - the server that bootstraps the group. The configuration must list it, at the address
 * where its peers reach it: otherwise it would wait for a leader forever.
 * @throws RaftError INVALID_CONFIG naming what is wrong.
 */
export function foundingConfiguration(
  given: FoundingConfiguration,
  own: { readonly id: string; readonly address?: string },
): Configuration {
  const shape = option.group(given, 'configuration');
  if (shape !== undefined) refuseOption(shape);
  checkOptions(given, foundingRules, refuseOption);
  const { voters, votersOutgoing = [], learners = [] } = given;
  const configuration: Configuration = { voters, votersOutgoing, learners };
  const defect = foundingDefect(configuration);
  if (defect !== undefined) refuseOption(defect);
  const members = allMembers(configuration);
  const listed = members.find(({ id }) => id === own.id);
  if (listed === undefined) {
    const ids = members.map(({ id }) => id).join(', ');
    refuseOption(`voters and learners must name this server, ${own.id}; they are ${ids}`);
  }
  if (own.address !== undefined && listed.address !== own.address) {
    refuseOption(`${own.id} must be listed at its address, ${own.address}, not ${listed.address}`);
  }
  return configuration;
}

function changeProblem(change: unknown): string | undefined {
  const shape = option.group(change, 'a change');
  if (shape !== undefined) return shape;
  const type: unknown = Reflect.get(Object(change), 'type');
  const unknownType = option.oneOf(...Object.keys(changeRules))(type, 'type of a change');
  return unknownType ?? changeRules[type as MembershipChange['type']](change, String(type));
}

function servers(value: unknown, key: string): string | undefined {
  return list(value, key) ?? firstProblem(value as unknown[], (item) => server(item, `${key}[]`));
}

/** Requires an object in which these keys have string values; it may have other keys. */
function texts(...keys: readonly string[]): OptionRule {
  return (value, key) =>
    option.group(value, key) ??
    firstProblem(keys, (name) => plainText(Reflect.get(Object(value), name), `${key}.${name}`));
}

function firstProblem<Item>(
  items: readonly Item[],
  problemOf: (item: Item) => string | undefined,
): string | undefined {
  for (const item of items) {
    const problem = problemOf(item);
    if (problem !== undefined) return problem;
  }
  return undefined;
}
