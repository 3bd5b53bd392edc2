const FOLDER = 'features/data/mirrors/';
const KEEPS = 'a copy never shrinks by accident';
const HEALTHY = 'no healthy source is stopped';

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
    text: 'else if (loss !== undefined)',
    replacement: 'else if (false)',
    breaks: 'a copy never',
  },
  {
    name: 'mirrors: a source with an older backup is followed',
    file: `${FOLDER}replaced-source.ts`,
    text: '!isOlder || revertedCount === 0',
    replacement: 'true',
    breaks: 'a copy never goes back in time by accident',
  },
  {
    name: 'mirrors: each value of a new cluster counts as a loss',
    file: `${FOLDER}copy-core.ts`,
    text: 'lossOf(summary, difference, source)',
    replacement: 'adoptedLossOf(difference)',
    breaks: HEALTHY,
  },
  {
    name: 'mirrors: deleted keys get half the room of live ones',
    file: `${FOLDER}quota.ts`,
    text: 'DELETED_FACTOR = 8',
    replacement: 'DELETED_FACTOR = 0.5',
    breaks: HEALTHY,
  },
  {
    name: 'mirrors: adopted keys are overwritten',
    file: `${FOLDER}copy-core.ts`,
    text: 'else if (adoptedLoss !== undefined)',
    replacement: 'else if (false)',
    breaks: 'adoption changes no key unasked',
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
