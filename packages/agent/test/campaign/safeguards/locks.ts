import type * as api from '@konsul/client/api';
import { PROMISES } from './promises.js';
import type { Site } from './site.js';

/** Longer than any failure of the load balancer, so no session may expire. */
const TTL = '90s';
const RENEWAL_MS = 20_000;
/** The sessions of Go's library, of Patroni, and of a program that names the default. */
const BODIES = [{ TTL }, { TTL, Checks: [] }, { TTL, NodeChecks: ['serfHealth'] }];

/** Takes three locks through the load balancer, and checks them at each renewal. */
export async function holdLocks(site: Site): Promise<void> {
  for (const [at, body] of BODIES.entries()) {
    const send = site.balancer.connect(site.story.mode, `10.7.2.${at + 1}`);
    const must = (line: string, sent?: object) =>
      site.until(PROMISES.steps, async () => {
        const answer = await send(line, sent);
        return answer?.status === 200 && answer;
      });
    const { server, text } = await must('PUT session/create', body);
    const { ID } = JSON.parse(text) as { ID: string };
    await must(`PUT kv/locks/${at}?acquire=${ID}`);
    let isLost = false;
    site.repeat(RENEWAL_MS, async () => {
      if (isLost) return;
      await send(`PUT session/renew/${ID}`);
      const [entry] = (await site.observe<api.KvPair[]>(`GET kv/locks/${at}`)) ?? [];
      if (entry === undefined) return;
      isLost = entry.Session !== ID;
      if (!isLost) site.count('looks at a lock, which is held');
      else if (site.removed.has(server.name)) site.exempt('removedServer');
      else site.fail(PROMISES.locks, `${JSON.stringify(body)} from ${server.name} has ended`);
    });
  }
}
