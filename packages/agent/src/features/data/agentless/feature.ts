import { defineFeature, type Feature } from '../../feature.js';
import {
  deregisteredHook,
  hiddenServiceHook,
  nodeDeletedHook,
  nodeGuardHook,
} from '../catalog/hooks.js';
import {
  followDeletedNode,
  followDeregistration,
  guardNode,
  hiddenServiceOf,
} from './catalog-hooks.js';
import { changeCommand, editCommand, registerCommand } from './commands.js';
import { agentlessEdit, agentlessHeartbeat, agentlessRegister } from './endpoints.js';
import { agentlessGet, agentlessList } from './list.js';
import { agentlessServer } from './server/agentless-server.js';
import { instanceTable, totalsTable } from './table.js';

/** Services without a local agent, whose instances belong to the datacenter. */
export const agentless: Feature = defineFeature({
  tables: [instanceTable, totalsTable],
  commands: [registerCommand, editCommand, changeCommand],
  endpoints: [agentlessHeartbeat, agentlessRegister, agentlessEdit, agentlessGet, agentlessList],
  hooks: [
    nodeGuardHook.handle(guardNode),
    deregisteredHook.handle(followDeregistration),
    nodeDeletedHook.handle(followDeletedNode, 1),
    hiddenServiceHook.handle(hiddenServiceOf),
  ],
  server: agentlessServer,
});
