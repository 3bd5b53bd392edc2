import { type AccessLevel, namedWords, type RuleWord, scalarWords } from './rule.js';

/** A rule as text: `node_prefix "" { policy = "read" }`. The name must be free of quotes and `$`. */
export function namedRule(form: string, name: string, policy: AccessLevel): string {
  return `${form} "${name}" {\n  policy = "${policy}"\n}\n`;
}

/** Rules that give the same access level on every resource. */
export function rulesOnEverything(level: 'read' | 'write'): string {
  const named = namedWords.map((word) => {
    const intentions = word === 'service' ? `\n  intentions = "${level}"` : '';
    return `${word}_prefix "" {\n  policy = "${level}"${intentions}\n}\n`;
  });
  return [...scalarWords.map((word) => scalarRule(word, level)), ...named].join('');
}

/** A rule without a name: `acl = "write"`. */
export function scalarRule(word: RuleWord, level: AccessLevel): string {
  return `${word} = "${level}"\n`;
}
