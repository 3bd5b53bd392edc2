import { RESERVED_ID_PREFIX } from '../../../features/access/acl/built-in.js';
import type { AclLink } from '../../../features/access/acl/model.js';
import { policyTable, roleTable, tokenTable } from '../../../features/access/acl/table.js';
import { roleOf } from '../../../features/global/federation/table.js';
import { rootTable } from '../../../features/mesh/authority/table.js';
import { configTable } from '../../../features/mesh/config-entries/table.js';
import { AUTHORITY_TABLES } from '../../../features/operations/snapshots/consul/authority.js';
import type {
  ConvertedRow,
  Finding,
  Subject,
} from '../../../features/operations/snapshots/consul/conversion.js';
import { AWAITED_ID } from '../../../features/operations/snapshots/import/awaited.js';
import { importTable } from '../../../features/operations/snapshots/import/batch.js';
import { globalKindOf } from '../../../features/operations/snapshots/import/row-writer.js';
import { isMalformed } from '../../../store/codec.js';
import { type State, treeOf } from '../../../store/state.js';
import { isSame } from '../../../store/structural-equality.js';
import type { AnyTable } from '../../../store/table.js';
import type { Source, Target } from './import-plan.js';

/** The tables whose global rows a secondary of Consul copies from its primary. */
const COPIED: readonly AnyTable[] = [policyTable, roleTable, tokenTable, configTable];

/** Ends the id of an import without the copies, whose progress says nothing about them. */
const LOCAL_SUFFIX = '-local';

/** A snapshot of a secondary, without its copies of the primary's data. */
export interface LocalPart {
  readonly source: Source;
  /** The lines that tell the operator about the skipped copies. */
  readonly lines: readonly string[];
}

function copiedTable(row: ConvertedRow, state: State): AnyTable | undefined {
  const table = COPIED.find(({ number }) => number === row.table);
  return table && globalKindOf(state, table, row.key) && table;
}

/**
 * Whether a snapshot holds copies of data that the federation has got from another datacenter's
 * snapshot. They are older than the federation's, so importing them would undo revocations.
 *
 * @param primary - the state of the primary, which may be the target.
 */
export function holdsOldCopies(source: Source, target: Target, primary: Target): boolean {
  if (source.role === 'primary') return false;
  const own = importsIn(target.state);
  // A datacenter whose import has skipped the copies once skips them again.
  if (own.some((id) => id.endsWith(LOCAL_SUFFIX))) return true;
  const atPrimary = importsIn(primary.state);
  if (atPrimary.some((id) => id !== source.id && !own.includes(id))) return true;
  // The datacenter that got the first import need not be the primary any more. The common origin
  // counts unless this datacenter's own import has brought it.
  return (
    source.role === 'secondary' && atPrimary.length === 0 && haveCommonOrigin(source, primary.state)
  );
}

/** A random id or a root certificate that both sides have proves that they were one federation. */
function haveCommonOrigin({ rows }: Source, state: State): boolean {
  return rows.some((row) => {
    const table = row.table === rootTable.number ? rootTable : copiedTable(row, state);
    const isRandom = table !== configTable && !row.subject.name.startsWith(RESERVED_ID_PREFIX);
    return table !== undefined && isRandom && treeOf(state, table).get(row.key) !== undefined;
  });
}

/**
 * The objects by which a snapshot may undo revocations, if it is imported whole although another one
 * of its federation was imported before. That happens in another order than the guide's, at a wrong
 * datacenter, or with a former primary. A lone datacenter's later snapshot is meant to replace its data.
 */
export function undoingCopies(source: Source, target: Target, primary: Target): readonly Finding[] {
  const { state, datacenter } = primary;
  const isAlone = (roleOf(state).record?.members.length ?? 1) <= 1;
  const isFirst = [target, primary].every((one) => importsIn(one.state).length === 0);
  const isBegun = importsIn(state).includes(source.id);
  if (isBegun || (isAlone && (isFirst || source.role !== 'secondary'))) return [];
  if (!haveCommonOrigin(source, state)) return [];
  return source.rows.flatMap((row): readonly Finding[] => {
    const table = copiedTable(row, state);
    const how = table && differenceOf(row, table, state);
    if (how === undefined) return [];
    const text = `${datacenter} ${how}, so this may undo a later change; -global-data=skip leaves it`;
    return [{ ...row.subject, type: 'changed', denies: true, text }];
  });
}

/** The words for the federation's version of a copy; undefined if they are equal. */
function differenceOf(row: ConvertedRow, table: AnyTable, state: State): string | undefined {
  const present = treeOf(state, table).get(row.key) as object | undefined;
  if (present === undefined) return 'does not have it';
  const copy = table.record.decode(row.bytes) as object;
  return isSame(contentOf(present), contentOf(copy)) ? undefined : 'has another version';
}

/** Whether an earlier import of this snapshot has skipped the copies; undefined: there was none. */
export function hasSkippedCopies({ id }: Source, { state }: Target): boolean | undefined {
  const own = importsIn(state);
  if (own.includes(id + LOCAL_SUFFIX)) return true;
  return own.includes(id) ? false : undefined;
}

/** The ids of the imports that have written global data or data of this datacenter. */
function importsIn(state: State): readonly string[] {
  return Array.from(treeOf(state, importTable).entries(), ({ value }) => value.id).filter(
    (id) => id !== AWAITED_ID,
  );
}

/** Removes the copies from a snapshot, and names those that differ from the federation's data. */
export function localPartOf(source: Source, { state, datacenter }: Target): LocalPart {
  const lines: string[] = [];
  const deleted = new Map<string, Subject>();
  // The primary's import has reported the copies that cannot be converted.
  const findings = source.findings.filter(({ isCopied }) => isCopied !== true);
  let equalCount = 0;
  const rows = source.rows.flatMap((row): readonly ConvertedRow[] => {
    if (AUTHORITY_TABLES.includes(row.table)) return [];
    const table = copiedTable(row, state);
    if (table === undefined)
      return [row.table === tokenTable.number ? unlinked(row, deleted, findings) : row];
    const copy = table.record.decode(row.bytes) as object;
    const isMissing = treeOf(state, table).get(row.key) === undefined;
    if (isMissing && 'id' in copy) deleted.set(String(copy.id), row.subject);
    const { kind, name } = row.subject;
    const how = differenceOf(row, table, state);
    if (how === undefined) equalCount += 1;
    else lines.push(`Skipped ${kind} ${JSON.stringify(name)}: ${datacenter} ${how}`);
    return [];
  });
  const head = `The snapshot's global data is taken as a copy of an older state of ${datacenter}. So its policies, roles, global tokens, intentions, config entries and CA are skipped; -global-data=import imports them, which undoes later changes.`;
  return {
    source: { ...source, id: source.id + LOCAL_SUFFIX, rows, findings },
    lines: [head, ...lines, `Skipped objects that are equal in ${datacenter}: ${equalCount}`],
  };
}

/** A row without the fields that each datacenter sets for itself. */
function contentOf(row: object): object {
  return { ...row, createIndex: 0, modifyIndex: 0 };
}

/**
 * A local token without its links to policies and roles that were deleted since the primary's
 * import, as in Consul. The primary's import may also have left them out, so a lost denial is reported.
 */
function unlinked(
  row: ConvertedRow,
  deleted: ReadonlyMap<string, Subject>,
  findings: Finding[],
): ConvertedRow {
  const token = tokenTable.record.decode(row.bytes);
  if (isMalformed(token)) return row;
  const lost = [...token.policies, ...token.roles].flatMap(({ id }) => deleted.get(id) ?? []);
  if (lost.length === 0) return row;
  const names = lost.map(({ kind, name }) => `${kind} ${JSON.stringify(name)}`).join(', ');
  const denies = lost.some((subject) => subject.denies);
  const text = `it loses ${names}, which the federation does not have`;
  findings.push({ ...row.subject, type: 'changed', denies, text });
  const kept = (links: readonly AclLink[]): readonly AclLink[] =>
    links.filter(({ id }) => !deleted.has(id));
  const links = { policies: kept(token.policies), roles: kept(token.roles) };
  return { ...row, bytes: tokenTable.record.encode({ ...token, ...links }) };
}
