/**
 * The plain fields of an intention. A new field needs only one more line here: the config entries
 * that hold intentions, the intentions API, its views and filters, and the log encoding are all
 * derived from this table. Field numbers up to 15 are already in use.
 */
export const intentionFields = {
  description: ['text', 'Human-readable notes.', { number: 5 }],
} as const;
