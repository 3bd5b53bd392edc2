import { foldCase } from '../../../../store/byte-string.js';
import { isSame } from '../../../../store/structural-equality.js';
import { type PolicyRules, parseRules, readRules } from '../../../access/acl/rules/read-rules.js';
import type { AclRule } from '../../../access/acl/rules/rule.js';
import { scalarWords } from '../../../access/acl/rules/rule.js';
import { demandValid } from './conversion.js';

/** The line after which a rewritten policy keeps its former text, as comments. */
export const FORMER_RULES_MARK = '# The rules in Consul:';

const SCOPE = /^(?:namespace|partition)(_prefix)?$/;

/** The text of a policy for a cluster without namespaces and partitions. */
export interface FlatRules {
  readonly text: string;
  /** The differences from the given text, for the operator. */
  readonly remarks: readonly string[];
  /** Whether the policy may allow more here than its text says. */
  readonly mayWiden: boolean;
}

interface ScopedRule {
  readonly rule: AclRule;
  /** Whether it is in a block for a prefix of names, over which Consul prefers the exact block. */
  readonly isFallback: boolean;
}

/**
 * Moves rules out of the blocks that cover the default namespace and partition, since Konsul ignores
 * all such blocks. Only Consul Enterprise applies them, so the grants of another edition stay
 * without effect. Denials always move.
 *
 * @throws HttpError if the rules are invalid.
 */
export function flattenRules(text: string, isEnterprise: boolean): FlatRules {
  const outer = validRules(text);
  const blocks = new ScopeReader();
  blocks.read(parseRules(text), false);
  const moved = blocks.rules.filter(({ rule }) => isEnterprise || rule.level === 'deny');
  const idle = blocks.rules.filter((one) => !moved.includes(one)).map(({ rule }) => rule);
  const all = [...outer.rules, ...moved.map(({ rule }) => rule)];
  const ignored = [...outer.unknown.filter(isNoScope), ...blocks.ignored];
  const remarks = [
    ...(moved.length > 0 ? ['its rules for the default namespace move out of their blocks'] : []),
    ...(idle.length > 0
      ? ['its grants in blocks for namespaces have no effect, as in every Consul but Enterprise']
      : []),
    ...(ignored.length > 0 ? [`these parts have no effect: ${ignored.join(', ')}`] : []),
  ];
  const exact = [...outer.rules, ...moved.flatMap((one) => (one.isFallback ? [] : one.rule))];
  const mayWiden =
    blocks.hasIgnoredDenial ||
    idle.some((rule) => all.some((other) => restricts(rule, other))) ||
    moved.some(({ rule, isFallback }) => isFallback && exact.some((own) => overrides(rule, own)));
  if (moved.length === 0) return { text, remarks, mayWiden };
  const former = text.split('\n').map((line) => `# ${line}`);
  const flat = [...all.map(ruleText), FORMER_RULES_MARK, ...former].join('\n');
  if (!isSame(validRules(flat).rules.map(ruleText).sort(), all.map(ruleText).sort())) {
    demandValid('its rules cannot be moved out of their blocks for namespaces');
  }
  return { text: flat, remarks, mayWiden };
}

function isNoScope(key: string): boolean {
  return !SCOPE.test(foldCase(key));
}

function validRules(text: string): PolicyRules {
  const read = readRules(text);
  demandValid(read.type === 'problem' ? read.reason : undefined);
  return read as PolicyRules;
}

const RANKS = ['deny', 'read', 'list', 'write'];

/** Whether `rule` is about names that `other` covers, and so takes its place for them. */
function isWithin(rule: AclRule, other: AclRule): boolean {
  const isCovered = other.isPrefix ? rule.name.startsWith(other.name) : rule.name === other.name;
  return rule.word === other.word && isCovered;
}

function restricts(rule: AclRule, other: AclRule): boolean {
  const isLess = RANKS.indexOf(rule.level) < RANKS.indexOf(other.level);
  return isWithin(rule, other) && (isLess || rule.intentions === 'deny');
}

function overrides(rule: AclRule, other: AclRule): boolean {
  return isWithin(rule, other) && RANKS.indexOf(rule.level) > RANKS.indexOf(other.level);
}

function ruleText({ word, name, isPrefix, level, intentions }: AclRule): string {
  if (scalarWords.some((scalar) => scalar === word)) return `${word} = "${level}"`;
  const more = intentions === undefined ? '' : `\n  intentions = "${intentions}"`;
  const form = isPrefix ? `${word}_prefix` : word;
  return `${form} ${JSON.stringify(name)} {\n  policy = "${level}"${more}\n}`;
}

/** Collects the rules in the blocks of a policy's tree. A partition's block may hold namespaces. */
class ScopeReader {
  readonly rules: ScopedRule[] = [];
  readonly ignored: string[] = [];
  hasIgnoredDenial = false;

  read(tree: unknown, isFallback: boolean): void {
    for (const [key, blocks] of entriesOf(tree)) {
      const form = SCOPE.exec(foldCase(key));
      if (form === null) continue;
      const isPrefix = form[1] !== undefined;
      for (const [name, bodies] of entriesOf(blocks)) {
        const place = `${key} ${JSON.stringify(name)}`;
        const isDefault = isPrefix
          ? 'default'.startsWith(foldCase(name))
          : foldCase(name) === 'default';
        if (!isDefault) this.ignored.push(place);
        else for (const body of [bodies].flat()) this.#block(body, place, isFallback || isPrefix);
      }
    }
  }

  #block(body: unknown, place: string, isFallback: boolean): void {
    const { rules, unknown } = validRules(JSON.stringify(Object.fromEntries(entriesOf(body))));
    this.rules.push(...rules.map((rule) => ({ rule, isFallback })));
    this.ignored.push(...unknown.filter(isNoScope).map((part) => `${part} in ${place}`));
    this.hasIgnoredDenial ||= entriesOf(body).some(
      ([key, value]) => foldCase(key) === 'policy' && foldCase(String(value)) === 'deny',
    );
    this.read(body, isFallback);
  }
}

/** The fields of an object, or of each object in a list of blocks. */
function entriesOf(blocks: unknown): readonly (readonly [string, unknown])[] {
  return [blocks]
    .flat()
    .flatMap((one) => (typeof one === 'object' ? Object.entries(one ?? {}) : []));
}
