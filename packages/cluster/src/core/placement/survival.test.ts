import { expect, test } from 'vitest';
import { COPY, placedView, silent } from '../../../test/placed-views.js';
import { survivedLoss } from './survival.js';
import { placementWarnings } from './warnings.js';

const FIVE = { voters: [...'abcde'] };
const hears = (ids) => ({ heardVoters: [...ids] });

test.each([
  ['- - -', {}, 'member'],
  ['1 2 3', {}, 'zone'],
  ['1 1 2 3', {}, 'member'],
  ['1 2 -', {}, 'member'],
  ['eu1 eu2 us1', {}, 'zone'],
  ['eu1 eu us1', {}, 'member'],
  ['eu1 us1 ap1', {}, 'region'],
  ['eu us ap', {}, 'region'],
  ['eu us ap', { voters: ['a'] }, 'nothing'],
  ['eu us ap eu', { progress: { c: silent(1_000) } }, 'nothing'],
  ['eu us ap', { reports: { c: { closingMs: 0 } } }, 'nothing'],
  ['eu us ap', { reports: { c: hears('a') } }, 'nothing'],
  ['1 2 3 1', { outgoingVoters: [...'abd'] }, 'member'],
  ['1 1 2 2 3', FIVE, 'zone'],
  ['1 1 2 2 3', { ...FIVE, progress: { e: silent(1_000) } }, 'member'],
  ['1 1 2 2 3', { ...FIVE, reports: { e: hears('abc') } }, 'member'],
  ['1 1 2 2 3', { ...FIVE, reports: { e: hears('acd') } }, 'zone'],
  ['1 2 3', { reports: { c: null } }, 'member'],
  ['1 2 3', { reports: { b: null, c: null } }, undefined],
  ['1 2 3', { leaderId: 'b', reports: { b: { survives: 'zone' } } }, 'zone'],
  ['1 2 3', { leaderId: 'b', reports: { b: { survives: 'zone', ageMs: 3_001 } } }, undefined],
  ['1 2 3', { leaderId: undefined }, undefined],
])('%s with %j survives %s', (places, facts, loss) => {
  expect(survivedLoss(placedView(places, facts))).toBe(loss);
});

test.each([
  ['1 1 2', {}, 'the zone 1 holds a majority'],
  ['eu1 eu1 eu1 eu2', {}, 'the zone 1 of eu holds a majority'],
  ['eu us us', {}, 'the region us holds a majority'],
  ['1 2 3 -', {}, 'zone is missing at d:1'],
  ['eu1 us1 1', {}, 'region is missing at c:1'],
  ['eu us ap', { home: 'ue,us' }, /home names ue,.*: ap, eu, us$/],
  ['eu us ap sa', { home: 'sa', servers: { d: COPY } }, 'home names sa'],
  ['eu us ap', { reports: { b: { place: { region: 'us', home: ['us'] } } } }, 'differ in home'],
  ['- - -', { reports: { b: hears('a') } }, 'between the voters b:1 and c:1'],
])('%s with %j has a warning', (places, facts, text) => {
  expect(placementWarnings(placedView(places, facts))).toEqual([expect.stringMatching(text)]);
});

test.each([
  ['- - -', {}],
  ['1 1 1 2', { servers: { d: COPY } }],
  ['eu1 eu2 eu3 us1', { home: 'eu' }],
  ['eu us ap', { home: 'eu,us,ap', reports: { c: null } }],
])('%s with %j has no warning', (places, facts) => {
  expect(placementWarnings(placedView(places, facts))).toEqual([]);
});
