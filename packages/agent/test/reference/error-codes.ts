import { readFileSync } from 'node:fs';

const SOURCE = new URL('../../../client/src/api/errors.ts', import.meta.url);

/** The codes of the header `X-Konsul-Error`, each with its comment in the client's types. */
export function errorCodes(): readonly (readonly [code: string, meaning: string])[] {
  const members = readFileSync(SOURCE, 'utf8').matchAll(
    /^ {2}\/\*\*([\s\S]*?)\*\/\n {2}\| '(\w+)'/gm,
  );
  return [...members].map(([, comment = '', code = '']) => [
    code,
    comment.replace(/\s*\n\s*\*?\s*/g, ' ').trim(),
  ]);
}
