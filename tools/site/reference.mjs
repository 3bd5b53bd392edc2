// Arranges the page of each entry point: an example, the main names, and the others in groups.
import { readFileSync } from 'node:fs';
import { Comment, CommentTag, ReflectionKind } from 'typedoc';
import { MAIN_NAMES } from './main-names.mjs';

const MAIN = 'Start here';
const OTHER_VALUES = 'More functions, classes and constants';
const OTHER_TYPES = 'More types';
const CORE = 'The pure core and its types';
/** The first pattern that matches `PATH NAME` decides. Folders count only outside their own entry point. */
const GROUPS = [
  ['Types of the HTTP API', /^api\//],
  ['Errors', /Error(Code|Options|Details|Reason)?$/],
  [CORE, /^core\/.*CoreOptions$/],
  ['Options', /(Options|Config|ConfigInput|Settings|Tuning)$/],
  [CORE, /^core\//],
  ['Wire formats', /^wire\//],
];

export const GROUP_ORDER = [MAIN, 'Options', 'Errors', OTHER_VALUES, OTHER_TYPES, '*'];

/**
 * Puts an export into its group.
 *
 * @param {string} source the path of the file that declares it.
 */
export function groupExport(reflection, specifier, source) {
  const target = reflection.tryGetTargetReflectionDeep?.() ?? reflection;
  const own = `${specifier.split('/')[2]}/`;
  const path = source.replace(/^.*\/src\//, '');
  const subject = `${path.startsWith(own) ? '' : path} ${reflection.name}`;
  const isType = target.kindOf([ReflectionKind.Interface, ReflectionKind.TypeAlias]);
  const isMain = MAIN_NAMES[specifier]?.includes(reflection.name);
  const group =
    (isMain && MAIN) ||
    GROUPS.find(([, pattern]) => pattern.test(subject))?.[0] ||
    (isType ? OTHER_TYPES : OTHER_VALUES);
  reflection.comment ??= new Comment();
  reflection.comment.blockTags.push(new CommentTag('@group', [{ kind: 'text', text: group }]));
  if (isMain) reflection.relevanceBoost = 5;
}

/** Sorts the main names as they are listed. */
export function sortMainNames(module) {
  const rankOf = ({ name }) => MAIN_NAMES[module.name].indexOf(name);
  const group = module.groups?.find(({ title }) => title === MAIN);
  group?.children.sort((one, other) => rankOf(one) - rankOf(other));
}

/** The main names of a module that it does not export. */
export function missingNames(module) {
  const isPackage = module.name.split('/').length === 2;
  const names = MAIN_NAMES[module.name] ?? (isPackage ? ['any name'] : []);
  return names.filter((name) => module.getChildByName([name]) === undefined);
}

/** The text that opens a package's page: its subject, and the first example of its README. */
export function introductionOf(readmePath, description, readme) {
  const [example] = /^```[jt]s\n[\s\S]*?^```$/m.exec(readFileSync(readmePath, 'utf8'));
  return new Comment([
    { kind: 'text', text: `${description} ` },
    { kind: 'inline-tag', tag: '@link', text: 'The README', target: readme },
    { kind: 'text', text: ' says what it is for, and states its guarantees and limits.\n\n' },
    { kind: 'code', text: example },
  ]);
}
