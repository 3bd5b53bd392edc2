import { defineFeature, type Feature } from '../../feature.js';
import { txnCommand } from './commands.js';
import { txnApply, txnRead } from './endpoints.js';
import { transactionRoutes } from './routes.js';

/** Transactions: several operations that all succeed or change nothing. */
export const transactions: Feature = defineFeature({
  commands: [txnCommand],
  endpoints: [txnApply, txnRead],
  routes: transactionRoutes,
});
