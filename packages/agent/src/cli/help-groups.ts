import type { CommandGroup } from '@konsul/runtime/command-line';

/** A section of `konsul -help`. The command reference has a page for each. */
export interface HelpGroup extends CommandGroup {
  /** The name of its page in `docs/reference/commands/`. */
  readonly page: string;
}

/** All commands by topic, in the order of the help. */
export const helpGroups: readonly HelpGroup[] = [
  {
    title: 'First steps',
    page: 'first-steps',
    commands: ['demo', 'agent', 'members', 'explain', 'version', 'completion'],
  },
  {
    title: 'Services',
    page: 'services',
    commands: ['services', 'service', 'catalog', 'maint', 'sync'],
  },
  { title: 'Keys, locks and events', page: 'keys', commands: ['kv', 'lock', 'watch', 'event'] },
  {
    title: 'Federation',
    page: 'federation',
    commands: ['datacenter', 'global', 'rollout', 'mirror'],
  },
  { title: 'Service mesh', page: 'mesh', commands: ['intention', 'config', 'connect', 'gateway'] },
  { title: 'Access control', page: 'access-control', commands: ['acl', 'machine'] },
  {
    title: 'Logins',
    page: 'logins',
    commands: ['login', 'logout', 'acl auth-method', 'acl binding-rule'],
  },
  { title: 'Encryption', page: 'encryption', commands: ['secure', 'tls', 'keygen', 'keyring'] },
  {
    title: 'Agents',
    page: 'agents',
    commands: [
      'join',
      'leave',
      'force-leave',
      'validate',
      'reload',
      'info',
      'monitor',
      'debug',
      'rtt',
    ],
  },
  {
    title: 'Servers and backups',
    page: 'servers',
    commands: ['cluster', 'operator', 'backup', 'snapshot', 'migrate'],
  },
];
