import { bind, type ServerHalf, type ServerParts } from '../../../cluster/server-half.js';
import { uiChanges } from '../endpoints.js';
import { RecentChanges } from '../recent-changes.js';
import { watchChanges } from './change-watch.js';
import { opinionAnswers } from './opinion-poll.js';

/** The part of the web interface on servers: recent changes, and the servers' views of each other. */
export function uiServer(server: ServerParts): ServerHalf {
  const { clock } = server.context;
  const recent = new RecentChanges();
  const stop = watchChanges(server, (changes) => recent.add(changes, clock.wallMs()));
  return { answers: [bind(uiChanges, () => recent.newestFirst), ...opinionAnswers(server)], stop };
}
