import { causeTable } from '../../src/request/causes.js';
import { code, table } from './markdown.js';

const INTRODUCTION = `# Causes of failures

\`konsul explain NAME\` says why a datacenter, a service or a node does not work:

\`\`\`sh
konsul explain dc2
\`\`\`

The command prints each cause that it finds, with a cure and the evidence. Causes that can lead to others, such as a full
disk, come first. The exit code is 1 if any cause is found, even if the datacenter, service or node still works. Without
a name, the command examines the datacenter of the agent. It ends within 10 s; if the agent does not run or does not
answer, it reports that as the cause.

The agent passes the question to a server of its own datacenter. To examine a datacenter, that server opens new
connections to the datacenter's servers, requests their state, and asks them to connect back, which tests both
directions. A datacenter behind a relay is only asked for its state, through the relay. If the agent gets no answer from
its own servers, it probes them itself and reports what is wrong with them, whatever name was given. With access
control, the token needs \`operator:read\`.

A service is judged by the latest results of its health checks and of those of its proxies. A sidecar proxy is checked
every 10 s by default, so a stopped one can go unnoticed for that long. A service whose proxies all fail counts as not
working. If only other datacenters have the service, the command names them, provided that the token has
\`service:read\` for it; \`-datacenter\` examines the service there.

\`GET /v1/internal/explain/NAME\` returns the same as JSON. \`Working\` says whether the datacenter, service or node works.
Each item of \`Causes\` has the name of a cause (\`Cause\`), \`Subject\`, \`Text\`, \`Cure\` and \`Evidence\`. The names of the
causes are stable, so programs can compare against them. When any other request cannot reach another datacenter, its
error text also names the cause and the cure, if the agent can tell the cause.

## All causes

In the table, "it" is the \`Subject\` of the cause: an agent, server, gateway, address, node, service or datacenter. "Here"
and "this side" mean the agent or server that made the test, and "there" means the subject's side.
`;

/** The page that lists all causes that `konsul explain` can name. */
export function causesPage(): string {
  const rows = Object.entries(causeTable).map(([name, { text, cure }]) => [
    code(name),
    `It ${text}.`,
    cure,
  ]);
  return [INTRODUCTION, ...table(['cause', 'meaning', 'cure'], rows)].join('\n');
}
