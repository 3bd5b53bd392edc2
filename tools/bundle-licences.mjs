// Collects the licences of the npm packages that a bundle contains.
import { readdirSync, readFileSync } from 'node:fs';

/**
 * @param {readonly string[]} paths of all bundled modules.
 * @returns {string} the name, version and licence of each package.
 */
export function licencesOf(paths) {
  const folders = paths.flatMap(
    (path) => /^[^\0]*node_modules[\\/](?:@[^\\/]+[\\/])?[^\\/]+/.exec(path) ?? [],
  );
  const texts = [...new Set(folders)].sort().map((folder) => {
    const { name, version, license } = JSON.parse(readFileSync(`${folder}/package.json`, 'utf8'));
    const file = readdirSync(folder).find((one) => /^licen[cs]e/i.test(one));
    const text = file === undefined ? '' : readFileSync(`${folder}/${file}`, 'utf8');
    return `== ${name} ${version} (${license})\n\n${text}`;
  });
  return texts.join('\n');
}
