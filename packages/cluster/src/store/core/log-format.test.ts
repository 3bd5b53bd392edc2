import { expect, test } from 'vitest';
import {
  decodeCommand,
  decodeOutcome,
  encodeAnswer,
  encodeCommand,
  encodeOperation,
} from './log-format.js';

const [key, lease, lock, queue, id] = ['k', 'x', 'l', 'q', 'i'];
const commit = {
  writes: [
    { key, value: null, ttlMs: 0 },
    { key, value: 'v', ttlMs: -1, mapBytesMax: 9 },
  ],
  dropped: ['d'],
  reserveMs: 5,
  keys: [{ key, revision: 3 }],
  ranges: [{ prefix: 'p', newest: 4, count: 2 }],
  untilMs: null,
};
const ends = [{ heldKey: 'a' }, { heldKey: 'b', pauseMs: 0 }, { heldKey: 'c', error: '' }];
const tick = { rule: 'r', atMs: 2, previousMs: null, claim: 'c' };
const set = { type: 'set', ticket: 7, key, value: 'v', ttlMs: 5 };

test.each([
  ['["set",7,"k","v",5]', set],
  ['["set",7,"k","v",5,false]', { ...set, mustExist: false }],
  ['["set",7,"k","v",5,null,9]', { ...set, mapBytesMax: 9 }],
  ['["delete",7,"k"]', { type: 'delete', ticket: 7, key }],
  ['["fenced","h",["delete",7,"k"]]', { type: 'delete', ticket: 7, key, fence: 'h' }],
  ['["increment",7,"k",2,5]', { type: 'increment', ticket: 7, key, by: 2, ttlMs: 5 }],
  [
    '["increment",7,"k",2,5,9]',
    { type: 'increment', ticket: 7, key, by: 2, ttlMs: 5, mapBytesMax: 9 },
  ],
  [
    '["commit",7,{"writes":[["k",null,0],["k","v",-1,9]],"dropped":["d"],"reserveMs":5,"keys":[["k",3]],"ranges":[["p",4,2]],"untilMs":null}]',
    { type: 'commit', ticket: 7, commit },
  ],
  ['["open","x",5]', { type: 'open', lease, ttlMs: 5 }],
  ['["renew","x",5]', { type: 'renew', lease, ttlMs: 5 }],
  ['["close","x"]', { type: 'close', lease }],
  ['["lock","x","l",false]', { type: 'lock', lease, lock, ifFree: false }],
  ['["unlock","x","l",8]', { type: 'unlock', lease, lock, token: 8 }],
  ['["add","q","i","d",0,9]', { type: 'add', queue, id, data: 'd', delayMs: 0, jobCountMax: 9 }],
  ['["work","q","x",[["a"],["b",0],["c",""]],2]', { type: 'work', queue, lease, ends, count: 2 }],
  [
    '["add","q","i","d",0,9,{"priority":1}]',
    { type: 'add', queue, id, data: 'd', delayMs: 0, jobCountMax: 9, details: { priority: 1 } },
  ],
  [
    '["work","q","x",[["a",null,{"result":"1"}]],2,{"totalConcurrency":3}]',
    {
      type: 'work',
      queue,
      lease,
      ends: [{ heldKey: 'a', details: { result: '1' } }],
      count: 2,
      details: { totalConcurrency: 3 },
    },
  ],
  ['["progress","h","5"]', { type: 'progress', heldKey: 'h', progress: '5' }],
  ['["cancel","q","i"]', { type: 'cancel', queue, id }],
  ['["pause","q",true]', { type: 'pause', queue, isPaused: true }],
  ['["clear","q","done"]', { type: 'clear', queue, state: 'done' }],
  ['["advance","q"]', { type: 'advance', queue }],
  ['["expire","x",5]', { type: 'expire', lease, index: 5 }],
  ['["retry","q","i"]', { type: 'retry', queue, id }],
  ['["remove","q","i"]', { type: 'remove', queue, id }],
  [`["tick","s",${JSON.stringify(tick)}]`, { type: 'tick', schedule: 's', tick }],
  ['["sweep"]', { type: 'sweep' }],
  ['["clock",-3]', { type: 'clock', wallOffsetMs: -3 }],
])('the log holds %s', (text, operation) => {
  expect(encodeOperation(operation, operation.fence)).toBe(text);
  const command = encodeCommand(2, 100, [text, text]);
  expect(command).toBe(`[2,100,${text},${text}]`);
  const operations = [operation, operation];
  expect(decodeCommand(JSON.parse(command))).toEqual({ version: 2, bytesMax: 100, operations });
});

test.each([
  ['set', { isDone: true }, 1],
  ['unlock', { isDone: false }, 0],
  ['increment', { sum: 1 }, 1],
  ['lock', { token: 12 }, 12],
  ['work', { claimedCount: 0 }, 0],
  ['sweep', { hasWallClock: true }, 1],
  ['add', { refusal: 'full' }, { refusal: 'full' }],
])('an answer holds the outcome of %s', (type, outcome, encoded) => {
  const command = { operations: [{ type: 'clock' }, { type }] };
  const answer = { revision: 5, outcomes: [{ isDone: true }, outcome] };
  expect(encodeAnswer(command, answer)).toEqual([5, 1, encoded]);
  expect(decodeOutcome(type, encoded)).toEqual(outcome);
});
