import { testCases } from '../../../../test/support/lasting-faults/case-tests.js';
import { AGENT_PRODUCTS } from './lasting-faults.js';

testCases(AGENT_PRODUCTS, [
  'agent:all:link:backed-off',
  'agent:leader:pauses:backed-off',
  'agent-reads:leader:deposed:leader-only',
]);
