// Finds the parts of a file that a user reads: the prose of a document, the strings of a program.
import { parseAst } from 'rolldown/parseAst';

const SOURCE = /^(?:packages\/[^/]+\/(?:ui\/)?src|examples|deploy)\/.*\.(?:m?[jt]s|tsx)$/;
const DOCUMENT = /\.md$/;
const SETTINGS = /^deploy\/.*\.(?:ya?ml|txt|tpl|hcl|service)$/;
const NO_USER_TEXT = /\.test\.|\.d\.m?ts$|\/fixtures\//;

/** Blocks of code other than a program's output, the addresses of links, and comments. */
const NO_PROSE = /^ *```(\w*)\n[\s\S]*?^ *```|\]\([^)\s]+\)|<!--[\s\S]*?-->/gm;
/** A comment before a string that must stay as it is, with the reason. */
const IGNORE = /\/\/ glossary-ignore: \S/;

/** @param {string} path from the root of the checkout. */
export function hasUserText(path) {
  return [SOURCE, DOCUMENT, SETTINGS].some((kind) => kind.test(path)) && !NO_USER_TEXT.test(path);
}

/**
 * @param {string} path
 * @param {string} content
 * @returns {import('./user-text.d.mts').Passage[]}
 */
export function userTextOf(path, content) {
  if (SOURCE.test(path)) return stringsOf(path, content);
  const text = DOCUMENT.test(path) ? content.replace(NO_PROSE, hideUnlessOutput) : content;
  return [{ text, start: 0 }];
}

function hideUnlessOutput(part, language) {
  return language === 'text' ? part : part.replace(/./g, '#');
}

function stringsOf(path, source) {
  const isPage = path.endsWith('.tsx');
  const passages = [];
  const visit = (node) => {
    if (node === null || typeof node !== 'object') return;
    const text = textOf(node);
    if (text === undefined) Object.values(node).forEach(visit);
    // A single word is a key or a value, unless it is a label of the web interface.
    else if (/\s/.test(text) || (isPage && /^[A-Z]/.test(text))) {
      if (!IGNORE.test(lineBefore(source, node.start))) passages.push({ text, start: node.start });
    }
  };
  visit(parseAst(source, { lang: isPage ? 'tsx' : 'ts' }));
  return passages;
}

function textOf({ type, value }) {
  if (type === 'TemplateElement') return value.cooked ?? value.raw;
  const isString = (type === 'Literal' || type === 'JSXText') && typeof value === 'string';
  return isString ? value : undefined;
}

function lineBefore(source, index) {
  const end = source.lastIndexOf('\n', index);
  return source.slice(source.lastIndexOf('\n', end - 1) + 1, Math.max(end, 0));
}
