import { bind, type ServerModule, type ServerParts } from '../../../../cluster/server-module.js';
import type { RequestCaller } from '../../../../request/server-role.js';
import { reachServer } from '../../../links/reach/server/reach-server.js';
import { inquireService } from '../../explain/server/service-inquiry.js';
import { uiChanges } from '../endpoints.js';
import type { Change } from '../messages.js';
import { RecentChanges } from '../recent-changes.js';
import { serviceDetail, uiService } from '../service-detail.js';
import { watchChanges } from './change-watch.js';
import { opinionAnswers } from './opinion-poll.js';

/**
 * The part of the web interface on servers: recent changes, the details of services, and the
 * servers' views of each other.
 */
export function uiServer(server: ServerParts): ServerModule {
  const { clock } = server.context;
  const recent = new RecentChanges();
  const stop = watchChanges(server, (changes) => recent.add(changes, clock.wallMs()));
  const changesFor = ({ neighbour }: RequestCaller): readonly Change[] =>
    recent.newestFirst.filter(
      ({ kind, subject }) =>
        kind !== 'link' || server.use(reachServer).mayLearn(neighbour, subject),
    );
  return {
    answers: [
      bind(uiChanges, (_, asker) => changesFor(asker)),
      bind(uiService, async (request, asker) =>
        serviceDetail(await inquireService(server, request.name, asker), request, asker.may),
      ),
      ...opinionAnswers(server),
    ],
    stop,
  };
}
