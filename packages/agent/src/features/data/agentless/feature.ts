import { defineFeature, type Feature } from '../../feature.js';
import { changeCommand, editCommand, registerCommand } from './commands.js';
import { agentlessEdit, agentlessHeartbeat, agentlessRegister } from './endpoints.js';
import { instanceTable, totalsTable } from './table.js';

/** Services without a local agent, whose instances belong to the datacenter. */
export const agentless: Feature = defineFeature({
  tables: [instanceTable, totalsTable],
  commands: [registerCommand, editCommand, changeCommand],
  endpoints: [agentlessHeartbeat, agentlessRegister, agentlessEdit],
});
