import { testCases } from '../../../test/support/lasting-faults/case-tests.js';
import { CLUSTER_PRODUCTS } from './lasting-faults.js';

testCases(CLUSTER_PRODUCTS, [
  'loop:leader:link:backed-off',
  'loop,work,queue:leader:pauses:backed-off',
]);
