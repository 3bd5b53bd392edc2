import { readdirSync, readFileSync } from 'node:fs';
import { join, posix, sep } from 'node:path';

/**
 * Follows every link and image of a site that stays within it.
 *
 * @param {string} folder of the site.
 * @returns {string[]} one line for each that leads to no file, or to no anchor in its page.
 */
export function findDeadLinks(folder) {
  const files = new Set(
    readdirSync(folder, { recursive: true }).map((path) => path.replaceAll(sep, '/')),
  );
  const valuesOf = (html, pattern) =>
    new Set([...html.matchAll(pattern)].map(([, value]) => value));
  const pages = new Map();
  for (const path of [...files].filter((file) => file.endsWith('.html'))) {
    const html = readFileSync(join(folder, path), 'utf8');
    pages.set(path, {
      anchors: valuesOf(html, /<[^<>]* id="([^"]*)"/g),
      links: valuesOf(html, /<(?:a|img|link|script)\b[^<>]* (?:href|src)="(?![a-z]+:)([^"]*)"/g),
    });
  }
  const isAlive = (path, link) => {
    const [file, anchor] = link.split('#').map(decodeURIComponent);
    const target =
      file === '' ? path : posix.join(posix.dirname(path), file.replace(/\/$/, '/index.html'));
    return anchor ? pages.get(target)?.anchors.has(anchor) : files.has(target);
  };
  return [...pages].flatMap(([path, { links }]) =>
    [...links].filter((link) => !isAlive(path, link)).map((link) => `${path} -> ${link}`),
  );
}
