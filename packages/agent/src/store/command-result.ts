import type { CommandFailure } from './command-failure.js';

/** The result of applying a command. It is the same on every server. */
export type CommandResult =
  /** The command succeeded. The state may or may not have changed. */
  | { readonly type: 'done' }
  /**
   * The command was applied and returned this value. False means that its condition was not met.
   */
  | { readonly type: 'value'; readonly value: unknown }
  /** The command comes from a later release and is marked as safe to skip, so it was skipped. */
  | { readonly type: 'ignored' }
  | CommandFailure;
