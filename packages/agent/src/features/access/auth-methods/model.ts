import type { PlainPart } from '../../../config/plain-fields.js';
import type { Indexed } from '../../../store/indexed.js';

/** The plain fields of an auth method. To add one, add a line here; see `PlainField` for its effects. */
export const authMethodFields = {
  name: ['text', 'Logins name the method by it.', { number: 1 }],
  kind: ['text', 'The kind of proof: `jwt` or `kubernetes`.', { number: 2, json: 'Type' }],
  displayName: ['text', 'Human-readable notes.', { number: 3, isLeftOutEmpty: true }],
  description: ['text', 'Human-readable notes.', { number: 4 }],
} as const;

/** A system that proves the identity of callers, and how its proofs are checked. */
export interface AuthMethodDefinition extends PlainPart<typeof authMethodFields> {
  /** The lifetime of tokens that the method makes; 0: they do not expire. */
  readonly maxTokenTtlMs: number;
  /**
   * Where the method's tokens are valid: only in this datacenter (`local` or empty), or everywhere
   * (`global`).
   */
  readonly tokenLocality: string;
  /** The settings for this type of auth method: a JSON object, exactly as the operator wrote it. */
  readonly config: string;
}

/** The plain fields of a binding rule. */
export const bindingRuleFields = {
  id: ['text', 'A UUID.', { number: 1 }],
  description: ['text', 'Human-readable notes.', { number: 2 }],
  authMethod: ['text', 'Applies to logins by this method.', { number: 3 }],
  // The selector is a filter over the fields that the auth method read from the login's proof.
  selector: ['text', 'Applies to logins that match; empty: to all.', { number: 4 }],
  // The type is `service`, `node`, `role`, `policy` or `templated-policy`.
  bindType: ['text', 'The kind of object that `bindName` names.', { number: 5 }],
  // The name may contain `${...}` for values that the auth method read from the login's proof.
  bindName: ['text', 'The object that gives the permissions.', { number: 6 }],
} as const;

/** A rule that gives rights to the logins that match its selector. */
export interface BindingRuleDefinition extends PlainPart<typeof bindingRuleFields> {
  /** The name to fill into a templated policy; it may contain `${...}` like `bindName`. */
  readonly templateName: string;
}

/** An auth method in the state. */
export interface AuthMethod extends AuthMethodDefinition, Indexed {}
/** A binding rule in the state. */
export interface BindingRule extends BindingRuleDefinition, Indexed {}
