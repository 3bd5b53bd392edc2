// The events, checks and excuses of the scenes, which `--help` prints.

export const SCENES_HELP = `
Every fourth seed plays the scene random, and the other scenes take turns. They are in
packages/cluster/test/campaign/scenes.

- random: 3 to 7 members go through generated deployments, a broken link, and the death of the
  member that bootstraps. Every twentieth seed has snapshots.
- blue-green, scale-down, scale-to-zero: Several members, or all, close together.
- replace-by-kill, replace-by-close: Each member is replaced on an empty disk as soon as the last
  one is ready.
- restart-majority: A minority is dead, and the others restart.
- drain: Members stop for as long as one has canStop, and then one more.
- copy-disk, restore-one, restore-all: A disk is cloned, or disks go back to snapshots of different
  ages.
- hung-follower, hung-leader: A disk hangs, with or without a spare, and then another voter dies.
- follow-advice, leave-recover, recover-twice: A person applies the printed recover, leaves it in
  the settings, or applies two.
- late-name, change-address, wrong-address: DNS is late or stale, or a member announces an address
  that nobody reaches.
- new-field, mended-apply, random-apply: A changed program is deployed: one by one or all at once,
  by closing or killing, or blue/green. Either end of a repair may be killed or cut off.
- new-form, new-form-and-apply, timed-snapshot: A deployment renames the fields of the snapshot,
  does so together with a changed apply, or puts the time into it.
- same-outcomes, migration: A program on disk writes other values into the same rows, or adds a
  column and fills it by a command.
- damaged-follower, damaged-leader: A copy is changed from outside, and an audit must find it within
  5 s. Its repair meets the same faults.
- store: The store (docs/guides/replace-redis.md) goes through random faults, or a rolling,
  blue/green or simultaneous deployment of a changed program, downtimes of up to three days, or the
  cut of a lock's holder, while wall clocks jump. It has checks of its own; see --scene store
  --help.
- failed-snapshots: A caller sends a value 3,000 deep, or makes a cycle in the state, before
  snapshots are due.

In the other scenes, signals.ts compares the members' signals with the truth four times a second.
The truth is the state of the simulated machines, the committed list of voters, and the outcome of
the clients' calls. Each signal may be wrong for this long:

- problem, while commands wait in vain or are answered: 12 s
- cluster.group.works, compared with problem: 1 s
- isReady, at a member that serves or has a fault of its own: 12 s
- isReady, before a member has caught up, while it closes, or in a fault of the whole group: no time
- canStop, when the others are no majority: 3 s, and 12 s more if a disk hangs
- canStop, when the others are a working majority: 12 s

copies.ts checks that all copies are equal at the end, and that every answer and every read shows
the final values. While the program is unchanged, only a damaged member may say that its copy
differs. These calls are exempt:

- If the leader is killed or cut off after a change of the program: earlier calls, from the first
  value that not all copies share.
- If all members are killed, and return with another program: earlier calls.
- If two programs store different values with the same outcomes: calls until 5 s after the
  deployment, for values from 3 s before it on.
- If a copy is changed from outside: reads of that value at that member, until an audit finds it.

advice.ts reads every status, log line and error, and knows which commands each disk has synced. A
member must not advise recover while a majority runs, or while a member in reach holds an
acknowledged command that it lacks. Members count as out of reach until 35 s after a fault of the
network or of DNS. The holders of a command must not all be told to empty their directories without
keeping the data.`;

/** The scenes that have checks of their own. */
export const OWN_SCENE_HELP = {
  zones: `
This scene runs only with --scene zones, and is in packages/cluster/test/campaign/zones. Three to
six members lose a zone or a region, have a link cut or flapping, or block for a minute. Or they go
through a rolling or blue/green deployment, or a change of home.

- No write is lost or runs twice, and a read with maxAgeMs keeps its bound.
- Writes pause for at most 4 s after the loss of one of three zones or regions, and 12 s after a
  cut.
- The voter that reaches most members leads. A member reads and locks, or names its broken link.
- The votes and the leadership return to their places, and the leadership moves at most once a
  minute. Only a move for reach may follow one for a place sooner.
- survives and its metric equal the truth within 8 s. For 35 s after the end of a fault they may
  claim less.`,
  store: `
--scene store runs this scene with every seed. Beside the members with disks, a copy and two clients
make the same calls, and come, go, freeze and lose answers. In every twentieth seed, 1,200 short
clients write while a member repeats a write. The checks are in
packages/cluster/test/campaign/store:

- No write runs twice, no acknowledged one is lost, and no refused one runs.
- No member counts the vote of a copy.
- Keys are linearizable under get, set, delete and transactions.
- No key expires early, and no delayed job runs early, unless two clocks were set during restarts.
- No key outlives its end by a second through a downtime, with one wrong clock or with members that
  return at different times.
- The lock of a holder that has died in a downtime is free 10 s after the store works again.
- Transactions that list rows, and delete or add one, show no write skew.
- Transfers keep their sum in every read, and an older program drops no field of a newer one.
- Holders of a lock have rising tokens, and overlap only if one was frozen. No write with a lock's
  signal commits after the next holder has begun.
- No tick runs twice, and ticks go on after the clocks have jumped back.
- Every acknowledged job runs, and no refused one does.`,
  'slow-store': `
This scene runs only with --scene slow-store, and has the calls and checks of --scene store. Disks
and links are slow, members pause and are cut off, and a leader with long timeouts outlasts the election of
its successor.

- A leader that is cut off stops claiming to lead within the configured timeout.`,
  history: `
This scene runs only with --scene history. Three voters, a copy and a client have no steady load,
since further commands would hide a late one.

- A write times out at a member that is cut off, or whose requests or answers are late. It does not
  undo a later delete.
- After an idle period both followers freeze, and the leader takes one write. The store neither
  loses nor gains time.
- The voters are restored, at once or later and at old or new addresses, or they are recovered. No
  transaction commits lost reads, old locks end, and only due schedules run.`,
  jobs: `
This scene runs only with --scene jobs. Three voters, a copy and a client call queues, while they
are blocked, killed, cut off and closed. The checks are in packages/cluster/test/campaign/jobs:

- Each acknowledged job ends in exactly one state, and none runs early.
- A blocked worker's job runs once, and a job that crashes its process makes no other fail.
- Both limits of concurrency, pauses, retention and bytesMax hold.
- The sums that tx.finish writes are exact.`,
};
