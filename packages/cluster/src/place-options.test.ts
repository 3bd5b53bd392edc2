import { expect, test } from 'vitest';
import { optionWarnings } from './option-warnings.js';
import { checkedClusterOptions } from './options.js';
import { placeFrom } from './place-options.js';

const place = (options) => placeFrom(checkedClusterOptions({ name: 'app', ...options }));

test.each(['eu,us', ' EU, us;eu ', '"eu us"', '["eu","us"]', ['eu', '', undefined, 'US']])(
  'home may be written as %j',
  (home) => {
    const given = { region: '"EU"', zone: 'Rack 1\n', home };
    expect(place(given)).toEqual({ region: 'eu', zone: 'rack 1', home: ['eu', 'us'] });
  },
);

test('unset variables give no place', () => {
  expect(place({ region: '', zone: ' ', home: ',' })).toBeUndefined();
});

test.each([
  [{ region: 'eu,us' }, 'region must be one name'],
  [{ zone: 1 }, 'zone must be a string'],
  [{ home: [1] }, 'home must be a string or a list'],
  [{ home: [...'abcdefghijklmnopq'] }, 'at most 16 regions'],
  [{ home: 'e'.repeat(129) }, 'at most 128 characters'],
])('%j is refused', (options, message) => {
  expect(() => place(options)).toThrow(message);
});

test.each([
  [{ home: 'eu' }, 'home is given without region'],
  [{ zone: '$(ZONE)' }, 'zone holds a variable'],
  [{ region: 'undefined' }, 'region holds a variable'],
])('%j gets a warning', (options, text) => {
  expect(optionWarnings({ name: 'app', tls: {}, ...options })).toEqual([
    expect.stringContaining(text),
  ]);
});
