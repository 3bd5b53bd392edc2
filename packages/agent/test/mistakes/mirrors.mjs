const FOLDER = 'features/data/mirrors/';
const CORE = `src/${FOLDER}copy-core.test.ts`;
const REPLACED = `src/${FOLDER}replaced-source.test.ts`;
const COMMANDS = `src/${FOLDER}commands.test.ts`;
const ADOPTION = `src/${FOLDER}adoption.test.ts`;
const AGENTS = `src/${FOLDER}mirrors.test.ts`;

export const mistakes = [
  {
    name: 'changes are trusted without their checksum',
    file: `${FOLDER}comparison.ts`,
    text: 'if (checksum !== summary.checksum) return undefined;',
    replacement: '',
    test: CORE,
  },
  {
    name: 'another cluster passes for the source',
    file: `${FOLDER}copy-core.ts`,
    text: 'position.clusterId === earlier.clusterId && ',
    replacement: '',
    test: CORE,
  },
  {
    name: 'a rebuilt source is trusted once its index has passed the former one',
    file: `${FOLDER}copy-core.ts`,
    text: 'successor !== undefined || !continues(position, source)',
    replacement: '!continues(position, source)',
    test: CORE,
  },
  {
    name: 'an older backup overwrites the values of a copy',
    file: `${FOLDER}server/source.ts`,
    text: 'modifyIndex <= backupIndex',
    replacement: 'modifyIndex < backupIndex',
    test: REPLACED,
  },
  {
    name: 'a backup that is newer than a copy stops it',
    file: `${FOLDER}replaced-source.ts`,
    text: ' && backupIndex < (followed?.index ?? 0)',
    replacement: '',
    test: REPLACED,
  },
  {
    name: "a restored hub's older status stops its readers",
    file: `${FOLDER}comparison.ts`,
    text: ' && !change.isCopiedFolder',
    replacement: '',
    test: REPLACED,
  },
  {
    name: 'the age counts from the answer',
    file: `${FOLDER}copy-core.ts`,
    text: 'confirmedAtMs: sentAtMs',
    replacement: 'confirmedAtMs: nowMs',
    test: CORE,
  },
  {
    name: 'mirrors copy each other without end',
    file: `${FOLDER}copy-core.ts`,
    text: 'else if (difference.isLoop)',
    replacement: 'else if (false)',
    test: CORE,
  },
  {
    name: 'adopted keys are overwritten unasked',
    file: `${FOLDER}copy-core.ts`,
    text: 'else if (adoptedLoss !== undefined)',
    replacement: 'else if (false)',
    test: ADOPTION,
  },
  {
    name: 'a locked key is adopted',
    file: `${FOLDER}ownership.ts`,
    text: 'if (lock !== undefined)',
    replacement: 'if (false)',
    test: ADOPTION,
  },
  {
    name: 'a commit ignores that its copy has changed',
    file: `${FOLDER}commands.ts`,
    text: ' && stored.revision === revision',
    replacement: '',
    test: COMMANDS,
  },
  {
    name: 'a recursive deletion above a copy passes',
    file: `${FOLDER}ownership.ts`,
    text: 'isTree ? copyOverlapping(state, key) : copyAround(state, key)',
    replacement: 'copyAround(state, key)',
    test: COMMANDS,
  },
  {
    name: 'a source answers a token that may read only a part of the prefix',
    file: `${FOLDER}server/source.ts`,
    text: "access: 'read', isPrefix: true",
    replacement: "access: 'read'",
    test: AGENTS,
  },
  {
    name: "a mirror inside a region copies the region's keys",
    file: `${FOLDER}server/source.ts`,
    text: 'outside?.(wholePrefix(prefix)) !== false',
    replacement: 'true',
    test: AGENTS,
  },
  {
    name: 'a pattern sends its token outside the federation',
    file: `${FOLDER}server/ask-source.ts`,
    text: 'isOverview: isPattern(from),',
    replacement: '',
    test: `src/${FOLDER}server/ask-source.test.ts`,
  },
];
