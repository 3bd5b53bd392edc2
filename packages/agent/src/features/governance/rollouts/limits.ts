/** Maximum number of changes in a rollout: a datacenter applies all of them in one log entry. */
export const CHANGES_MAX = 256;

/** Maximum size of the old and new values of a rollout, which travel in one record. */
export const ROLLOUT_BYTES_MAX = 4_194_304;

/** Maximum number of rollouts that are open or paused at the same time. */
export const ACTIVE_MAX = 64;

/**
 * Maximum number of active rollouts that one token has started, so that no single token can use up
 * {@link ACTIVE_MAX}.
 */
export const ACTIVE_PER_TOKEN_MAX = 16;

/** Maximum size of the values that a halted or aborted rollout keeps for the `show` command. */
export const SHOWN_BYTES_MAX = 65_536;

/** Maximum number of ended rollouts that the federation keeps. */
export const ENDED_MAX = 20;

/** Maximum size of the values that finished rollouts keep for a later `abort`. */
export const ENDED_BYTES_MAX = 16_777_216;

export const WAVES_MAX = 32;

/** Maximum number of names and patterns in all waves together. */
export const PATTERNS_MAX = 512;

export const HOLD_MS_DEFAULT = 60_000;

/** Seven days. */
export const HOLD_MS_MAX = 604_800_000;

/**
 * Maximum number of already critical checks that a datacenter records as its baseline when a wave
 * reaches it.
 */
export const BASELINE_CHECKS_MAX = 10_000;

/**
 * A rollout is reverted after this long without contact between the primary and a datacenter that
 * serves it. Either side can revert it.
 */
export const SILENCE_MS = 10_000;

/**
 * How long a check that is new or has not reported a result may be critical before it counts as
 * damage.
 */
export const NEW_CHECK_MS = 10_000;
