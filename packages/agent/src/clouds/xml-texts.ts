const ENTITIES: Readonly<Record<string, string>> = {
  amp: '&',
  apos: "'",
  gt: '>',
  lt: '<',
  quot: '"',
};

/**
 * Matches an XML tag and the text after it. The lookahead keeps the matching time linear when a tag
 * has no closing `>`.
 */
const TAG = /<(\/?)([\w:]+)(?![\w:])([^<>]*)>([^<]*)/g;

/**
 * The texts of the elements at a path, such as `reservationSet/item/reservationId`, below the root element. It reads
 * the plain XML of AWS: elements and text, without comments or CDATA.
 */
export function xmlTexts(xml: string, path: string): readonly string[] {
  const wanted = path.split('/');
  const open: string[] = [];
  const texts: string[] = [];
  for (const [, closing, name = '', rest = '', text = ''] of xml.matchAll(TAG)) {
    if (closing) open.pop();
    if (closing || rest.endsWith('/')) continue;
    open.push(name);
    const isWanted =
      open.length === wanted.length + 1 && wanted.every((part, at) => open[at + 1] === part);
    if (isWanted)
      texts.push(
        text.trim().replace(/&(amp|apos|gt|lt|quot);/g, (_, entity) => ENTITIES[entity] ?? ''),
      );
  }
  return texts.filter((text) => text !== '');
}
