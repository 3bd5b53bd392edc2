import { describe, expect, test } from 'vitest';
import { rootDirectory } from '../../../../test/support/checkout.js';
import { ReleaseRecordings, releasesWith } from '../../../../test/support/release-recordings.js';
import { type Declarations, declarationsIn } from './declarations.js';
import { exportBreaks } from './export-breaks.js';
import { EXPORT_BREAKS, PROGRAM_BREAKS } from './intended-breaks.js';
import { type ProgramSurface, programBreaks } from './program-surface.js';
import * as tables from './program-tables.js';
import { sortExports } from './public-names.js';
import type { ShownNames } from './shown-names.js';

describe('nothing public of the last release is removed, narrowed or made required', () => {
  const recordings = new ReleaseRecordings('agent', releasesWith('surface').at(-1) ?? '');

  test('among the exports, and the parameters and fields of routes', async () => {
    const released = await recordings.readJson<Declarations>('surface/declarations.json.gz');
    const shown = await recordings.readJson<ShownNames>('surface/shown-names.json.gz');
    const { promised } = sortExports(released, shown, rootDirectory);
    expect(promised['@konsul/cluster']).toContain('startCluster');
    const breaks = exportBreaks(released, declarationsIn(rootDirectory), promised, rootDirectory);
    expect(breaks.sort()).toEqual([...EXPORT_BREAKS].sort());
  });

  test('among the routes, commands, flags, settings and metrics', async () => {
    const released = await recordings.readJson<ProgramSurface>('surface/programs.json.gz');
    expect((await programBreaks(released, tables)).sort()).toEqual([...PROGRAM_BREAKS].sort());
  });
});
