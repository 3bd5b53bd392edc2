import { causeTable } from '../../src/features/explain/causes.js';
import { code, table } from './markdown.js';

const INTRODUCTION = `# Causes of failures

\`konsul explain NAME\` says why a datacenter, a service or a node does not work:

\`\`\`sh
konsul explain dc2
\`\`\`

It prints the causes with their cures and the evidence, the root cause first, and exits with 1 if there is
one. Without a name it looks at the datacenter of the agent. It answers within 10 s, even if the agent does not run.

The agent asks its servers. These open new connections to the servers of the named datacenter, ask for their state, and
let them connect back. If no server answers, the agent probes the servers itself. The token needs
\`operator:read\`.

\`GET /v1/internal/explain/NAME\` returns the same as JSON: \`Working\`, and in \`Causes\` for each cause its name
(\`Cause\`), \`Subject\`, \`Text\`, \`Cure\` and \`Evidence\`. An error of a request to another datacenter ends with the
name of the cause and the cure. Programs can rely on the names.

## All causes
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
