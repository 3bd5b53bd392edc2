const FOLDER = 'features/data/mirrors/';
const KEEPS = 'a copy never shrinks by accident';

/** Mistakes in mirrors, in the form of `../mistakes.mjs`. */
export const mirrorMistakes = [
  {
    name: 'mirrors: changes are trusted without their checksum',
    file: `${FOLDER}comparison.ts`,
    text: 'if (checksum !== summary.checksum) return undefined;',
    replacement: '',
    breaks: 'a copy is a state that its source has had',
  },
  {
    name: 'mirrors: a rebuilt source is followed',
    file: `${FOLDER}copy-core.ts`,
    text: 'isReplaced && difference.lostCount > 0',
    replacement: 'false',
    breaks: KEEPS,
  },
  {
    name: 'mirrors: an index that has fallen is not noticed',
    file: `${FOLDER}copy-core.ts`,
    text: ' && position.index >= earlier.index',
    replacement: '',
    breaks: KEEPS,
  },
  {
    name: 'mirrors: a copy can be written',
    file: `${FOLDER}feature.ts`,
    text: '[keyGuardHook.handle(guardCopies)]',
    replacement: '[]',
    breaks: 'a copy',
  },
  {
    name: 'mirrors: a copy stays current while its source is away',
    file: `${FOLDER}copy-core.ts`,
    text: "state === 'unreachable' || sinceMs === undefined",
    replacement: 'true',
    breaks: 'a copy is no older than it says',
  },
].map((mistake) => ({ ...mistake, shape: 'mirrors' }));
