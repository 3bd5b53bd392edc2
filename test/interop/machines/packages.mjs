// Builds the packages that tests install on the machines.
import { readdirSync } from 'node:fs';
import { ROOT } from '../deploy/containers.mjs';
import { run } from '../publish/programs.mjs';

/** Builds the .deb of a checkout into a folder of its own. */
export async function buildDeb(folder, checkout = ROOT) {
  const flags = ['--arch=x64', '--only=deb', `--out=${folder}`];
  await run([process.execPath, 'tools/downloads/build.mjs', ...flags], checkout);
}

/** @returns the path of the .deb that {@link buildDeb} has put into a folder. */
export function debIn(folder) {
  return `${folder}/${readdirSync(folder).find((name) => name.endsWith('.deb'))}`;
}
