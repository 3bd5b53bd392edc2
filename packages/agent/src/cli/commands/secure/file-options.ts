// The flags that the commands for the files of datacenters have in common.
import type { FlagValues } from '@konsul/runtime/command-line';
import type { Days } from '../../../certificates/agent-certificates.js';
import { DATACENTER_NAME, DATACENTER_NAME_WORDS } from '../../../config/datacenter-name.js';
import { AgentError } from '../../../errors.js';
import { isReserved } from '../../../features/operations/machines/rights.js';
import type { CommandContext } from '../../command.js';
import { readDays } from '../tls/days.js';

const INTERMEDIATE_DAYS = 1095;

/** The name of one service; `*` would suggest a pattern. */
const SERVICE = /^[^\s"*/\\\p{Cc}]{1,255}$/u;

/** The life of a datacenter's authority. */
export function readLife({ host, flags }: CommandContext): Days {
  return { nowMs: host.wallMs(), days: readDays(flags, INTERMEDIATE_DAYS) };
}

/** The names of `-datacenter` in lower case, each once. */
export function readDatacenters(flags: FlagValues): readonly string[] {
  return [...new Set(namesOf(flags, 'datacenter').map((name) => lowerName('datacenter', name)))];
}

export function readPrimary(flags: FlagValues): string | undefined {
  const name = flags.text('primary');
  return name === undefined ? undefined : lowerName('primary', name);
}

export function readServices(flags: FlagValues): readonly string[] {
  if (flags.list('services').join() === '') return [];
  const names = [...new Set(namesOf(flags, 'services'))];
  const reserved = names.find(isReserved);
  if (reserved !== undefined)
    refuse(`Only servers register the service ${JSON.stringify(reserved)}`);
  const bad = names.find((name) => !SERVICE.test(name));
  if (bad === undefined) return names;
  return refuse(`-services takes exact names of services, got ${JSON.stringify(bad)}`);
}

function namesOf(flags: FlagValues, flag: string): readonly string[] {
  return flags.list(flag).flatMap((text) => text.split(',').map((name) => name.trim()));
}

function lowerName(flag: string, name: string): string {
  if (DATACENTER_NAME.test(name)) return name.toLowerCase();
  return refuse(`-${flag} takes names of ${DATACENTER_NAME_WORDS}, got ${JSON.stringify(name)}`);
}

export function refuse(detail: string): never {
  throw new AgentError('INVALID_USAGE', detail);
}
