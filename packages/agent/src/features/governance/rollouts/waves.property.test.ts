import { fc, test } from '@fast-check/vitest';
import { expect } from 'vitest';
import { matches, waveOf, wavesOf } from './waves.js';

const name = fc.string({ unit: fc.constantFrom('a', 'b', '-'), maxLength: 6 });
const pattern = fc.string({ unit: fc.constantFrom('a', 'b', '-', '*'), maxLength: 5 });

test.prop([pattern, name], { numRuns: 500 })(
  'a pattern matches as its regular expression does',
  (glob, text) => {
    expect(matches(glob, text)).toBe(new RegExp(`^${glob.replaceAll('*', '.*')}$`).test(text));
  },
);

test.prop([fc.array(fc.array(pattern)), name])(
  'every datacenter is in some wave',
  (waves, text) => {
    expect(waveOf(wavesOf({ waves }), text)).toBeGreaterThan(0);
  },
);
