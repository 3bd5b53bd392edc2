import { describe, expect, test } from 'vitest';
import { rootDirectory } from '../../../../test/support/checkout.js';
import { ReleaseRecordings, releasesWith } from '../../../../test/support/release-recordings.js';
import { type Declarations, declarationsIn } from './declarations.js';
import { exportBreaks } from './export-breaks.js';
import { type ProgramSurface, programBreaks } from './program-surface.js';
import * as tables from './program-tables.js';

const present = declarationsIn(rootDirectory);

/** The user docs of no release show these names. */
const UNDOCUMENTED = ['SignalOptions.survivesFullDisk is removed'];

describe.each(releasesWith('surface'))(
  'nothing of %s is removed, narrowed or made required',
  (release) => {
    const recordings = new ReleaseRecordings('agent', release);

    test('among the exports, and the parameters and fields of routes', async () => {
      const released = await recordings.readJson<Declarations>('surface/declarations.json.gz');
      const breaks = exportBreaks(released, present, rootDirectory);
      expect(breaks.filter((one) => !UNDOCUMENTED.includes(one))).toEqual([]);
    });

    test('among the routes, commands, flags, settings and metrics', async () => {
      const released = await recordings.readJson<ProgramSurface>('surface/programs.json.gz');
      expect(await programBreaks(released, tables)).toEqual([]);
    });
  },
);
