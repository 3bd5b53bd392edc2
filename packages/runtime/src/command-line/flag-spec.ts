/** A flag of a command. */
export interface FlagSpec {
  /** The name without dashes. */
  readonly name: string;
  /**
   * Whether the flag has a value. A `list` may be given several times. For the other kinds the last
   * value counts.
   */
  readonly kind: 'boolean' | 'value' | 'list';
  /** One line for the command's help. */
  readonly help: string;
  /** The heading below which the help lists a flag that many commands share. */
  readonly section?: string;
  /** Accept the flag but leave it out of the help. Default false. */
  readonly isHidden?: boolean;
}

function flags(kind: FlagSpec['kind'], table: Readonly<Record<string, string>>): FlagSpec[] {
  return Object.entries(table).map(([name, help]) => ({ name, kind, help }));
}

/** Makes flags with a value from a table of names and help texts. */
export function valueFlags(table: Readonly<Record<string, string>>): FlagSpec[] {
  return flags('value', table);
}

/** Makes flags that may be given several times from a table of names and help texts. */
export function listFlags(table: Readonly<Record<string, string>>): FlagSpec[] {
  return flags('list', table);
}

/** Makes boolean flags from a table of names and help texts. */
export function booleanFlags(table: Readonly<Record<string, string>>): FlagSpec[] {
  return flags('boolean', table);
}
