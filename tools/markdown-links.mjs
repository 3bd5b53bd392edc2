// Reads and rewrites the links of the Markdown documents, which are written for GitHub.
import { posix } from 'node:path';

const FENCED = String.raw`^ *\x60{3}[\s\S]*?^ *\x60{3}`;
const CODE = String.raw`\x60[^\x60\n]*\x60`;
const LABEL = String.raw`(?:${CODE}|[^\]\[\x60])*`;
/** Matches code too, so that no link is found inside it. */
const LINK = new RegExp(String.raw`${FENCED}|${CODE}|(!?)\[(${LABEL})\]\(([^)\s]+)\)`, 'gm');
const HEADING = new RegExp(`${FENCED}|^#{1,6} +(.+)$`, 'gm');

/**
 * Gives each relative link of a document the address that `addressOf` returns.
 *
 * @param {string} path of the document, from the root of the checkout.
 * @param {string} text
 * @param {(link: import('./markdown-links.d.mts').Link) => string} addressOf
 */
export function rewriteLinks(path, text, addressOf) {
  return text.replace(LINK, (whole, mark, label, written) => {
    if (written === undefined || /^[a-z]+:/.test(written)) return whole;
    const [, file, hash] = /^([^#]*)(.*)$/.exec(written);
    const target = file === '' ? path : posix.join(posix.dirname(path), file).replace(/\/$/, '');
    return `${mark}[${label}](${addressOf({ label, written, target, hash, isImage: mark === '!' })})`;
  });
}

/** The relative links of a document. */
export function linksOf(path, text) {
  const links = [];
  rewriteLinks(path, text, (link) => {
    links.push(link);
    return link.written;
  });
  return links;
}

/** The anchors that GitHub gives the headings of a document, each with its `#`. */
export function anchorsOf(text) {
  const anchors = [];
  for (const [, heading] of text.matchAll(HEADING)) {
    if (heading === undefined) continue;
    const words = heading.replace(/\]\([^)]*\)/g, '').replace(/[^\p{L}\p{N} _-]/gu, '');
    const first = `#${words.toLowerCase().replaceAll(' ', '-')}`;
    let anchor = first;
    for (let count = 1; anchors.includes(anchor); count += 1) anchor = `${first}-${count}`;
    anchors.push(anchor);
  }
  return anchors;
}
