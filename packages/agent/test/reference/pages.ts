import { helpGroups } from '../../src/cli/help-groups.js';
import { bodiesPage, TOPICS, topicPage } from './bodies-page.js';
import { causesPage } from './causes-page.js';
import { commandGroupPage, commandsPage } from './commands-page.js';
import {
  blocksPage,
  configurationPage,
  consulKeysPage,
  definitionsPage,
} from './configuration-page.js';
import { httpApiPage, parametersPage } from './http-api-page.js';
import { metricsPage } from './metrics-page.js';
import { openApiDocument } from './openapi.js';
import { rightsPage } from './rights-page.js';

/** A page that is generated from the program, so that it always matches the program. */
export interface ReferencePage {
  /** The path from the root of the repository. */
  readonly path: string;
  readonly render: () => string | Promise<string>;
}

/** Every generated page. `npm run docs:reference` writes them. */
export const referencePages: readonly ReferencePage[] = [
  { path: 'docs/reference/configuration.md', render: configurationPage },
  { path: 'docs/reference/configuration-blocks.md', render: blocksPage },
  { path: 'docs/reference/configuration-services.md', render: definitionsPage },
  { path: 'docs/reference/configuration-consul.md', render: consulKeysPage },
  { path: 'docs/reference/commands.md', render: commandsPage },
  ...helpGroups.map((group) => ({
    path: `docs/reference/commands/${group.page}.md`,
    render: () => commandGroupPage(group),
  })),
  { path: 'docs/reference/http-api.md', render: httpApiPage },
  { path: 'docs/reference/http-bodies.md', render: bodiesPage },
  ...Object.keys(TOPICS).map((topic) => ({
    path: `docs/reference/http/${topic}.md`,
    render: () => topicPage(topic),
  })),
  { path: 'docs/reference/http-parameters.md', render: parametersPage },
  { path: 'docs/openapi.json', render: openApiDocument },
  { path: 'docs/reference/http-permissions.md', render: rightsPage },
  { path: 'docs/reference/metrics.md', render: metricsPage },
  { path: 'docs/reference/causes.md', render: causesPage },
];
