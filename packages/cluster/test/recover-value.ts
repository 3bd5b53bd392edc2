/** The value of `recover` for a server's present log, whether or not its status advises it. */
export function recoverValueOf(group) {
  const { id, raft } = group.status();
  return `${id}-t${raft.lastTerm}-i${raft.lastIndex}`;
}
