import { decodeServerTags } from '../../../../cluster/gossip/member-tags.js';
import type { ServerParts } from '../../../../cluster/server-module.js';
import { stateIndex } from '../../../../store/index-offset.js';
import { reachServer } from '../../../links/reach/server/reach-server.js';
import { changeOf, changesOfEntry, changesOfRoutes, type Untimed } from '../recent-changes.js';

type Note = (changes: readonly Untimed[]) => void;

const MEMBER_EVENTS = [
  ['member-join', 'alive'],
  ['member-leave', 'left'],
  ['member-failed', 'failed'],
] as const;

/** Calls `note` with every change that matters to operators. @returns a function that stops this. */
export function watchChanges(server: ServerParts, note: Note): () => void {
  const { group, holder, lan, lanServers, segments } = server;
  // Changes up to this log index are not recorded: they were already in the log when this server
  // first found a leader, so they are not recent.
  let oldIndex = Number.POSITIVE_INFINITY;
  let { state } = holder;
  const stopEntries = holder.onChanged((touched) => {
    const before = state;
    state = holder.state;
    if (touched === undefined || holder.appliedIndex <= stateIndex(state, oldIndex)) return;
    note(changesOfEntry(before, state, touched));
  });
  for (const pool of [lan, ...segments.values()]) {
    for (const [event, after] of MEMBER_EVENTS) {
      pool.on(event, (members) => {
        // Ignore servers in the events of a segment's pool. Servers belong to every segment, and
        // the LAN pool already reports them.
        const news = members.filter(({ tags }) => pool === lan || !decodeServerTags(tags));
        note(news.map(({ name }) => changeOf('member', name, after)));
      });
    }
  }
  group.raft.on('leader-changed', ({ leader }) => {
    if (leader !== undefined) oldIndex = Math.min(oldIndex, group.raft.status().lastIndex);
    const member = lanServers().find(({ tags }) => decodeServerTags(tags)?.id === leader);
    const name = leader === undefined ? '' : (member?.name ?? leader);
    note([changeOf('leader', name, leader === undefined ? 'lost' : 'elected')]);
  });
  const stopWatchingRoutes = watchRoutes(server, note);
  return () => {
    stopEntries();
    stopWatchingRoutes();
  };
}

function watchRoutes({ use }: ServerParts, note: Note): () => void {
  const { reach } = use(reachServer);
  let { routes } = reach;
  return reach.onChanged(() => {
    const before = routes;
    routes = reach.routes;
    note(changesOfRoutes(before, routes, (lost) => reach.failuresOf(lost)[0]?.reason ?? ''));
  });
}
