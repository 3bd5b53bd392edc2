import { testCases } from '../../../../test/support/lasting-faults/case-tests.js';
import { RAFT_PRODUCTS } from './lasting-faults.js';

testCases(RAFT_PRODUCTS, [
  'raft:leader:link:backed-off',
  'raft:all:link:calm',
  'raft-reads:leader:deposed:leader-only',
]);
