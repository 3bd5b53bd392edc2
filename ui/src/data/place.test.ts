import { expect, test } from 'vitest';
import { linkTo, placeOf } from './place';

test.each(['a/b/', '100%', 'größe ?#&', '/'])('a link to %s leads there', (name) => {
  expect(placeOf(linkTo('keys', name))).toEqual({ view: 'keys', name });
});

test('an address that was typed by hand needs no escapes', () => {
  expect(placeOf('#/keys/cpu/100%')).toEqual({ view: 'keys', name: 'cpu/100%' });
  expect(placeOf('')).toEqual({ view: '', name: '' });
});
