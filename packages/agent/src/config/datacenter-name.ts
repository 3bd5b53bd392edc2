/** The allowed names of a datacenter, which become part of DNS names. */
export const DATACENTER_NAME: RegExp = /^[A-Za-z0-9_-]{1,63}$/;

/** The rule of {@link DATACENTER_NAME} in words, for error messages of the form "must be ...". */
export const DATACENTER_NAME_WORDS = '1 to 63 of the characters A-Z a-z 0-9 _ and -';
