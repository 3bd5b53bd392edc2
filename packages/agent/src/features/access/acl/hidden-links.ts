import { tableKey } from '../../../store/byte-string.js';
import { type CommandFailure, commandFailure } from '../../../store/command-failure.js';
import { demand } from '../../../store/message.js';
import { type State, treeOf } from '../../../store/state.js';
import { stagedTable } from '../../global/federation/table.js';
import { policiesOf, rolesOf } from './lookup.js';
import type { AclLink, TokenDefinition } from './model.js';
import { policyDefinitionCodec, policyKey, roleDefinitionCodec, roleKey } from './table.js';

/** The two kinds of objects that tokens and roles link. */
export type LinkKind = 'policy' | 'role';

/** A policy or role that a rollout hides. */
export interface HiddenTarget {
  readonly name: string;
  readonly rolloutId: string;
}

const kinds = {
  policy: { keyOf: policyKey, lookup: policiesOf, codec: policyDefinitionCodec },
  role: { keyOf: roleKey, lookup: rolesOf, codec: roleDefinitionCodec },
} as const;

/**
 * Finds a policy or role that the federation has, but that a rollout hides here because it is about
 * to delete it. Links to it must survive, since the rollout may be aborted.
 */
export function hiddenTarget(state: State, kind: LinkKind, id: string): HiddenTarget | undefined {
  const { keyOf, lookup, codec } = kinds[kind];
  const staged = treeOf(state, stagedTable).get(keyOf(id));
  if (staged === undefined || staged.isAbsent || lookup(state).byId(id) !== undefined) {
    return undefined;
  }
  return {
    name: demand<{ name: string }>(codec.decode(staged.value)).name,
    rolloutId: staged.owner,
  };
}

/** Refuses an update that leaves out a link to a hidden object: its caller may not have seen it. */
export function droppedLink(
  state: State,
  links: {
    readonly kind: LinkKind;
    readonly held: readonly AclLink[] | undefined;
    readonly wanted: readonly AclLink[];
  },
): CommandFailure | undefined {
  const { kind, held = [], wanted } = links;
  for (const { id } of held) {
    const hidden = hiddenTarget(state, kind, id);
    if (hidden === undefined) continue;
    const isSame = (link: AclLink): boolean =>
      link.id === ''
        ? tableKey(link.name) === tableKey(hidden.name)
        : tableKey(link.id) === tableKey(id);
    if (!wanted.some(isSame)) return refusal(kind, hidden, 'keep the link, or wait for its end');
  }
  return undefined;
}

/**
 * Refuses to write a local token that links a hidden object. The datacenter's own log would say that
 * the object does not exist, although a read of the token shows it.
 */
export function localLinkProblem(state: State, token: TokenDefinition): CommandFailure | undefined {
  if (!token.isLocal) return undefined;
  for (const [kind, links] of [
    ['policy', token.policies],
    ['role', token.roles],
  ] as const) {
    const [hidden] = links.flatMap(({ id }) => hiddenTarget(state, kind, id) ?? []);
    if (hidden !== undefined) return refusal(kind, hidden, 'wait for its end');
  }
  return undefined;
}

function refusal(
  kind: LinkKind,
  { name, rolloutId }: HiddenTarget,
  advice: string,
): CommandFailure {
  const target = `the linked ${kind} ${JSON.stringify(name)}`;
  return commandFailure('INVALID', `rollout "${rolloutId}" is deleting ${target}: ${advice}`);
}
