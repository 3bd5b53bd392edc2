// The glossary of CONTRIBUTING.md, as patterns that leave the innocent uses of each word alone.

/** Words that can follow "a right", but not "the right" as in "the right value". */
const AFTER_A_RIGHT = String.raw`(?=[.,;:)]| (?:to|for|on|that|is|was)\b)`;
const BEFORE_LEVEL =
  'is|are|was|were|be|been|not|was last|gets?|stays?|becomes?|until|once|when|again';
const AFTER_TEXT = 'box|editor|field|file|form|format|message|protocol|record';

/** Each entry has the word to avoid, its pattern, and the word to write. */
const GLOSSARY = [
  ['catalogue', 'catalogues?', 'catalog'],
  ['rights', 'rights(?! reserved)', 'permissions'],
  [
    'rights',
    `(?<!(?:to|on|at|from) )(?:a|no|the|this|that|each|every|missing) right${AFTER_A_RIGHT}`,
    'permission',
  ],
  ['first token', 'first (?:management )?tokens?', 'bootstrap token'],
  ['cure', 'cur(?:es?|ed|ing)', 'fix'],
  ['authority', '(?<!certificate )authorit(?:y|ies)(?! section)', 'CA'],
  ['time limit', 'time limits?', 'timeout'],
  [
    'to found',
    'found(?:s|ed|ing|ers?)|(?:to|can|cannot|may|must|will|would) found',
    'to bootstrap',
  ],
  ['level', `(?:${BEFORE_LEVEL}) level|level with`, 'in sync'],
  [
    'a text',
    String.raw`(?:an?|is no) (?:(?:non-)?empty )?text(?! (?:${AFTER_TEXT})\b)`,
    'a string',
  ],
  ['a text', '(?<!(?:error|help|licence) )texts', 'strings'],
].map(([word, pattern, better]) => ({
  word,
  better,
  // Part of a flag, a key, a path or a file's name is no word.
  pattern: new RegExp(
    String.raw`(?<![\w./:=-])(?:${pattern})(?![\w/=-]|\.\w)`.replaceAll(' ', String.raw`\s+`),
    'gi',
  ),
}));

/** Code in backquotes, and the label of a line of `Key: value` output. Programs read both. */
const READ_BY_PROGRAMS = /`[^`\n]*`|^ *[A-Z]\w+:(?= |$)/gm;

/**
 * The words of `text` that the glossary replaces.
 *
 * @param {string} text
 * @returns {import('./words.d.mts').Finding[]}
 */
export function findWords(text) {
  const prose = text.replace(READ_BY_PROGRAMS, (code) => '#'.repeat(code.length));
  return GLOSSARY.flatMap(({ word, better, pattern }) =>
    [...prose.matchAll(pattern)].map(({ 0: written, index }) => ({ word, written, better, index })),
  );
}
