import { FILE, putFile } from '../simulated-restore.js';
import { storeWithRoles } from './store-with-roles.js';

export const NEW = ['new1', 'new2', 'new3'];

/**
 * Three new voters have `restoreFrom`, and list the copy. They cannot reach the old voters, which their
 * gossip shows as failed, since the link to the copy has just been down, too.
 */
export async function restoreBehindPartition(seed, count) {
  const sim = await storeWithRoles({ seed, count });
  const { world } = sim;
  const old = sim.voters();
  const bytes = await sim.backUp();
  await sim.run(() => sim.roles.copy.map('m').set('later', 1));
  for (const name of NEW) {
    sim.storeOptions[name] = { restoreFrom: FILE, expect: 3 };
    sim.options.cluster[name] = { peers: 'new' };
    sim.add(name);
    world.crash(name);
  }
  world.dns.set('app', [...old, 'web']);
  world.dns.set('new', [...NEW, 'web']);
  await putFile(sim, 'new1', bytes);
  const heal = world.partition([old, NEW]);
  for (const name of NEW) world.restart(name);
  await sim.sleep(3_000);
  const healCopy = world.partition([['web'], NEW]);
  await sim.sleep(25_000);
  healCopy();
  const groupIds = () => NEW.map((name) => sim.at(name).store.status().groupId);
  return { sim, heal, groupIds };
}
