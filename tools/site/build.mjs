// `npm run docs` builds the manual and the reference of every entry point into site/. It ends with
// 1 after a warning or a dead link.
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Application, Converter, ReflectionKind } from 'typedoc';
import { isInternal, packageEntries } from '../package-entries.mjs';
import { packagesInOrder } from '../release/pack.mjs';
import { useTemporaryFolder } from '../temporary-folder.mjs';
import { findDeadLinks } from './dead-links.mjs';
import { writePages } from './pages.mjs';
import {
  GROUP_ORDER,
  groupExport,
  introductionOf,
  missingNames,
  sortMainNames,
} from './reference.mjs';

const root = fileURLToPath(new URL('../..', import.meta.url));
const site = `${root}site`;

/** The name by which users import each entry point, by the path of its source. */
const specifiers = new Map();
const packages = packagesInOrder().map(({ folder, manifest: { name, description } }) => {
  const modules = [];
  for (const [entry, source] of Object.entries(packageEntries(root + folder).libraries)) {
    const specifier = entry === 'index' ? name : `${name}/${entry}`;
    if (isInternal(specifier)) continue;
    specifiers.set(`${root}${folder}/${source}`, specifier);
    modules.push(specifier);
  }
  return { name, folder, description, modules };
});

useTemporaryFolder();
const { front, sections } = writePages(mkdtempSync(join(tmpdir(), 'pages-')), packages);
const app = await Application.bootstrap({
  options: `${root}typedoc.json`,
  entryPoints: [...specifiers.keys()],
  readme: front,
  projectDocuments: sections,
  groupOrder: GROUP_ORDER,
  markdownItLoader: (parser) => parser.core.ruler.push('plain-headings', plainHeadings),
});
app.converter.on(Converter.EVENT_CREATE_DECLARATION, (context, reflection) => {
  if (!reflection.kindOf(ReflectionKind.Module)) return;
  const source = context.getSymbolFromReflection(reflection).declarations[0].fileName;
  reflection.name = specifiers.get(source);
});
app.converter.on(Converter.EVENT_RESOLVE_BEGIN, ({ project }) => {
  const documents = project.getReflectionsByKind(ReflectionKind.Document);
  for (const page of documents) page.relevanceBoost = page.frontmatter.boost;
  for (const module of project.children) {
    for (const child of module.children ?? []) {
      const target = child.tryGetTargetReflectionDeep?.() ?? child;
      groupExport(child, module.name, `/${project.getSymbolIdFromReflection(target).packagePath}`);
    }
    const { folder, description } = packages.find(({ name }) => name === module.name) ?? {};
    if (folder === undefined) continue;
    const readme = documents.find(({ frontmatter }) => frontmatter.path === `${folder}/README.md`);
    module.comment = introductionOf(`${root}${folder}/README.md`, description, readme);
  }
});

const project = await app.convert();
if (project === undefined) process.exit(1);
for (const module of project.children) {
  sortMainNames(module);
  for (const name of missingNames(module))
    app.logger.error(`main-names.mjs does not fit ${module.name}: ${name} is missing`);
}
app.validate(project);
await app.generateDocs(project, site);
for (const line of findDeadLinks(site)) app.logger.error(`Dead link: ${line}`);
if (app.logger.hasErrors() || app.logger.hasWarnings()) process.exit(1);
process.stdout.write('Open site/index.html in a browser.\n');

/** Turns the code in headings into text. TypeDoc would leave it out of anchors and of the contents. */
function plainHeadings({ tokens }) {
  const headings = tokens.filter((_, at) => tokens[at - 1]?.type === 'heading_open');
  for (const part of headings.flatMap(({ children }) => children)) {
    if (part.type === 'code_inline') part.type = 'text';
  }
}
