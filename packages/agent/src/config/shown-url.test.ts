import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { shownInvalidUrl, shownUrl, withShownUrls } from './shown-url.js';

test.each([
  ['http://:8080/health', 'http://:8080/health'],
  ['http://ann:pw@db/health', 'http://hidden@db/health'],
  ['https://key@db', 'https://hidden@db'],
  ['http://ann:p@ss word@db/users/@me', 'http://hidden@db/users/@me'],
  ['http://db/?key=a@b&full&n=1', 'http://db/?key=hidden&full&n=hidden'],
])('%s is shown as %s', (url, shown) => {
  expect(shownUrl(url)).toBe(shown);
});

test('a text that is no URL loses everything before its last @', () => {
  expect(shownInvalidUrl('http://ann:p/w#1@db/health')).toBe('http://hidden@db/health');
  expect(shownInvalidUrl('ann:pw@db:5432')).toBe('hidden@db:5432');
});

test("an output loses the secrets of its requests, and keeps the service's own words", () => {
  const body = 'Output: see https://wiki/page?id=3';
  expect(withShownUrls(`Aliased: HTTP GET http://a:pw@db/?key=k: 500 Oops ${body}`)).toBe(
    `Aliased: HTTP GET http://hidden@db/?key=hidden: 500 Oops ${body}`,
  );
});

test('a cleaned output stays as it is, so that agent and servers agree on it', async () => {
  const parts = ['HTTP GET ', 'HTTP ', 'http://', 'a', ...':@/?#=& \n'];
  await fc.assert(
    fc.property(fc.array(fc.constantFrom(...parts), { maxLength: 30, size: 'max' }), (words) => {
      const once = withShownUrls(`HTTP GET http://${words.join('')}`);
      expect(withShownUrls(once)).toBe(once);
    }),
    { numRuns: 3000 },
  );
});
