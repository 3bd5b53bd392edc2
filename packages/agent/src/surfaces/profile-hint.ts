/** The command that records a CPU profile of Konsul. */
const COMMAND = 'node --cpu-prof "$(command -v konsul)" agent ...';

/** The answer to requests for Go's pprof profiles, which Konsul does not have. */
export const PROFILE_HINT: string = `There are no Go profiles. For a Node.js profile, start the agent with: ${COMMAND}`;
