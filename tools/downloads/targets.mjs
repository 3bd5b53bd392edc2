// The processors for which there are downloads, and the programs that build for each.
import { existsSync } from 'node:fs';
import { isInstalled } from './programs.mjs';

/** By Node's name. Debian's name is also that of Go, of images and of the downloads. */
const PROCESSORS = {
  x64: { debian: 'amd64', gnu: 'x86_64' },
  arm64: { debian: 'arm64', gnu: 'aarch64' },
};

export const ARCHITECTURES = Object.keys(PROCESSORS);

/**
 * @param {keyof typeof PROCESSORS} arch
 * @returns the processor's names, with `emulator` and `strip` if it is not that of this machine.
 */
export function targetOf(arch) {
  const names = { arch, ...PROCESSORS[arch] };
  if (arch === process.arch) return names;
  const system = `${names.gnu}-linux-gnu`;
  const libraries = `/usr/${system}`;
  const emulator = [`qemu-${names.gnu}`, '-L', libraries];
  return { ...names, libraries, emulator, strip: `${system}-strip` };
}

/** @returns {string[]} a line for each program or library that a build for the target lacks. */
export function missingFor({ arch, debian, gnu, emulator, strip, libraries }) {
  if (emulator === undefined) return [];
  const needOf = (file, name) => {
    const path = `${libraries}/lib/${file}`;
    return [existsSync(path), path, `${name}-${debian}-cross`];
  };
  return [
    [isInstalled(emulator[0]), emulator[0], 'qemu-user'],
    needOf('libstdc++.so.6', 'libstdc++6'),
    needOf('libatomic.so.1', 'libatomic1'),
    [isInstalled(strip), strip, `binutils-${gnu.replace('_', '-')}-linux-gnu`],
  ].flatMap(([isThere, name, from]) => (isThere ? [] : `${arch} needs ${name} (Debian: ${from})`));
}
