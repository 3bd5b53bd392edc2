import type { AgentConfig } from '../../../../config/agent-config.js';
import type { Findings } from '../../../../config/findings.js';
import { noEffectNotice } from '../effect.js';
import { subsetOwnersOf } from '../entry-references.js';
import { entryOfHcl, entryProblem, readEntry } from '../read-entry.js';
import { type KnownEntries, routingProblem } from '../routing-problem.js';
import { type EntryDefinition, entryKey } from '../table.js';

type Configured = Pick<AgentConfig, 'configEntries'>;

/** The entries of `config_entries.bootstrap`. */
export function firstEntries({ configEntries }: Configured): readonly EntryDefinition[] {
  return configEntries.bootstrap.flatMap((given) => readEntry(entryOfHcl(given)) ?? []);
}

/** Checks the entries in configuration files by the same rules as entries from the API. */
export function checkFirstEntries({ configEntries }: Configured, findings: Findings): void {
  const known = entriesAmong(firstEntries({ configEntries }));
  for (const [at, given] of configEntries.bootstrap.entries()) {
    const entry = readEntry(entryOfHcl(given));
    const problem = entry === undefined ? 'has no kind' : entryProblem(entry)?.message;
    const key = `config_entries.bootstrap[${at}]`;
    if (problem !== undefined) findings.problem('configEntries', key, problem);
    else if (entry !== undefined) {
      const notice = noEffectNotice(entry);
      if (notice) findings.warning('configEntries', key, `${entry.kind} is ${notice}`);
      // Only warn: the entry may rely on one that the API has written, and the agent must start.
      const doubt = routingProblem(entry, known);
      if (doubt) findings.warning('configEntries', key, doubt);
    }
  }
}

function entriesAmong(entries: readonly EntryDefinition[]): KnownEntries {
  const byKey = new Map(entries.map((entry) => [entryKey(entry.kind, entry.name), entry]));
  return {
    get: (kind, name) => byKey.get(entryKey(kind, name)),
    subsetUsersOf: () => entries.filter((entry) => subsetOwnersOf(entry).length > 0),
  };
}
