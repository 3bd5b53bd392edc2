import { expect, test } from 'vitest';
import { type LoneFacts, loneRegionsBlocker, loneWriteBlocker } from './data-loss-rule.js';

const ALONE: LoneFacts = {
  listedBy: undefined,
  isFounder: false,
  isRemoved: false,
  joinState: 'settled',
  isLinkConfigured: false,
  configured: undefined,
  wantsElections: false,
  answered: [],
  unanswered: ['dc2'],
  isSearching: false,
  isListening: true,
  isNew: false,
  hasOwnItems: false,
  isJoinExplicit: false,
};

function allowed(differences: Partial<LoneFacts>): string {
  const facts = { ...ALONE, ...differences };
  const blockers = {
    write: loneWriteBlocker(facts, { isDurable: false, isDeletion: false, isLock: false }),
    delete: loneWriteBlocker(facts, { isDurable: false, isDeletion: true, isLock: false }),
    durable: loneWriteBlocker(facts, { isDurable: true, isDeletion: false, isLock: false }),
    outsiders: loneRegionsBlocker(facts),
  };
  return Object.entries(blockers)
    .flatMap(([name, blocker]) => (blocker === undefined ? name : []))
    .join(' ');
}

const ALL = 'write delete durable outsiders';
const JOINING = { configured: 'dc2', joinState: 'joining' } as const;
const HOLDING = { configured: 'dc2', joinState: 'holding-data', hasOwnItems: true } as const;
const ANSWERED = { answered: ['dc2'], unanswered: [] };

test.each<[Partial<LoneFacts>, string]>([
  [{}, ALL],
  [{ configured: 'dc1', unanswered: [] }, ALL],
  [{ configured: 'dc1', isFounder: true }, ALL],
  [{ configured: 'dc2', joinState: 'removed', wantsElections: true, isRemoved: true }, ALL],
  [{ configured: 'dc1' }, 'write delete outsiders'],
  [JOINING, 'outsiders'],
  [HOLDING, 'write delete outsiders'],
  [{ wantsElections: true }, ''],
  [{ wantsElections: true, isListening: false }, 'write delete'],
  [{ wantsElections: true, isFounder: true }, 'write delete'],
  [{ wantsElections: true, unanswered: [], isSearching: true }, ''],
  [{ wantsElections: true, unanswered: [] }, 'write delete durable'],
  [{ wantsElections: true, unanswered: [], isNew: true }, 'write delete'],
  [{ wantsElections: true, ...ANSWERED, isNew: true }, ALL],
  [{ wantsElections: true, answered: ['dc3'], isFounder: true }, 'write delete'],
  [{ configured: 'dc1', ...ANSWERED }, ALL],
  [{ ...HOLDING, ...ANSWERED }, ALL],
  [{ ...JOINING, ...ANSWERED }, 'outsiders'],
  [{ ...JOINING, unanswered: [], isLinkConfigured: true }, 'outsiders'],
  [{ ...HOLDING, answered: ['dc2'], unanswered: ['dc3'] }, 'write delete outsiders'],
  [{ ...JOINING, answered: ['dc2'], unanswered: ['dc3'] }, 'outsiders'],
  [{ ...JOINING, answered: ['dc3'], unanswered: [] }, 'outsiders'],
  [{ ...JOINING, unanswered: [] }, 'write delete outsiders'],
  [{ listedBy: 'dc2', ...ANSWERED }, ''],
  [{ listedBy: 'dc2' }, ''],
  [{ listedBy: 'dc2', hasOwnItems: true }, 'delete'],
  [{ listedBy: 'dc2', hasOwnItems: true, isJoinExplicit: true }, ''],
  [{ listedBy: 'dc2', hasOwnItems: true, isFounder: true }, ''],
])('a datacenter without other members, and with %j, allows "%s"', (facts, expected) => {
  expect(allowed(facts)).toBe(expected);
});

test.each<[Partial<LoneFacts>, boolean]>([
  [{}, true],
  [{ configured: 'dc1' }, true],
  [HOLDING, false],
  [{ ...HOLDING, ...ANSWERED }, false],
  [{ ...HOLDING, unanswered: [] }, false],
  [{ configured: 'dc2', joinState: 'removed', isRemoved: true }, true],
  [{ ...JOINING, ...ANSWERED }, false],
  [{ ...JOINING, unanswered: [] }, false],
])('a datacenter without other members, and with %j, locks global keys: %s', (facts, expected) => {
  const lock = { isDurable: false, isDeletion: false, isLock: true };
  expect(loneWriteBlocker({ ...ALONE, ...facts }, lock) === undefined).toBe(expected);
});
