import type { DeploymentFault } from './deployment-fault.js';

/** The syntax of the words that follow each fault's name. */
export const DEPLOYMENT_FORMS: Readonly<Record<DeploymentFault['type'], string>> = {
  move: '<node>',
  'lose-disk': '<node>',
  'reuse-address': '<node> by <node>',
  'dns-omit': '<name> <nodes>',
  'dns-split': '<name> <nodes> | <nodes>',
  'dns-stale': '<name>',
  'long-partition': '<nodes> | <nodes>',
};

export function isDeploymentType(word: string): word is DeploymentFault['type'] {
  return Object.hasOwn(DEPLOYMENT_FORMS, word);
}

export function isDeploymentFault(fault: { readonly type: string }): fault is DeploymentFault {
  return isDeploymentType(fault.type);
}

export function formatDeploymentFault(fault: DeploymentFault): string {
  switch (fault.type) {
    case 'move':
    case 'lose-disk':
      return `${fault.type} ${fault.node}`;
    case 'reuse-address':
      return `reuse-address ${fault.node} by ${fault.by}`;
    case 'dns-omit':
      return `dns-omit ${fault.name} ${fault.nodes.join(' ')}`;
    case 'dns-split':
      return `dns-split ${fault.name} ${formatGroups(fault.groups)}`;
    case 'dns-stale':
      return `dns-stale ${fault.name}`;
    case 'long-partition':
      return `long-partition ${formatGroups(fault.groups)}`;
  }
}

/** @returns undefined when the words do not have the form of this type. */
export function parseDeploymentFault(
  type: DeploymentFault['type'],
  words: readonly string[],
): DeploymentFault | undefined {
  const [first, ...rest] = words;
  if (first === undefined) return undefined;
  switch (type) {
    case 'move':
    case 'lose-disk':
      return rest.length === 0 ? { type, node: first } : undefined;
    case 'reuse-address':
      return rest.length === 2 && rest[0] === 'by'
        ? { type, node: first, by: rest[1] ?? '' }
        : undefined;
    case 'dns-omit':
      return rest.length > 0 ? { type, name: first, nodes: rest } : undefined;
    case 'dns-split': {
      const groups = parseGroups(rest);
      return groups && { type, name: first, groups };
    }
    case 'dns-stale':
      return rest.length === 0 ? { type, name: first } : undefined;
    case 'long-partition': {
      const groups = parseGroups(words);
      return groups && { type, groups };
    }
  }
}

function formatGroups(groups: readonly (readonly string[])[]): string {
  return groups.map((group) => group.join(' ')).join(' | ');
}

function parseGroups(words: readonly string[]): string[][] | undefined {
  const sides = words.join(' ').split('|');
  const groups = sides.map((side) => side.split(' ').filter((word) => word !== ''));
  return groups.every((group) => group.length > 0) ? groups : undefined;
}
