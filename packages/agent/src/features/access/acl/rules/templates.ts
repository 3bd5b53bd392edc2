import { foldCase } from '../../../../store/byte-string.js';
import { namedRule, scalarRule } from './rule-text.js';

/** A template that generates the rules of a policy, mostly from a name. */
export interface PolicyTemplate {
  readonly id: string;
  readonly name: string;
  readonly description: string;
  /** Whether the template needs a name. */
  readonly isNamed: boolean;
  rulesOf(name: string): string;
}

const everyName = (word: string): string => namedRule(`${word}_prefix`, '', 'read');
const discovery = `${everyName('service')}${everyName('node')}`;

const service: PolicyTemplate = {
  id: '00000000-0000-0000-0000-000000000003',
  name: 'builtin/service',
  description: 'Registers one service and its sidecar, and finds all others.',
  isNamed: true,
  rulesOf: (name) =>
    namedRule('service', name, 'write') +
    namedRule('service', `${name}-sidecar-proxy`, 'write') +
    discovery,
};

const node: PolicyTemplate = {
  id: '00000000-0000-0000-0000-000000000004',
  name: 'builtin/node',
  description: 'Registers one node and sees all services.',
  isNamed: true,
  rulesOf: (name) => namedRule('node', name, 'write') + everyName('service'),
};

/** Every template. */
export const policyTemplates: readonly PolicyTemplate[] = [
  service,
  node,
  {
    id: '00000000-0000-0000-0000-000000000005',
    name: 'builtin/dns',
    description: 'Answers questions by DNS.',
    isNamed: false,
    rulesOf: () => discovery + everyName('query'),
  },
  {
    id: '00000000-0000-0000-0000-000000000006',
    name: 'builtin/nomad-server',
    description: 'Gives the permissions that a Nomad server needs.',
    isNamed: false,
    rulesOf: () =>
      scalarRule('acl', 'write') +
      everyName('agent') +
      everyName('node') +
      namedRule('service_prefix', '', 'write'),
  },
  {
    id: '00000000-0000-0000-0000-000000000008',
    name: 'builtin/api-gateway',
    description: 'Gives the permissions that an API gateway needs.',
    isNamed: true,
    rulesOf: (name) => scalarRule('mesh', 'read') + discovery + namedRule('service', name, 'write'),
  },
  {
    id: '00000000-0000-0000-0000-000000000009',
    name: 'builtin/nomad-client',
    description: 'Gives the permissions that a Nomad client needs.',
    isNamed: false,
    rulesOf: () =>
      everyName('agent') +
      everyName('node') +
      everyName('key') +
      namedRule('service_prefix', '', 'write'),
  },
];

/** Finds a template by its name in any letter case. */
export function findTemplate(name: string): PolicyTemplate | undefined {
  return policyTemplates.find((template) => template.name === foldCase(name));
}

/** The rules of a service identity. */
export const serviceIdentityRules: PolicyTemplate['rulesOf'] = service.rulesOf;

/** The rules of a node identity. */
export const nodeIdentityRules: PolicyTemplate['rulesOf'] = node.rulesOf;
