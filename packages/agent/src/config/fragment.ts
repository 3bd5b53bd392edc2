import type { z } from 'zod';
import { agentKeys, agentSchema } from './schema/agent-keys.js';
import { type Fragment, mergeValues } from './schema/section.js';
import { openServerBlock } from './server-block.js';
import type { AgentSettings } from './settings.js';
import { tidyDocument } from './tidy-document.js';

/** The settings of one file or flag, and the errors in them. */
export interface ReadFragment {
  readonly fragment: Fragment<AgentSettings>;
  /** Complete messages, each beginning with the source. */
  readonly problems: readonly string[];
  readonly warnings: readonly string[];
}

/** Checks one document. `source` begins every message. */
export function readFragment(
  source: string,
  document: Readonly<Record<string, unknown>>,
): ReadFragment {
  const opened = openServerBlock(document);
  const tidied = tidyDocument(opened.document, agentKeys);
  const refused = [...opened.problems, ...tidied.problems].map(
    (problem) => `${source}: ${problem}`,
  );
  const warnings = tidied.warnings.map((warning) => `${source}: ${warning}`);
  const parsed = agentSchema.safeParse(tidied.document);
  if (parsed.success) return { fragment: parsed.data, problems: refused, warnings };
  const problems = parsed.error.issues.flatMap((issue) => describeIssue(source, issue));
  return { fragment: {}, problems: [...refused, ...problems], warnings };
}

/**
 * Merges fragments into settings. Lists are joined and objects merged; for other values, the later
 * fragment wins.
 */
export function mergeFragments(
  settings: AgentSettings,
  fragments: readonly Fragment<AgentSettings>[],
): AgentSettings {
  return fragments.reduce<unknown>(mergeValues, settings) as AgentSettings;
}

function describeIssue(source: string, issue: z.core.$ZodIssue): string[] {
  const key = keyOf(issue.path);
  const prefix = key === '' ? source : `${source}: ${key}`;
  switch (issue.code) {
    case 'unrecognized_keys':
      // Report each key in a line of its own, with its own suggestion.
      return issue.message.split('\n').map((line) => `${prefix}: ${line}`);
    case 'invalid_type':
      return [`${prefix}: must be ${TYPE_WORDS[issue.expected] ?? issue.expected}`];
    default:
      return [`${prefix}: ${issue.message}`];
  }
}

const TYPE_WORDS: Readonly<Record<string, string>> = {
  object: 'a block of keys and values',
  record: 'a block of keys and values',
  array: 'a list',
};

/** The path as text, for example `services[0].port`. */
function keyOf(path: readonly PropertyKey[]): string {
  return path
    .map((step) => (typeof step === 'number' ? `[${step}]` : `.${String(step)}`))
    .join('')
    .replace(/^\./, '');
}
